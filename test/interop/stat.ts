import assert from 'node:assert/strict';
import { it } from 'node:test';
import { isDeepStrictEqual } from 'node:util';
import { isAtLeast } from '../../scripts/java.ts';
import { freePort } from '../ports.ts';
import { describeOnDriver, type Place } from './on-driver.ts';
import type { Language } from './stage.ts';
import { finish, startPublisher, startSubscriber } from './streams.ts';

/** A line 'id: value - label', with the columns as printed. */
const COUNTER = /^( *\d+: ) *(-?[\d,]+)( - .*)$/;

/** These match, among others, the eight counters of a UDP stream and its channels. */
const FILTERS = ['type=^(1|2|3|4|5|6|7|9|12)$', 'session=.*', 'stream=^1001$', 'channel=localhost'];

/** Compares `aeron stat` with upstream's AeronStat on a driver of one language. */
export function describeStat(language: Language): void {
  describeOnDriver(`the counters of the ${language} driver`, { language }, (place) => {
    it('aeron stat and AeronStat print the same', { timeout: 300_000 }, async () => {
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
      await untilClientsHaveNames(place);

      for (const words of [[], FILTERS]) {
        await compare(place, words);
      }
      await Promise.all(peers.map(finish));
    });
  });
}

/**
 * Checks that both print the same. The driver works on between the two looks: if ours prints something else after upstream's than
 * before it, both look again.
 */
async function compare(place: Place, words: readonly string[]): Promise<void> {
  for (let before = withoutValues(await outputOfOurs(place, words)); ;) {
    const theirs = withoutValues(await outputOfTheirs(place, words));
    const after = withoutValues(await outputOfOurs(place, words));
    if (isDeepStrictEqual(before, after)) {
      assert.deepEqual(before, theirs);
      assert.ok(before.labels.length >= 8, before.labels.join('\n'));
      return;
    }
    before = after;
  }
}

/** Waits for the first heartbeats of the clients, which add their names and versions to the labels. */
async function untilClientsHaveNames(place: Place): Promise<void> {
  const deadline = Date.now() + 120_000;
  for (;;) {
    const clients = labelsOf(await outputOfOurs(place, [])).filter((label) => label.includes('client-heartbeat'));
    if (clients.every((label) => label.includes(' version='))) {
      return;
    }
    assert.ok(Date.now() < deadline, clients.join('\n'));
  }
}

async function outputOfOurs(place: Place, words: readonly string[]): Promise<string> {
  const stat = place.stage.aeron(['stat', 'watch=false', ...words, `-Daeron.dir=${place.directory}`]);
  assert.equal(await stat.exit(), 0, stat.output);
  return stat.output;
}

async function outputOfTheirs(place: Place, words: readonly string[]): Promise<string> {
  const properties = { 'aeron.dir': place.directory };
  const stat = place.stage.java('io.aeron.samples.AeronStat', ['watch=false', ...words], properties);
  assert.equal(await stat.exit(), 0, stat.output);
  return stat.output;
}

const withoutValues = (output: string) => ({ head: headOf(output), labels: labelsOf(output) });

/** Lines with counters, without their values, which change. In 1.47, the column of ids is narrower. */
function labelsOf(output: string): string[] {
  return output.split('\n').flatMap((line) => {
    const found = COUNTER.exec(line);
    return found === null ? [] : [`${isAtLeast('1.51') ? found[1] : found[1]!.trimStart()}${found[3]}`];
  });
}

/** The lines before the counters, without time and age. */
function headOf(output: string): string[] {
  return output
    .split('\n')
    .filter((line) => line !== '' && !COUNTER.test(line))
    .map((line) => line.replace(/^\d\d:\d\d:\d\d/, 'TIME').replace(/-?\d+ms$/, 'AGE'));
}
