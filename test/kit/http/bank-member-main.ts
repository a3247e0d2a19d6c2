/** A member of the bank of samples/http: `node bank-member-main.js <member> <members> <dir>`. */
import { serve } from 'aeron-ts/kit';
import { bank } from '../../../samples/http/bank.ts';

const [member, members, dir] = process.argv.slice(2);
const served = await serve(bank, { member: Number(member), members: members!.split(','), dir: dir! });
console.log(`started with ${served.aeronDirectoryName}`);
await served.closed;
