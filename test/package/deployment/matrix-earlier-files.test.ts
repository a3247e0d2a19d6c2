import assert from 'node:assert/strict';
import { cpSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT } from '../../../scripts/run.ts';
import { type Scenario, testDeployment } from './deployment.ts';
import { outputOf } from './programs.ts';
import { raise } from './scenarios.ts';

const EARLIER_FILES: Scenario = {
  title: 'works with the files of ab2abc82, and takes over what they have installed',
  async run(deployment, test) {
    const { world } = deployment;
    const { project } = world;
    rmSync(project.pathOf('deploy'), { recursive: true });
    cpSync(join(ROOT, 'test/earlier/ab2abc82/deploy'), project.pathOf('deploy'), { recursive: true });
    let balance = 0;
    const continues = async (): Promise<void> => {
      const { before, after } = await raise(deployment);
      assert.equal(before, balance);
      balance = after;
    };

    await test.test('their scripts deploy and restore, and are reported as out of date', async () => {
      assert.match(await outputOf(deployment.startUp()), /deploy\/production is out of date/);
      await continues();
      assert.match(await deployment.restore(), /deploy\/production is out of date/);
      await continues();
    });

    const server = project.read('src/server.ts');
    await test.test('a failed update goes back to their version', async () => {
      assert.doesNotMatch(await outputOf(project.start('aeron target add production')), /out of date/);
      project.write('src/server.ts', `if (!process.env['LICENSE']) throw new Error('no license');\n${server}`);
      world.toleratesCrashes = true;
      const failed = deployment.startUp();
      assert.equal(await failed.exit(300_000), 1);
      assert.match(failed.output, /Error: no license.*Every process has its earlier version/s);
      assert.equal(world.servicesOf('member').length, 3);
      await world.servicesOf('member')[0]!.child.kill();
      await continues();
    });

    await test.test('a good update replaces every process', async () => {
      const running = [...world.services];
      project.write('src/server.ts', server);
      await deployment.up();
      assert(running.every(({ child }) => child.ended));
      assert.equal(world.servicesOf('backup').length, 2);
      await continues();
    });
  },
};

testDeployment('ledger', 'systemd', EARLIER_FILES);
testDeployment('ledger', 'compose', EARLIER_FILES);
