import assert from 'node:assert/strict';
import { before, describe, it } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import type { Recording } from '../../playground/recording.ts';
import { play } from '../../playground/simulation/play.ts';
import { StoryRun } from '../../playground/simulation/story-run.ts';
import { stripTypes } from '../../playground/simulation/strip-types.ts';
import { compile, problemOf } from '../../playground/simulation/user-code.ts';
import { parseAddress } from '../../playground/story.ts';
import { exampleSource } from '../../scripts/site/playground-files.ts';
import { printStory } from '../../scripts/site/playground-story.ts';
import { counterSource } from './counter-source.ts';

const played = (address: string, source = counterSource()) => play(parseAddress(address, source));
const leaderAt = (recording: Recording, timeMs: number) =>
  recording.sceneAt(timeMs)!.members.findIndex(({ role }) => role === 'leader');

/** The answers are 1, 2, 3, ..., and the members end with the same state. */
function checkCounts(recording: Recording, atLeast: number): void {
  const answers = recording.callsAt(recording.endMs, Infinity).flatMap(({ answer }) => answer?.text ?? []);
  assert.ok(answers.length >= atLeast, `${answers.length} answers`);
  assert.deepEqual(
    answers,
    answers.map((_, index) => String(index + 1)),
  );
  const { members } = recording.sceneAt(recording.endMs)!;
  assert.deepEqual(new Set(members.map(({ role }) => role)), new Set(['leader', 'follower']));
  assert.deepEqual(new Set(members.map(({ state }) => state)), new Set([`{count: ${answers.length}}`]));
}

describe('A story of the playground', () => {
  let leader: number;
  before(async () => {
    leader = leaderAt(await played('at=600'), 600);
  });

  it('applies each call once while a leader is killed and another one is paused', async () => {
    const killed = `do=kill.${leader}@800,restart.${leader}@1400`;
    const second = leaderAt(await played(`${killed}&at=1400`), 1400);
    const recording = await played(`${killed},pause.${second}@2500,resume.${second}@4000&at=5700`);
    assert.equal(recording.sceneAt(1000)!.members[leader]!.role, 'dead');
    assert.equal(recording.sceneAt(3000)!.members[second]!.role, 'paused');
    assert.equal(recording.notes.filter(({ kind }) => kind === 'leader').length, 3);
    checkCounts(recording, 12);
  });

  it('runs code with a table, and shows its rows', async () => {
    const source = counterSource('state.rows.insert({ id: state.rows.size }).id')
      .replace('{ defineService }', '{ defineService, table }')
      .replace('count: 0', "rows: table((row) => row, { key: 'id' })");
    for (const { state } of (await played('at=1200', source)).sceneAt(1200)!.members) {
      assert.match(state, /^\{rows: Table\(\d\) \[\{id: 0\}, \{id: 1\}/);
    }
  });

  it('shows the entries of a leader that is cut off as not committed, until it drops them', async () => {
    const links = ['0-1', '0-2', '1-2'].filter((link) => link.includes(String(leader)));
    const actions = [...links.map((link) => `cut.${link}@900`), ...links.map((link) => `mend.${link}@2600`)];
    const recording = await played(`do=${actions}&at=4200`);
    const { log } = recording.sceneAt(1700)!.members[leader]!;
    assert.ok(log.length > log.committed, JSON.stringify(log));
    assert.ok(recording.messagesAt(1290).some(({ kind, isLost }) => kind === 'entry' && isLost));
    assert.ok(recording.notes.some(({ text }) => text === `Member ${leader} drops entries that were never committed.`));
    assert.ok(recording.notes.some(({ text }) => text === `Member ${leader} no longer leads.`));
    checkCounts(recording, 10);
  });

  it('is the same run whether or not other things happen between its ticks', async () => {
    const { story } = parseAddress('seed=5', counterSource());
    const run = new StoryRun(story, stripTypes(story.source));
    while (run.timeMs < 700) {
      await setImmediate();
      await run.tick(story.actions);
    }
    assert.equal(run.takeReport().hashes.at(-1), (await played('seed=5&at=700')).hashAt(700));
  });

  it('names the line in which a handler or the client fails', async () => {
    for (const [source, line, text] of [
      [
        counterSource('state.count.x.y'),
        6,
        /^command 'count' of service 'counter' has failed, and changed nothing: Cannot read/,
      ],
      [
        counterSource('Date.now()'),
        6,
        /Date\.now\(\) was called in command count: the members .* would diverge.*ctx\.now/,
      ],
      [counterSource().replace('client.count', 'client.cuont'), 9, /client\.cuont is not a function/],
    ] as const) {
      const { problem } = await played('at=900', source);
      assert.match(problem!.text, text);
      assert.equal(problem!.line, line);
    }
  });

  it('says why code cannot be loaded', () => {
    for (const [source, line, text] of [
      [counterSource('1 +* 2'), 6, /^Unexpected token, expected ","$/],
      ["import { readFileSync } from 'node:fs';\nreadFileSync('x');", 1, /cannot import 'node:fs'/],
      ['', undefined, /must call defineService once, not 0 times/],
      [counterSource().replace('workload', 'work'), undefined, /export async function workload/],
      [counterSource().replace('count: 0', 'count() {}'), undefined, /function/],
      ['throw 5', undefined, /has thrown 5/],
    ] as const) {
      assert.throws(compileAndLoad(source), (error) => {
        assert.match(problemOf(error).text, text);
        assert.equal(problemOf(error).line, line);
        return true;
      });
    }
    compileAndLoad(exampleSource())();
  });

  it('does not run the code of an address on the command line without --run-code', async () => {
    await assert.rejects(printStory(`code=${btoa('throw new Error("it has run")')}`, false), /add --run-code/);
    await assert.rejects(printStory(`code=${btoa('throw new Error("it has run")')}`, true), /it has run/);
  });
});

function compileAndLoad(source: string): () => unknown {
  return () => compile(stripTypes(source))();
}
