import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { adoptNewestFormat, KIT_PROGRAM, shopSource } from './kit-program.ts';
import { itKeepsResults, VERSION_0_4 } from './rules-run.ts';

itKeepsResults(VERSION_0_4, KIT_PROGRAM, async (run) => {
  const { cluster, expected, project } = run;
  await run.upgrade();
  await adoptNewestFormat(run, 6);
  await run.surviveFaults();
  await run.step('the deploy that the warning advises enforces the rules', async () => {
    const advice = /deploy a definition with `(strictness: 7)`/;
    const [, option] = advice.exec(await cluster.members[0]!.program.line(advice))!;
    writeFileSync(join(project.folder, 'shop.js'), shopSource(option));
    await project.run(`aeron deploy ${cluster.asOperator} shop.js --yes`);
    expected.isStrict = true;
    await run.client.callAll();
  });
  await run.step('a rollback undoes that', async () => {
    await project.run(`aeron rollback ${cluster.asOperator}`);
    expected.isStrict = false;
    await run.client.callAll();
  });
  await run.promoteStandby();
  await run.restore('after');
  await run.restore('before');
});
