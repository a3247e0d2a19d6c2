import { adoptNewestFormat, KIT_PROGRAM } from './kit-program.ts';
import { itKeepsResults, VERSION_0_5 } from './rules-run.ts';

itKeepsResults(VERSION_0_5, KIT_PROGRAM, async (run) => {
  await run.upgrade();
  await adoptNewestFormat(run, 7);
  await run.surviveFaults();
  await run.promoteStandby();
  await run.restore('after');
  await run.restore('before');
});
