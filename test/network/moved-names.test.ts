import { join } from 'node:path';
import { afterEach, beforeEach, describe, it } from 'node:test';
import { Place } from '../robustness/place.ts';
import { type Host, Hosts } from './hosts.ts';

const PEER = 'test/network/peer-main.js';
const ARCHIVE_PORT = 9001;

const { obstacle } = Hosts;

describe('when a host name has moved to another machine,', { skip: obstacle ?? false }, () => {
  let place: Place;
  let hosts: Hosts;
  beforeEach(() => {
    place = new Place();
    hosts = Hosts.create(place);
  });
  afterEach(() => place.clear());

  it('a publication continues to the subscriber there', async () => {
    const channel = 'aeron:udp?endpoint=receiver:9000';
    const subscriber = (host: Host) => host.node(PEER, ['subscriber', place.directory(), channel]);
    const host = hosts.add('receiver', 2);
    const first = subscriber(host);
    hosts.add('sender', 1).node(PEER, ['publisher', place.directory(), channel]);
    await first.line(/^GOT/);
    await first.kill('SIGKILL');
    host.disconnect();
    await subscriber(hosts.add('receiver', 3)).line(/^GOT/);
  });

  it('a client reconnects to the archive there', async () => {
    const channel = `aeron:udp?endpoint=archive:${ARCHIVE_PORT}`;
    const archive = (host: Host) =>
      host.node(PEER, ['archive', place.directory(), channel, 'archive', join(place.directory(), '..', 'archive')]);
    const host = hosts.add('archive', 2);
    const first = archive(host);
    const client = hosts.add('client', 1).node(PEER, ['archive-client', place.directory(), channel, 'client']);
    await client.line(/^ANSWERED in connection 1$/);
    await first.kill('SIGKILL');
    host.disconnect();
    archive(hosts.add('archive', 3));
    await client.line(/^ANSWERED in connection (?!1$)/);
  });
});
