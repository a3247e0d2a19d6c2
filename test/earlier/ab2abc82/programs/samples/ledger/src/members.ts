/**
 * The members of the cluster: three on this machine, or those that MEMBERS names, as in MEMBERS=a:9000,b:9000,c:9000. Each uses
 * five UDP ports, beginning with its own.
 */
export const members = (process.env['MEMBERS'] ?? 'localhost:9000,localhost:9010,localhost:9020').split(',');

/** The key of a program: that in AERON_CREDENTIALS, or a file that `aeron credentials` has written. */
export const keyOf = (name: string) => process.env['AERON_CREDENTIALS'] ?? `credentials/${name}.key`;
