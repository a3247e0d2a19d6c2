import assert from 'node:assert/strict';
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { it } from 'node:test';
import { isDeepStrictEqual } from 'node:util';
import { gunzipSync } from 'node:zlib';
import { isAtLeast } from '../../scripts/java.ts';
import { ROOT } from '../../scripts/run.ts';
import { freePort } from '../ports.ts';
import type { Child } from './child.ts';
import { describeOnDriver, type Place } from './on-driver.ts';
import { Stage } from './stage.ts';
import { finish, startPublisher, startSubscriber } from './streams.ts';

const LIVE_MS = 300_000;
const LOG_LENGTH = '64';

/** Tools of both languages, by the names of the command and of the class. */
const TOOLS = {
  'error-stat': 'io.aeron.samples.ErrorStat',
  'loss-stat': 'io.aeron.samples.LossStat',
  'stream-stat': 'io.aeron.samples.StreamStat',
  'backlog-stat': 'io.aeron.samples.BacklogStat',
  'driver-tool': 'io.aeron.samples.DriverTool',
  'log-inspector': 'io.aeron.samples.LogInspector',
  'segment-inspector': 'io.aeron.samples.archive.SegmentInspector',
};
type Tool = keyof typeof TOOLS;

for (const language of ['java', 'typescript'] as const) {
  describeOnDriver(`the tools on the ${language} driver`, { language }, (place) => {
    it("print the same as upstream's", { timeout: LIVE_MS }, async () => {
      const peers = (['java', 'typescript'] as const).flatMap((from, index) => {
        const to = from === 'java' ? 'typescript' : 'java';
        const channel = index === 0 ? `aeron:udp?endpoint=localhost:${freePort()}` : 'aeron:ipc';
        const run = { channels: { publish: channel, subscribe: channel }, count: 100, length: 'mixed' };
        return [
          startSubscriber(place, run, { language: to }, { count: 100 }),
          startPublisher(place, { ...run, exclusive: index === 0 }, { language: from }),
        ];
      });
      await Promise.all(peers.map((peer) => peer.line(/^(RECEIVED|SENT)/)));
      for (const tool of ['error-stat', 'loss-stat', 'driver-tool'] as const) {
        await compare(place, tool);
      }
      const streams = await compare(place, 'stream-stat');
      assert.equal(streams.filter((line) => line.includes('streamId=')).length, 2, streams.join('\n'));
      const backlogs = await compare(place, 'backlog-stat');
      assert.equal(backlogs.filter((line) => line.includes('for publisher')).length, 2, backlogs.join('\n'));
      await compare(place, 'driver-tool', 'pid');
      for (const folder of ['publications', 'images']) {
        const logs = readdirSync(join(place.directory, folder));
        assert.ok(logs.length > 0);
        for (const log of logs) {
          const lines = await compare(place, 'log-inspector', join(place.directory, folder, log), LOG_LENGTH);
          assert.ok(lines.some((line) => /DATA Header\{frame-length=[1-9]/.test(line)));
        }
      }
      await Promise.all(peers.map(finish));
    });
  });

  it(`driver-tool terminates the ${language} driver that allows it`, { timeout: LIVE_MS }, async () => {
    const stage = new Stage();
    try {
      const directory = stage.directory();
      const driver = await stage.driver(language, directory, {
        properties: { 'aeron.driver.termination.validator': 'io.aeron.driver.DefaultAllowTerminationValidator' },
      });
      const tool = stage.aeron(['driver-tool', 'terminate', `-Daeron.dir=${directory}`]);
      assert.equal(await tool.exit(), 0, tool.output);
      assert.equal(tool.output, '');
      await driver.exit();
    } finally {
      await stage.clear();
    }
  });
}

it("segment-inspector prints the same as upstream's", { timeout: LIVE_MS }, async () => {
  const stage = new Stage();
  try {
    const place = { stage, directory: stage.directory() };
    const segment = join(dirname(place.directory), '0-0.rec');
    const fixture = join(ROOT, 'test', 'fixtures', 'archive', '1.51.0', 'plain', '0-0.rec.gz');
    writeFileSync(segment, gunzipSync(readFileSync(fixture)));
    const lines = await compare(place, 'segment-inspector', segment, LOG_LENGTH);
    assert.ok(
      lines.some((line) => /DATA Header\{frame-length=[1-9]/.test(line)),
      lines.join('\n'),
    );
  } finally {
    await stage.clear();
  }
});

/**
 * Runs the tool of both languages, and checks that they print the same. Returns the lines. The driver works on between the two
 * looks: if ours prints something else after upstream's than before it, both look again.
 */
async function compare({ stage, directory }: Place, tool: Tool, ...words: readonly string[]): Promise<string[]> {
  const ours = () => linesOf(stage.aeron([tool, ...words], { TZ: 'UTC', AERON_DIR: directory }));
  for (let before = await ours(); ;) {
    const properties = { 'aeron.dir': directory, 'user.timezone': 'UTC' };
    const theirs = await linesOf(stage.java(TOOLS[tool], words, properties));
    const after = isDeepStrictEqual(before, theirs) ? before : await ours();
    if (isDeepStrictEqual(before, after)) {
      assert.deepEqual(before, theirs);
      return before;
    }
    before = after;
  }
}

/** The StreamStat of 1.47 lists fewer counters, and has one name for all publisher positions. */
function withoutNewerCounters(output: string): string {
  return output
    .replace(/ (snd-bpe|snd-naks-received|rcv-naks-sent):\d+:\d+/g, '')
    .replace(/pub-pos \(\w+\)/g, 'pub-pos');
}

/** The lines without times, in a fixed order: upstream's BacklogStat has the order of a hash table. */
async function linesOf(tool: Child): Promise<string[]> {
  assert.equal(await tool.exit(), 0, tool.output);
  const output = tool.output.replace(/\d\d:\d\d:\d\d/g, 'TIME').replace(/^.*(?=Inspection dump)/gm, '');
  const blocks = (isAtLeast('1.51') ? output : withoutNewerCounters(output)).split('\n\n');
  const [head, ...rest] = blocks[0]!.split('\n');
  return [head!, ...[rest.join('\n'), ...blocks.slice(1)].sort()].flatMap((block) => block.split('\n'));
}
