import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { cpSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, describe, it } from 'node:test';
import { AERON_MAIN, ROOT } from '../../scripts/run.ts';
import { COMMANDS } from '../../src/cli/commands.ts';
import { nativePlatform } from '../../src/platform/native/mod.ts';
import { fixtureFiles } from '../archive/fixtures.ts';
import { payload, Stream } from '../client/stream.ts';
import { documentedFields, fieldsOf } from './documented-fields.ts';
import { DriverPlace } from './driver-place.ts';

const MAIN = join(ROOT, 'build', AERON_MAIN);
const ENDED = '[9.5] CLUSTER: STATE_CHANGE memberId=1 oldState=ACTIVE newState=CLOSED reason="no space"';

/** What these print depends on the machine, or on what runs: not all of their fields are there. */
const PARTIAL: readonly (string | undefined)[] = ['doctor', 'top', 'archive-tool', 'cluster-tool'];

describe('with --json, the fields are those of docs/reference/tools.md:', () => {
  const place = new DriverPlace();
  after(() => place.remove());
  const [archive, cluster, log, events] = ['archive', 'cluster', '1.logbuffer', 'events.log'].map((name) =>
    join(place.home, name),
  ) as [string, string, string, string];
  mkdirSync(archive);
  for (const [name, content] of fixtureFiles('1.51.0', 'plain')) {
    writeFileSync(join(archive, name), content);
  }
  cpSync(join(ROOT, 'test', 'fixtures', 'cluster', '1.51.0'), cluster, { recursive: true });
  writeFileSync(events, `[7.0] log started 2026-11-22 01:22:47.500+0000\n${ENDED}\n`);
  const stream = new Stream({ platform: nativePlatform(), path: log });
  assert(stream.exclusive().offer(payload(10)) > 0);
  stream.log.close();

  /** What a command needs besides `--json` to have something to print. */
  const words: Readonly<Record<string, readonly string[]>> = {
    doctor: ['-Daeron.publication.unblock.timeout=1s', place.directory],
    top: [place.home],
    explain: [events],
    'log-inspector': [log],
    'segment-inspector': [join(archive, '0-0.rec')],
    'archive-tool': [archive, 'describe'],
    'cluster-tool': [cluster, 'describe'],
  };

  for (const { flags = {}, names } of COMMANDS) {
    const [name = ''] = names;
    // The tests of history and SQL check the commands that need the log of a service. The last three need a running cluster.
    if (
      !Object.hasOwn(flags, 'json') ||
      ['state', 'history', 'what-if', 'sql', 'call', 'releases', 'effects'].includes(name)
    ) {
      continue;
    }
    it(name, () => {
      const { stderr, stdout } = spawnSync(process.execPath, [MAIN, name, '--json', ...(words[name] ?? [])], {
        encoding: 'utf8',
        timeout: 60_000,
        env: { ...process.env, AERON_DIR: place.directory },
      });
      assert.equal(stderr, '');
      const documented = documentedFields(name);
      const lines = stdout.trimEnd().split('\n');
      for (const line of lines) {
        const printed = fieldsOf(JSON.parse(line));
        const expected = PARTIAL.includes(name)
          ? new Map([...printed.keys()].map((field) => [field, documented.get(field)]))
          : documented;
        assert.deepEqual(printed, expected);
        assert(printed.size > 0);
      }
    });
  }
});
