import { serve } from '../../src/kit/mod.ts';
import { notes } from '../kit/http/notes.ts';

const [member, members, dir] = process.argv.slice(2) as [string, string, string];
const node = { driver: { aeronDirectoryName: `${dir}/driver` } };
await (await serve(notes, { member: Number(member), members: members.split(','), dir, node })).closed;
