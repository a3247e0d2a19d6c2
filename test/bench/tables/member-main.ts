/** A member with default options: `node member-main.js <member> <members> <dir>`. */
import { serve } from 'aeron-ts/kit';
import { footprint } from '../../soak/footprint.ts';
import { answerRequests } from '../../soak/requests.ts';
import { orderService } from './order-service.ts';

const [member, members, dir] = process.argv.slice(2) as [string, string, string];
const served = await serve(orderService, {
  member: Number(member),
  members: members.split(','),
  dir,
  module: new URL('./order-service.js', import.meta.url),
  ...(process.env['WITHOUT_FSYNC'] !== undefined && { fileSyncLevel: 0 }),
});
console.log(`started with ${served.aeronDirectoryName}`);
await answerRequests({ footprint });
