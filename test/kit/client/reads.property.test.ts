import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import * as fc from 'fast-check';
import { Calls, type Outcome } from '../../../src/kit/client/calls.ts';
import * as Messages from '../../../src/kit/client/messages.ts';
import type { AnyService } from '../../../src/kit/definition/mod.ts';
import { decode, encodeCall, withStampRequest } from '../../../src/kit/encoding/mod.ts';
import { decodeMessage, ServiceCore } from '../../../src/kit/host/mod.ts';
import { CallError, defineService } from '../../../src/kit/mod.ts';
import { sbeBuffer } from '../../../src/sbe/mod.ts';

const list = defineService({
  name: 'list',
  state: () => ({ ids: [] as number[] }),
  commands: { add: (state, id: number) => void state.ids.push(id) },
  queries: { all: (state) => state.ids },
});
const FULL = new CallError('STORAGE_SPACE', 'the disks are full', { outcome: 'not applied' });
const SENDER = { id: 1, encodedPrincipal: new Uint8Array() };
const ENTRY = { position: 32, nowMs: 0, isLeader: true };
const STEPS = ['add', 'all', 'send', 'deliver', 'answer', 'tick'] as const;
const FAULTS = ['refuse', 'refusal', 'loseCall', 'loseAnswer', 'rewind', 'heartbeat'] as const;
/** The calls of a gateway. */
const SHARED = ['sharedAdd', 'independentAdd', 'sharedAll', 'send', 'deliver', 'answer'] as const;
type Step = (typeof STEPS | typeof FAULTS | typeof SHARED)[number];
/** The release of the leader, for ordered calls. 'replaced' is an earlier one that the client takes for a current one. */
type Leader = 'current' | 'earlier' | 'replaced';

/** Runs the steps on a client and a service, and then lets all calls finish. A call's id is its index. */
function run(steps: readonly Step[], leader?: Leader) {
  const core = new ServiceCore(list as AnyService, { ids: [] }, assert.ifError);
  const calls = new Calls(6);
  const made: { readonly name: string; readonly isIndependent: boolean; result?: unknown; error?: unknown }[] = [];
  const ingress: Uint8Array[] = [];
  const egress: (() => unknown)[] = [];
  const refusals: number[] = [];
  const logged: unknown[] = [];
  const call = (name: string, isShared = false, isIndependent = false) => {
    const id = made.push({ name, isIndependent }) - 1;
    calls.add({
      bytes: leader && name === 'all' ? withStampRequest(encodeCall(name, id)) : encodeCall(name, id),
      orderAs: leader && (name === 'all' ? 'query' : 'command'),
      isQuery: name === 'all',
      isShared,
      isIndependent,
      resolve: (result) => Object.assign(made[id]!, { result }),
      reject: (error) => Object.assign(made[id]!, { error }),
    });
  };
  const actions: Record<Step, () => unknown> = {
    add: () => call('add'),
    all: () => call('all'),
    sharedAdd: () => call('add', true),
    independentAdd: () => call('add', true, true),
    sharedAll: () => call('all', true),
    tick: () => calls.order.onTick(),
    send() {
      const batch = calls.take(20);
      return batch && ingress.push(Messages.calls(batch));
    },
    deliver() {
      const bytes = ingress.shift();
      const batch = bytes && decodeMessage(sbeBuffer(bytes), 0, bytes.length);
      if (batch?.kind === 'calls') {
        logged.push(...(batch.isRead ? [] : batch.calls.map((each) => (each as unknown[])[0])));
        core.call(batch, SENDER, ENTRY, {
          stampsQueries: leader === 'current',
          sendResults: (id, first, outcomes) =>
            egress.push(() =>
              calls.onResults(
                id,
                first,
                [...outcomes].map((each) => decode(each) as Outcome),
              ),
            ),
          sendResumeFrom: (id, sequence) => egress.push(() => calls.onResumeFrom(id, sequence)),
          sendClientUnknown: () => assert.fail('the client is known'),
        });
      }
    },
    answer: () => egress.shift()?.(),
    refuse: () => ingress.length > 0 && refusals.push(Messages.firstSequenceOf(ingress.shift()!)),
    refusal: () => refusals.length > 0 && calls.onRefused(refusals.shift()!, FULL),
    loseCall: () => ingress.shift(),
    loseAnswer: () => egress.shift(),
    rewind: () => calls.rewind(),
    heartbeat: () => ingress.push(Messages.calls(calls.heartbeat()!)),
  };
  const drain = () => {
    while (actions.send() || ingress.length + egress.length > 0) {
      actions.deliver();
      actions.answer();
    }
  };
  calls.order.mayOvertake = leader !== 'earlier';
  calls.onOpened(core.openClient(SENDER, ENTRY));
  for (const step of steps) {
    actions[step]();
  }
  drain();
  calls.rewind();
  drain();
  return { made, logged, applied: (core.state.raw as { ids: number[] }).ids };
}

async function check(
  kinds: readonly Step[],
  isSeen: (command: number, query: number) => boolean,
  leader?: Leader,
  mayFail = false,
): Promise<void> {
  const property = fc.property(fc.array(fc.constantFrom(...kinds), { maxLength: 150, size: 'max' }), (steps) => {
    const { made, applied } = run(steps, leader);
    assert.deepEqual(
      applied,
      made.flatMap((call, id) => (call.name === 'add' && 'result' in call ? [id] : [])),
    );
    for (const [id, call] of made.entries()) {
      const isExcused = mayFail && call.name === 'all' && (call.error as CallError)?.code === 'QUERY_FAILED';
      assert('result' in call || isExcused || call.error === FULL, `call ${id}: ${call.error}`);
      if (Array.isArray(call.result)) {
        assert.deepEqual(
          call.result.filter((each) => isSeen(each, id)),
          applied.filter((each) => each < id),
        );
      }
    }
  });
  await fc.assert(property, { seed: Number(process.env['PROPERTY_SEED'] ?? 1), numRuns: 500 });
}

describe('A client that sends queries as reads', () => {
  it('sees exactly its earlier commands', async () => {
    await check(STEPS, () => true);
    await check(STEPS, () => true, 'current');
  });

  it('keeps the queries of a gateway out of the log, and lets only independent commands pass them', async () => {
    const steps = fc.array(fc.constantFrom(...SHARED), { maxLength: 100, size: 'max' });
    const property = fc.property(steps, (each) => {
      const { made, logged, applied } = run(each);
      assert(!logged.includes('all'));
      for (const [id, { result }] of made.entries()) {
        assert(!Array.isArray(result) || result.every((seen) => seen < id || made[seen]!.isIndependent));
      }
      assert.equal(applied.length, made.filter(({ name }) => name === 'add').length);
    });
    await fc.assert(property, { seed: Number(process.env['PROPERTY_SEED'] ?? 1), numRuns: 200 });
    await check([...SHARED, ...FAULTS], (command, query) => command < query);
  });

  for (const leader of ['current', 'earlier', 'replaced'] as const) {
    it(`never sees a later command, despite losses and refusals, with the ${leader} leader`, async () => {
      await check([...STEPS, ...STEPS, ...FAULTS], () => true, leader, leader !== 'earlier');
    });
  }

  it('has each accepted command applied once, and seen by its later queries, despite losses and refusals', async () => {
    await check([...STEPS, ...STEPS, ...FAULTS], (command, query) => command < query);
  });
});
