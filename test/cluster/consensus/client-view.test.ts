import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { ALLOW_ALL, DEFAULT_AUTHENTICATOR, SECOND_NS } from '../../../src/agrona/internal.ts';
import { ClusterControlToggle } from '../../../src/cluster/consensus/mod.ts';
import { AeronCounters } from '../../../src/protocol/mod.ts';
import { NodeWorld } from './node-world.ts';

const { RESUME, SUSPEND } = ClusterControlToggle;

describe('A client of a member', () => {
  it('gets its session although it stalls while it connects', () => {
    let hasAsked = false;
    const node = new NodeWorld().start({
      authenticatorSupplier: () => ({ ...DEFAULT_AUTHENTICATOR, onConnectRequest: () => (hasAsked = true) }),
    });
    const client = node.newClient();
    node.until(() => hasAsked);
    assert(!client.isConnected);
    client.process.pause();
    node.pass(SECOND_NS);
    client.process.resume();
    client.send('add 1');
    node.until(() => client.messages.includes('sum 1'));
  });

  it('is listed by name in a counter until it closes its session', () => {
    const node = new NodeWorld().start();
    const client = node.client({ clientName: 'shop' });
    const counters = node.aeron('operator').aeron.countersReader;
    const label = /^cluster-session: name=shop .*sourceIdentity=10\.0\.1\.1:\d+ sessionId=-?\d+ - clusterId=0$/;
    const isListed = () => counters.findAllocated((id) => label.test(counters.getCounterLabel(id))) >= 0;
    node.until(isListed);
    client.cluster!.close();
    client.process.kill();
    node.until(() => !isListed() && node.serviceLog.includes('CLOSE 1 CLIENT_ACTION'));
  });

  it('does not time out while the cluster is suspended, and gets a full timeout afterwards', () => {
    const node = new NodeWorld().start({ sessionTimeoutNs: '2s' });
    const client = node.client();
    const timeouts = node.counter(AeronCounters.CLUSTER_CLIENT_TIMEOUT_COUNT_TYPE_ID);
    node.toggle(SUSPEND);
    client.process.pause();
    node.pass(3 * SECOND_NS);
    node.counter(AeronCounters.CLUSTER_CONTROL_TOGGLE_TYPE_ID).compareAndSet(SUSPEND, RESUME);
    node.pass(1.5 * SECOND_NS);
    assert.equal(timeouts.get(), 0);
    node.until(() => timeouts.get() === 1);
    client.process.resume();
    node.until(() => client.events.includes('CLOSED TIMEOUT'));
  });

  it('is accepted with a principal of 4096 bytes, and rejected with a longer one', () => {
    const node = new NodeWorld().start({
      authenticatorSupplier: () => ({
        ...DEFAULT_AUTHENTICATOR,
        onConnectedSession: (session) => void session.authenticate(new Uint8Array(4095 + session.sessionId)),
      }),
    });
    node.client();
    const second = node.newClient();
    node.until(() => second.failure !== undefined);
    assert.match(second.failure!.message, /session failed authentication/);
  });

  it('is refused a snapshot while another one is requested', () => {
    const node = new NodeWorld().start({ authorisationServiceSupplier: () => ALLOW_ALL });
    const client = node.client();
    client.cluster!.sendAdminRequestToTakeASnapshot(1n);
    client.cluster!.sendAdminRequestToTakeASnapshot(2n);
    node.until(() => client.admin.length === 2);
    assert.deepEqual(client.admin, ['OK', 'ERROR Failed to switch ClusterControl to the ToggleState.SNAPSHOT state']);
  });

  it('loses no message while a stalled service back-pressures the log', () => {
    const node = new NodeWorld().start();
    const client = node.client();
    const { process } = node.components.get('service 0')!;
    process.pause();
    client.send(...Array.from({ length: 100 }, () => 'add 1'.padEnd(1300)));
    node.pass(SECOND_NS);
    node.toggle(ClusterControlToggle.SNAPSHOT);
    node.pass(SECOND_NS);
    process.resume();
    node.until(() => client.messages.length === 100);
    assert.equal(client.messages.at(-1), 'sum 100');
    node.until(() => node.serviceLog.some((line) => line.startsWith('SNAPSHOT')));
  });
});
