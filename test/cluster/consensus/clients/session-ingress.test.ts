import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { SessionIngress } from '../../../../src/cluster/consensus/clients/session-ingress.ts';
import { headerOf } from './session-fakes.ts';

/**
 * Has several sources send for a session, one after the other, and then all of them again. Returns those that are
 * accepted the second time.
 */
function heard(ingress: SessionIngress, ...sources: string[]): string[] {
  const headers = sources.map((source, index) => headerOf(source, 10 + index));
  for (const header of headers) {
    if (!ingress.isOwn(header)) {
      ingress.takeOver(header);
    }
  }
  return sources.filter((_, index) => ingress.isOwn(headers[index]!));
}

describe('the leader accepts messages for a session', () => {
  it('from the image that has opened it, which no other can replace', () => {
    const ingress = new SessionIngress('aeron:udp?endpoint=10.0.0.5:9100');
    ingress.open(headerOf('10.0.0.7:4000', 1));
    assert.deepEqual(heard(ingress, '10.0.0.5:4001', '10.0.0.9:4002'), []);
    assert.equal(ingress.isOwn(headerOf('10.0.0.7:4000', 1)), true);
  });

  it('after a fail-over, from an image of the host that gets the answers, even when others send first', () => {
    const hosts = [
      ['10.0.0.5:9100', '10.0.0.9:1', '10.0.0.5:2', '10.0.0.5:3'],
      ['[::1]:9100', '[2001:db8::9]:1', '0:0:0:0:0:0:0:1:2', '[::1]:3'],
    ] as const;
    for (const [endpoint, stranger, client, neighbour] of hosts) {
      const ingress = new SessionIngress(`aeron:udp?endpoint=${endpoint}`);
      assert.deepEqual(heard(ingress, stranger, client, neighbour), [client]);
    }
    assert.deepEqual(heard(new SessionIngress('aeron:ipc'), '10.0.0.9:1', 'aeron:ipc'), ['aeron:ipc']);
  });

  it('after a fail-over, from the first image when the host is unknown or sends from another address', () => {
    const named = new SessionIngress('aeron:udp?endpoint=client.example:9100');
    assert.deepEqual(heard(named, '10.0.0.5:1', '10.0.0.9:2'), ['10.0.0.5:1']);
    const multiHomed = new SessionIngress('aeron:udp?endpoint=10.0.0.5:9100');
    assert.deepEqual(heard(multiHomed, '192.168.0.5:1', '10.0.0.9:2'), ['192.168.0.5:1']);
  });

  it('from a new image after each change of leader', () => {
    const ingress = new SessionIngress('aeron:udp?endpoint=10.0.0.5:9100');
    ingress.open(headerOf('10.0.0.5:1', 1));
    ingress.forget();
    assert.equal(ingress.isOwn(headerOf('10.0.0.5:1', 1)), false);
    assert.deepEqual(heard(ingress, '10.0.0.5:2'), ['10.0.0.5:2']);
  });

  it('and reports once for each image that it refuses others', () => {
    const ingress = new SessionIngress('aeron:ipc');
    const reports: string[] = [];
    for (const correlationId of [7, 7, 7, 8]) {
      ingress.refuse(headerOf(`10.0.0.${correlationId}:1`, correlationId), (error) => reports.push(String(error)));
    }
    assert.equal(reports.length, 2);
    assert.match(reports[0]!, /10\.0\.0\.7:1 has sent a message for the session of another client/);
  });
});
