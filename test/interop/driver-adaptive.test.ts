import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { it } from 'node:test';
import { fileURLToPath } from 'node:url';
import { Hosts } from '../network/hosts.ts';
import { describeOnDrivers } from './on-driver.ts';
import { crowd, type Party } from './streams.ts';

/* Streams over loopback addresses do not adapt, so this file runs itself again in a network namespace with another address. */

const ADDRESS = '10.77.0.1';
const INSIDE = '--in-namespace';
const LOSSY = {
  'aeron.ReceiveChannelEndpoint.supplier': 'io.aeron.driver.ext.DebugReceiveChannelEndpointSupplier',
  'aeron.debug.receive.data.loss.rate': 0.05,
};

if (process.argv.includes(INSIDE)) {
  describeOnDrivers(
    'an adaptive driver and a Java driver',
    [
      { language: 'typescript', properties: { ...LOSSY, 'aeron.adaptive.congestion.control': true } },
      { language: 'java', properties: LOSSY },
    ],
    (place, [ours, theirs]) => {
      const onOurs: Party = { language: 'typescript', directory: ours! };
      const onTheirs: Party = { language: 'java', directory: theirs! };
      for (const [port, from, to] of [
        [9000, onOurs, onTheirs],
        [9010, onTheirs, onOurs],
      ] as const) {
        const unicast = `aeron:udp?endpoint=${ADDRESS}:${port}|term-length=1m`;
        const group = `aeron:udp?control=${ADDRESS}:${port + 1}|control-mode=dynamic|term-length=1m`;
        for (const channels of [
          { publish: unicast, subscribe: unicast },
          { publish: group, subscribe: `${group}|endpoint=${ADDRESS}:${port + 2}` },
        ]) {
          it(`${from.language} to ${to.language} on ${channels.publish}`, async () => {
            await crowd(place, {
              publishers: [from],
              subscribers: [to],
              channels,
              count: 3000,
              length: 'mixed',
              exclusive: true,
            });
          });
        }
      }
    },
  );
} else {
  it('an adaptive driver and a Java driver deliver everything in order despite loss', {
    skip: Hosts.obstacle ?? false,
  }, () => {
    const script = `ip link set lo up && ip address add ${ADDRESS}/32 dev lo && exec "$@"`;
    const program = [process.execPath, '--test-reporter=tap', fileURLToPath(import.meta.url), INSIDE];
    const { status, stdout, stderr } = spawnSync('unshare', ['--net', 'sh', '-c', script, 'sh', ...program], {
      encoding: 'utf8',
      env: { ...process.env, NODE_TEST_CONTEXT: undefined },
    });
    assert.equal(status, 0, stdout + stderr);
    assert.match(stdout, /^# pass 4$/m);
  });
}
