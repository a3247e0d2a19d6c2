/**
 * Preloaded into a member, and inherited by its threads. It kills the process before the step of a repair that the file `KILL_STEPS`
 * does not list yet, and adds that step. So each start gets one step further.
 */
import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';

const list = process.env['KILL_STEPS']!;

for (const name of ['renameSync', 'unlinkSync', 'rmSync'] as const) {
  const original = fs[name] as (...args: unknown[]) => void;
  const patched = (...args: unknown[]) => {
    const paths = args.filter((each) => typeof each === 'string').map((path) => path.replace(/.*\/ledger-\d\//, ''));
    const step = `${name} ${paths
      .join(' ')
      .replace(/\d{4}-[\dT.-]+Z/g, 'TIME')
      .replace(/\d+/g, 'N')}\n`;
    const isOfRepair = /replaced|recording\.log|joining|needs-repair|node-state\.dat|identity|copy-from/.test(step);
    // A release has the same steps as the removal of an unfinished folder, so they count again once a recording has moved.
    const done = () => fs.readFileSync(list, 'utf8').replace(/.*(?=renameSync archive\/N-N\.rec )/s, '');
    if (isOfRepair && fs.existsSync(args[0] as string) && !done().includes(step)) {
      fs.appendFileSync(list, step);
      process.kill(process.pid, 'SIGKILL');
    }
    original(...args);
  };
  Object.assign(fs, { [name]: patched });
}
syncBuiltinESMExports();
