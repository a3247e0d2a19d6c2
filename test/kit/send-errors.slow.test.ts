import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { connect } from 'aeron-ts/kit';
import { ownPorts } from '../ports.ts';
import { Place } from '../robustness/place.ts';
import { MemberProcesses } from './member-processes.ts';

/** Linux refuses to send to the broadcast address of loopback. */
const REFUSED = `127.255.255.255:${ownPorts() + 20}`;
const CAUSE = /failed to send datagram to 127\.255\.255\.255:\d+, cause: .*Permission denied \(EACCES\)/;

describe('A refused send is named with its cause', { skip: process.platform !== 'linux' }, () => {
  it('by a client that finds no member', async () => {
    await assert.rejects(connect({ members: [REFUSED], address: '127.0.0.1', giveUpAfter: '7s' }), { message: CAUSE });
  });

  it('by a member, and by `aeron doctor`', async (test) => {
    const place = new Place();
    test.after(() => place.clear());
    const cluster = new MemberProcesses(place, 2);
    Reflect.set(cluster.members, 1, REFUSED);
    await cluster.start(0);
    await cluster.processes[0]!.line(CAUSE);
    const doctor = place.aeron(['doctor', '--json', cluster.dir]);
    assert.equal(await doctor.exit(), 1);
    assert.match(doctor.output, new RegExp(`process ${cluster.processes[0]!.pid} has ${CAUSE.source}`));
  });
});
