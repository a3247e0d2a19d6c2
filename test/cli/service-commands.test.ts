import assert from 'node:assert/strict';
import { describe, it, type TestContext } from 'node:test';
import { ReplayComparison } from '../../src/launch/internal.ts';
import { definitionIn } from '../../src/operations/internal.ts';
import { TaskProcess } from '../../src/threads/mod.ts';
import { madeUpCall } from '../console/made-up-log.ts';
import { sessionMessage } from './made-up-members.ts';
import { Shell } from './shell.ts';

const TIME = '2026-01-31 14:03:20.005';
const AT = { position: 64, timeMs: new Date(TIME).getTime() };
const FIVE = { type: 'number', text: '5', data: 5 };
const REPLAYING = 'Replaying ~ with the code in ~/a.js.\n';

const call = (position: number) => ({
  ...madeUpCall('a', position),
  timeMs: AT.timeMs,
  kind: 'timer',
  caller: undefined,
  changes: [],
});
const lineOf = (position: number) => `${TIME}  ${position}.0  timer  a(a)`;

/** A shell in which each task of a replay reports its progress once, and has a given result. */
function replaying(context: TestContext, results: Readonly<Record<string, object>>, progress: object = {}) {
  const shell = new Shell(context);
  const requests: unknown[] = [];
  shell.replace(TaskProcess.prototype, {
    run(name: string, [, options]: unknown[], onProgress?: (progress: object) => void) {
      requests.push(options);
      onProgress?.({ done: 1, total: 2, calls: [], preview: [], ...progress });
      return results[name];
    },
  });
  /** Returns the order of progress bars (b), their removal (x) and other output (o) on a terminal. */
  const onTerminal = async (line: string) => {
    let order = '';
    shell.err.isTTY = true;
    shell.err.on('written', () => {
      const text = shell.err.take();
      order += text.includes('50%') ? 'b' : text === '\x1b[J' ? 'x' : '';
    });
    shell.out.on('written', () => {
      order += 'o';
    });
    await shell.run(line);
    return order;
  };
  return { shell, requests, onTerminal };
}

describe('aeron state', () => {
  const showing = (context: TestContext, value: object, child: object = FIVE, next?: number) =>
    replaying(context, {
      open: { warnings: next ? ['Uncertain.'] : [] },
      look: { at: AT, path: 'a', value, children: [{ key: 'k', value: child }], next },
    });
  const HEAD = `a at ${TIME} (position 64)`;
  const TRUE = { type: 'boolean', text: 'true' };

  for (const [type, size, child, expected] of [
    ['number', undefined, FIVE, ': text'],
    ['map', 0, FIVE, ': text'],
    ['map', 1, TRUE, ', entries: 1,    k: true'],
    ['array', 1, FIVE, ', elements: 1,    k: 5'],
    ['set', 1, TRUE, ', elements: 1,    k'],
    ['object', 1, FIVE, ', fields: 1,    k: 5'],
  ] as const) {
    it(`prints a value of type ${type} with ${size ?? 'no'} children`, async (context) => {
      assert.equal(
        (await showing(context, { type, size, text: 'text' }, child).shell.lines('state ~ a')).join(),
        HEAD + expected,
      );
    });
  }

  it('prints the whole value as JSON, unless a page was requested', async (context) => {
    const { shell, requests, onTerminal } = showing(context, FIVE, FIVE, 3);
    const json = (fields: object) => `${JSON.stringify({ ...AT, path: 'a', ...fields })}\n`;
    assert.deepEqual(await shell.run('state ~ a --json --at 64 --search k --offset 2 --limit 1'), [
      0,
      json({ children: [{ key: 'k', value: 5 }], next: 3 }),
      'Uncertain.\nThere is more. Raise --limit, narrow it down with --search, or add --offset 3\n',
    ]);
    assert.deepEqual(requests, [{ position: 64 }, { search: 'k', offset: 2, limit: 1 }]);
    assert.deepEqual(await shell.run('state ~ a --json --service ~/a.js'), [
      0,
      json({ value: 5 }),
      `${REPLAYING}Uncertain.\n`,
    ]);
    assert.equal(await onTerminal('state ~'), 'bxo');
  });
});

describe('aeron history', () => {
  it('prints each call once, as soon as it is found, and says how to continue', async (context) => {
    const { shell, requests, onTerminal } = replaying(
      context,
      { history: { calls: [call(9), call(8)], hasMore: true, warnings: ['Uncertain.'] } },
      { calls: [call(9)] },
    );
    assert.deepEqual(await shell.run('history ~ a --from 1 --to 20 --before 10.0 --service ~/a.js'), [
      0,
      [9, 8].map((position) => `${lineOf(position)}  rejected with a a\n`).join(''),
      `${REPLAYING}Uncertain.\nThese are the last 2 calls. For earlier ones, raise --limit, or add --before 8.0\n`,
    ]);
    assert.deepEqual(requests, [
      { from: { position: 1 }, to: { position: 20 }, path: 'a', limit: 100, before: '10.0' },
    ]);
    assert.equal(await onTerminal('history ~'), 'obxo');
  });

  it('says that there is no call, and shows a preview only on a terminal', async (context) => {
    const { shell } = replaying(
      context,
      { history: { calls: [], hasMore: false, warnings: [] } },
      { preview: [call(9)] },
    );
    assert.deepEqual(await shell.run('history ~'), [0, '', 'There is no call in this part of the log.\n']);
    shell.err.isTTY = true;
    assert.match(
      (await shell.run('history ~ a'))[2],
      /Found so far; later calls may follow:\n2026.*\[JNo call in this part of the log has changed a\.\n$/s,
    );
  });

  it('prints one call', async (context) => {
    const { shell, requests, onTerminal } = replaying(context, { call: call(9) });
    assert.deepEqual(
      [await shell.run('history ~ --call 9.0 --service ~/a.js'), requests],
      [[0, `${lineOf(9)}  rejected with a a\n`, REPLAYING], ['9.0']],
    );
    assert.equal(await onTerminal('history ~ --call 9.0'), 'bxo');
  });
});

describe('aeron what-if', () => {
  const SAME = { to: AT, callCount: 5, calls: [], differentCallCount: 0, values: [], differentValueCount: 0 };
  const COMPARING = 'Comparing it with the code in b.js.\n';

  it('exits with 0 if nothing differs', async (context) => {
    const { shell, onTerminal } = replaying(context, { whatIf: { ...SAME, warnings: ['Uncertain.'] } });
    assert.deepEqual(await shell.run('what-if ~ b.js --service ~/a.js'), [
      0,
      'Calls that differ: 0 of 5. Values that differ at the end: 0.\n',
      `${REPLAYING}${COMPARING}Uncertain.\n`,
    ]);
    assert.deepEqual(JSON.parse((await shell.run('what-if ~ b.js --json'))[1]), SAME);
    assert.equal(await onTerminal('what-if ~ b.js'), 'bxo');
  });

  it('lists each difference once, says that there are more, and exits with 2', async (context) => {
    const calls = [{ was: call(8) }, { was: call(9) }];
    const whatIf = {
      ...SAME,
      calls,
      differentCallCount: 2,
      values: [{ path: '', before: FIVE }],
      differentValueCount: 2,
      warnings: [],
    };
    const { shell, requests, onTerminal } = replaying(context, { whatIf }, { calls: calls.slice(0, 1) });
    const lines = [
      'Calls that would differ, oldest first:',
      ...[8, 9].flatMap((position) => [lineOf(position), '    was:       rejected with a a', '    would be:  not run']),
      `Values that would differ at ${TIME}:`,
      '    state: is 5, would be (none)',
      'Calls that differ: 2 of 5. Values that differ at the end: 2.\n',
    ];
    assert.deepEqual(await shell.run('what-if ~ b.js --limit 2'), [
      2,
      lines.join('\n'),
      `${COMPARING}Only the first ones are listed. Raise --limit to see more.\n`,
    ]);
    assert.deepEqual(requests, [{ from: undefined, to: undefined, other: 'b.js', limit: 2 }]);
    assert.equal(await onTerminal('what-if ~ b.js'), 'obxoo');
  });
});

describe('aeron verify-determinism', () => {
  const replayOf = (directory: string) =>
    `${directory}: 2 frames of the log, from position 0 to 192, and 1 later snapshots`;

  const SAME_STATE = "same: the state and the member's snapshots, up to position 96, but not after it";
  const NO_REPLIES = "not compared: the replies with the member's. Record its egress, and add --egress <archive dir>";
  const NO_RESTORE = 'not compared: the service after it has loaded a snapshot, because';

  /** The member 'foreign' has taken another snapshot than its replay. */
  async function verify(context: TestContext, directories: string, difference?: object) {
    const shell = new Shell(context);
    shell.write('a.mjs', 'export default {};');
    const replay = (directory: string) => ({
      startPosition: 0,
      positions: [96, 192],
      applied: [],
      timers: { checkedCount: 0, uncheckedCount: 0, offerCount: 0 },
      lastState: [],
      lastRecordedState: [],
      states: [{ logPosition: 96, checksum: 1 }],
      recordedStates: [{ logPosition: 96, checksum: directory === 'foreign' ? 2 : 1 }],
    });
    shell.replace(ReplayComparison.prototype, { run: replay, difference: () => difference });
    const [code, out] = await shell.run(`verify-determinism --service ~/a.mjs ${directories}`);
    return [code, ...out.trim().split('\n')];
  }

  it('compares the first member with itself, and with each other one', async (context) => {
    assert.deepEqual(await verify(context, 'a b'), [
      0,
      replayOf('a'),
      'same: first replay and second replay',
      SAME_STATE,
      NO_REPLIES,
      `${NO_RESTORE} it has no onTakeSnapshot`,
      replayOf('b'),
      SAME_STATE,
      'same: a and b',
    ]);
  });

  it('fails if any member has taken another snapshot', async (context) => {
    assert.match(
      (await verify(context, 'a foreign b')).join(),
      /^1,.*DIFFERENT: the snapshot that this member took at position 96 /,
    );
  });

  it('fails if the logs differ', async (context) => {
    assert.match(
      (await verify(context, 'a', { what: 'log', logPosition: 96, replays: [] })).join(),
      /^1,.*DIFFERENT: the logs themselves, up to position 96\./,
    );
  });

  it('shows the first message that differs, as text or as bytes, up to 200 of them', async (context) => {
    const lastInput = sessionMessage('add 1');
    const replays = [
      { lastInput, lastOutputs: [lastInput], lastState: [Uint8Array.of(1, 0x1f)] },
      { lastInput, lastOutputs: [lastInput, sessionMessage('')], lastState: [Buffer.alloc(201, 'x')] },
    ];
    assert.deepEqual(await verify(context, 'a', { what: 'answers', logPosition: 96, replays }), [
      1,
      replayOf('a'),
      'DIFFERENT: answers after the message that ends at position 96 of the log',
      "  message: 'add 1'",
      '  sent, first replay: nothing',
      "  sent, second replay: ''",
      '  state, first replay: bytes 01 1f',
      `  state, second replay: '${'x'.repeat(200)}'`,
      SAME_STATE,
      NO_REPLIES,
      `${NO_RESTORE} two replays differ`,
    ]);
  });

  it('finds the newest definition among the exports of a module', async (context) => {
    const shell = new Shell(context);
    shell.write(
      'a.mjs',
      "export const a = { name: 'a' }, b = { name: 'shop', version: 1, commands: {} }, c = { ...b, version: 2, previous: b };",
    );
    assert.equal((await definitionIn(`${shell.home}/a.mjs`))?.version, 2);
    await assert.rejects(definitionIn(`${shell.home}/b.mjs`), /b\.mjs cannot be loaded/);
  });

  it('takes a default export for a definition, unless it is a clustered service', async (context) => {
    const shell = new Shell(context);
    shell.write('kit.mjs', "export default { name: 'shop', version: 1, commands: {} };");
    shell.write('plain.mjs', "export default { name: 'shop', commands: {}, onSessionMessage() {} };");
    assert.equal((await definitionIn(`${shell.home}/kit.mjs`))?.name, 'shop');
    assert.equal(await definitionIn(`${shell.home}/plain.mjs`), undefined);
  });
});
