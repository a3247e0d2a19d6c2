/**
 * The members of the cluster: one on this machine, or those that MEMBERS names, as in MEMBERS=a:9000,b:9000,c:9000. Each uses five
 * UDP ports, beginning with its own.
 */
export const members = (process.env.MEMBERS ?? 'localhost:9600').split(',');
