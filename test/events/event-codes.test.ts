import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { describe, it } from 'node:test';
import { renderOptionTable } from '../../src/agrona/internal.ts';
import { EVENT_OPTIONS, openArchiveEventLog, openClusterEventLog, openDriverEventLog } from '../../src/events/mod.ts';
import { derivedPlatform } from '../../src/platform/mod.ts';
import { SimulatedWorld } from '../../src/platform/simulated/mod.ts';

const linesOf = (path: string) => readFileSync(new URL(`../../../${path}`, import.meta.url), 'utf8').split('\n');

function start() {
  const printed: string[] = [];
  const world = new SimulatedWorld({ seed: 1, onPrint: (_host, text) => printed.push(text.slice('p: '.length)) });
  const { platform } = world.host('a').process('p');
  const clock = { ...platform.clock, nanoTime: () => 2343_001_760_192 };
  return { printed, platform: derivedPlatform(platform, { clock }) };
}

describe('event logs', () => {
  for (const [component, open, option] of [
    ['DRIVER', openDriverEventLog, 'log'],
    ['ARCHIVE', openArchiveEventLog, 'archiveLog'],
    ['CLUSTER', openClusterEventLog, 'clusterLog'],
  ] as const) {
    it(`print each ${component} event that is enabled by upstream's id, with upstream's name and fields`, () => {
      const { printed, platform } = start();
      const events = linesOf('test/events/upstream-events.txt').filter((line) => line.startsWith(component));
      assert(events.length > 20);
      for (const [, id, name, ...fields] of events.map((line) => line.split(' '))) {
        const log = open(platform, { [option]: id }) as { log(name: unknown, fields: unknown): void };
        log.log(name, Object.fromEntries(fields.map((field, i) => [field.replace('""', ''), i])));
        const expected = fields.map((field, i) =>
          field.endsWith('""') ? field.replace('""', `="${i}"`) : `${field}=${i}`,
        );
        assert.equal(printed.at(-1), `[2343.001760192] ${component}: ${name} ${expected.join(' ')}`);
      }
    });
  }

  it('have the options that the documentation lists', () => {
    const documented = new Set(linesOf('docs/reference/configuration.md'));
    assert.deepEqual(
      renderOptionTable(EVENT_OPTIONS)
        .split('\n')
        .filter((row) => !documented.has(row)),
      [],
    );
  });

  it('print nothing when they are off', () => {
    const { printed, platform } = start();
    assert.deepEqual([openDriverEventLog(platform, { log: 'NONE, ' }), printed], [undefined, []]);
  });

  it('refuse a file that cannot be written when they are opened', () => {
    assert.throws(() => openDriverEventLog(start().platform, { log: 'all', logFilename: '/none/log' }), {
      code: 'ENOENT',
    });
  });

  it('start a new file exactly at the maximum length', () => {
    const { platform } = start();
    openDriverEventLog(platform, { log: 'all', logFilename: '/unlimited' });
    const { length } = platform.files.readWhole('/unlimited');
    const isRenamed = [length, length + 1].map((logFileMaxLength) => {
      openDriverEventLog(platform, { log: 'all', logFilename: `/${logFileMaxLength}`, logFileMaxLength });
      return platform.files.exists(`/${logFileMaxLength}.1`);
    });
    assert.deepEqual(isRenamed, [true, false]);
  });
});
