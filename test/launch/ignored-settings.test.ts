import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { ConsensusModule, type LaunchSettings } from '../../src/launch/mod.ts';
import { SimulatedWorld } from '../../src/platform/simulated/mod.ts';

/** The launch itself fails, because it has no members. */
async function warningsOf(settings: LaunchSettings) {
  const warnings: string[] = [];
  const logger = { info() {}, error() {}, warn: (_: unknown, line: string) => void warnings.push(line) };
  const { platform } = new SimulatedWorld({ seed: 1 }).host('a').process('member');
  await assert.rejects(ConsensusModule.launch({}, { platform, log: { logger }, ...settings }));
  return warnings;
}

describe('launchers of components', () => {
  for (const name of ['monitor', 'retention']) {
    it(`warn that they ignore AERON_${name.toUpperCase()}`, async () => {
      const warnings = await warningsOf({
        properties: new Map([[`aeron.${name}`, { value: '9000', origin: 'test' }]]),
      });
      assert.match(warnings.join(), new RegExp(`^AERON_${name.toUpperCase()} is ignored .* serveMember`));
    });
  }

  it('warn of a memory limit that is no size, or lacks its unit', async () => {
    const warningsAt = (value: string) =>
      warningsOf({ properties: new Map([['aeron.memory.limit', { value, origin: 'test' }]]) });
    for (const value of ['2GB', '1200']) {
      assert.deepEqual(await warningsAt(value), [
        `AERON_MEMORY_LIMIT = ${value} is ignored: write a size above 96m, such as 1200m or 2g`,
      ]);
    }
    assert.deepEqual(await warningsAt('1200m'), []);
  });

  it('warn of unknown settings only', async () => {
    assert.match((await warningsOf({ monitor: 7421 } as never)).join(), /^'monitor' in the launch settings is ignored/);
    assert.deepEqual(await warningsOf({ timeouts: 'local-network' }), []);
  });
});
