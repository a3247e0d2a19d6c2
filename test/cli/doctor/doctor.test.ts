import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, describe, it } from 'node:test';
import { AERON_MAIN, ROOT } from '../../../scripts/run.ts';
import type { Finding } from '../../../src/cli/doctor/facts.ts';
import { parseLostDatagrams } from '../../../src/cli/doctor/running.ts';
import { SocketAddress } from '../../../src/platform/mod.ts';
import { nativePlatform } from '../../../src/platform/native/mod.ts';
import { DriverPlace } from '../driver-place.ts';

const MAIN = join(ROOT, 'build', AERON_MAIN);

describe('aeron doctor', () => {
  const place = new DriverPlace();
  after(() => place.remove());

  it('reads properties files, and reports options that would keep a member from starting', () => {
    const socket = nativePlatform().network.openUdp({ bind: SocketAddress.of('127.0.0.1', 0) });
    const taken = socket.localAddress.port;
    const endpoints = [taken, 0, 0, 0, 0].map((port) => `localhost:${port}`).join(',');
    const file = join(place.home, 'member.properties');
    writeFileSync(
      file,
      [
        `aeron.dir=${place.home}/new`,
        `aeron.cluster.members=0,${endpoints}|1,no-such-host.invalid:1,localhost:1,localhost:1,localhost:1,localhost:1`,
        'aeron.cluster.ingress.channel=aeron:udp',
        'aeron.cluster.replication.channel=aeron:udp?endpoint=localhost:0',
        'aeron.publication.unblock.timeout=1s',
      ].join('\n'),
    );
    const words = [MAIN, 'doctor', '--json', file, place.directory];
    const { status, stderr, stdout } = spawnSync(process.execPath, words, { encoding: 'utf8', timeout: 240_000 });
    socket.close();
    assert.equal(stderr, '');
    assert.equal(status, 1);
    const data = JSON.parse(stdout) as { readonly findings: readonly Finding[] };
    const found = data.findings.map(({ severity, what }) => `${severity}: ${what}`).join('\n');
    assert.match(
      found,
      /^error: publicationUnblockTimeoutNs=1000000000 must be above clientLivenessTimeoutNs=10000000000$/m,
    );
    assert.match(found, new RegExp(`^error: endpoint localhost:${taken}: cannot bind .*EADDRINUSE`, 'm'));
    assert.match(found, /^warning: this machine knows no address of 'no-such-host\.invalid'/m);
  });

  it('says that a log is not a properties file', () => {
    const file = join(place.home, 'member.log');
    writeFileSync(file, '2027-01-04T10:00:00Z member 0 is the leader\n');
    const { stderr } = spawnSync(process.execPath, [MAIN, 'doctor', file], { encoding: 'utf8', timeout: 240_000 });
    assert.match(stderr, /member\.log sets no property of Aeron/);
  });

  it('reads how many datagrams the sockets of a port have dropped', () => {
    const table = `   sl  local_address rem_address   st tx_queue rx_queue tr tm->when retrnsmt   uid  timeout inode ref pointer drops
13677: 0100007F:571B 00000000:0000 07 00000000:00000000 00:00000000 00000000     0        0 1286541 2 00000000f5c508c0 41       
13678: 00000000:571B 00000000:0000 07 00000000:00000000 00:00000000 00000000     0        0 1286542 2 00000000f5c508c1 1        
`;
    assert.deepEqual([...parseLostDatagrams(table)], [[0x571b, 42]]);
  });
});
