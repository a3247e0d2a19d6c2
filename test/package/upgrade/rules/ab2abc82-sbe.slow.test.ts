import { itKeepsResults, VERSION_0_4 } from './rules-run.ts';
import { restartWaitingStandby, restoreEarlierBackup, sbeProgram } from './sbe-program.ts';

itKeepsResults(VERSION_0_4, sbeProgram(VERSION_0_4), async (run) => {
  await run.upgrade(restartWaitingStandby);
  await run.passHour();
  await run.surviveFaults();
  await run.promoteStandby();
  await run.restore('after');
  await restoreEarlierBackup(run, '0.4');
});
