import { parseArgs } from 'node:util';

export const { values: flags, positionals } = parseArgs({
  options: { java: { type: 'boolean' }, unencrypted: { type: 'boolean' }, single: { type: 'boolean' } },
  allowPositionals: true,
});

/**
 * The members of the cluster: three on this machine, or those that MEMBERS names, as in MEMBERS=a:9000,b:9000,c:9000. Each uses
 * five UDP ports, beginning with its own. `--single` has one member, for the debugger.
 */
export const members: string[] = (
  process.env['MEMBERS'] ?? (flags.single ? 'localhost:9000' : 'localhost:9000,localhost:9010,localhost:9020')
).split(',');

/** Each mode has its own data, because a member that ran with encryption refuses to start without it. */
export const dir: string = [
  'data',
  ...(['single', 'java', 'unencrypted'] as const).filter((mode) => flags[mode]).slice(0, 1),
].join('/');

/** The key of a program: that in AERON_CREDENTIALS, or a file that `aeron credentials` has written. Java cannot use keys. */
export const keyOf = (name: string): string | undefined =>
  flags.java || flags.unencrypted ? undefined : (process.env['AERON_CREDENTIALS'] ?? `credentials/${name}.key`);
