// node member.mjs <directory of the built package> <number of the member> <members> <directory>
import { pathToFileURL } from 'node:url';

const [dist, member, members, dir] = process.argv.slice(2);
const { defineService, Rejection, serve } = await import(pathToFileURL(`${dist}/kit.js`).href);

/** Counts what clients write, and does some of what releases had other rules for. */
const journal = defineService({
  name: 'journal',
  state: () => ({ count: 0, last: { entry: '' }, levels: {} }),
  commands: {
    write(state, entry) {
      state.count++;
      state.last = entry.endsWith('7') ? undefined : { entry };
      state.levels[`${state.count % 5}.5`] = entry;
      if (entry.endsWith('0')) {
        delete state.levels['1.5'];
        throw new Rejection('TENTH');
      }
      return state.count;
    },
  },
  queries: { count: ({ count }) => count },
});

const node = process.env.DRIVER_DIR && { driver: { aeronDirectoryName: process.env.DRIVER_DIR } };
const served = await serve(journal, { member: Number(member), members: members.split(','), dir, node });
console.log(`started with ${served.aeronDirectoryName}`);
await served.closed;
