import assert from 'node:assert/strict';
import { getEventListeners } from 'node:events';
import { describe, it } from 'node:test';
import { DEFAULT_AUTHENTICATOR } from '../../src/agrona/internal.ts';
import { clusterIdOf } from '../../src/kit/member/node-options.ts';
import { ledger } from './ledger.ts';
import { SimulatedService } from './simulated-service.ts';

describe('connect()', () => {
  it('refuses options out of range, and an aborted signal', async () => {
    const service = new SimulatedService(ledger, { seed: 1, memberCount: 1 });
    for (const [name, values] of Object.entries({
      maxInFlight: [0, 1.5, 4097],
      maxMessageLength: [1023, 2 ** 24 + 1],
      version: [0, 2 ** 31],
      members: [[], ['a:0'], ['a:65532'], ['a:5', 'a:1']],
    })) {
      for (const value of values) {
        await assert.rejects(service.connect({ [name]: value }), { code: 'CONFIGURATION' }, `${name} = ${value}`);
      }
    }
    // @ts-expect-error JavaScript can pass any text.
    await assert.rejects(service.connect({ giveUpAfter: '1 minute' }), { code: 'INVALID_DURATION' });
    await assert.rejects(service.connect({ signal: AbortSignal.abort('enough') }), /enough/);
  });

  it('tells a silent leader from missing members, and leaves no listener on its signal', async () => {
    const authenticatorSupplier = () => ({ ...DEFAULT_AUTHENTICATOR, onConnectedSession() {} });
    const service = new SimulatedService(ledger, {
      seed: 1,
      memberCount: 1,
      consensusModule: { authenticatorSupplier },
    });
    const { signal } = new AbortController();
    const fails = (message: RegExp) =>
      assert.rejects(service.connect({ giveUpAfter: '1s', signal }), { code: 'CLUSTER_CONNECT_TIMEOUT', message });
    await service.until('a leader', () => service.cluster.leader !== undefined);
    await fails(/no leader has answered.* at 10\.0\.1\.1,/);
    service.cluster.members[0]!.kill();
    await fails(/^no member answers/);
    assert.deepEqual(getEventListeners(signal, 'abort'), []);
  });

  it('is cancelled by its signal while no member answers', async () => {
    const service = new SimulatedService(ledger, { seed: 1, memberCount: 1 });
    service.cluster.members[0]!.kill();
    const cancel = new AbortController();
    service.world.after(1e9, () => cancel.abort('enough'));
    await assert.rejects(service.connect({ signal: cancel.signal }), /^enough$/);
  });
});

it('every release derives the same numeric cluster id from the name of a service', () => {
  assert.deepEqual(['', 'a', 'abc'].map(clusterIdOf), [1, 98, 6598]);
});
