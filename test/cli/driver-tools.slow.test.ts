import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, describe, it } from 'node:test';
import { gunzipSync } from 'node:zlib';
import { AERON_MAIN, ROOT } from '../../scripts/run.ts';
import { DriverPlace, START_MS } from './driver-place.ts';

const MAIN = join(ROOT, 'build', AERON_MAIN);

describe('the tools that read the files of a media driver', () => {
  const place = new DriverPlace();
  after(() => place.remove());

  /** Runs `aeron <words>` on the driver's directory. */
  const aeron = (...words: string[]) => {
    const { status, stdout, stderr } = spawnSync(process.execPath, [MAIN, ...words], {
      encoding: 'utf8',
      timeout: 240_000,
      env: { ...process.env, TZ: 'UTC', AERON_DIR: place.directory },
    });
    assert.equal(stderr, '');
    assert.equal(status, 0);
    return stdout;
  };
  const firstLine = `Command \`n Control file ${place.directory}/cnc.dat\n`;

  it('error-stat prints distinct errors', () => {
    assert.equal(
      aeron('error-stat'),
      `${firstLine}
2 observations from 2026-01-02 03:04:05.678+0000 to 2026-01-02 03:04:05.678+0000 for:
thrown value: first line\\x0asecond line

1 distinct errors observed.
`,
    );
  });

  it('loss-stat prints comma-separated values', () => {
    assert.equal(
      aeron('loss-stat'),
      `#OBSERVATION_COUNT,TOTAL_BYTES_LOST,FIRST_OBSERVATION,LAST_OBSERVATION,SESSION_ID,STREAM_ID,CHANNEL,SOURCE
2,1056,2026-01-02 03:04:05.678+0000,2026-01-02 03:05:05.678+0000,-5,1001,aeron:udp?endpoint=localhost:20121,127.0.0.1:5000
1 loss entries
`,
    );
  });

  it('stream-stat prints the positions of each stream', () => {
    assert.equal(
      aeron('stream-stat'),
      `${firstLine}sessionId=-5 streamId=1001 channel=aeron:udp?endpoint=localhost:20121 : rcv-hwm:9:800 rcv-pos:9:700 sub-pos:6:700 sub-pos:5:0
sessionId=77 streamId=1001 channel=aeron:udp?endpoint=localhost:20121 : pub-pos (concurrent):4:1000 pub-lmt:4:65536 snd-pos:4:900 snd-lmt:4:2000
`,
    );
  });

  it('backlog-stat prints how many bytes each stream has still to send and to read', () => {
    assert.equal(
      aeron('backlog-stat'),
      `${firstLine}sessionId=-5 streamId=1001 channel=aeron:udp?endpoint=localhost:20121 : 
┌─receiver 9 is at position 700
├─subscriber 5 has 800 backlog bytes
└─subscriber 6 has 100 backlog bytes

sessionId=77 streamId=1001 channel=aeron:udp?endpoint=localhost:20121 : 
┌─for publisher 4 the last sampled position is 1000 (~64536 bytes before back-pressure)
└─sender 4 has to send 100 bytes (1100 bytes remaining in the sender window)

`,
    );
  });

  it('driver-tool prints version, process id and times', () => {
    assert.match(
      aeron('driver-tool'),
      /^Command `n Control file: .*cnc\.dat\nVersion: 512, PID: 4711\n..:..:.. \(start: 2026-01-02 03:04:05, activity: 2026-01-02 03:04:06\)\n$/,
    );
    assert.equal(aeron('driver-tool', 'pid'), '4711\n');
  });

  it('segment-inspector prints a line of JSON for each message', () => {
    const fixture = join(ROOT, 'test', 'fixtures', 'archive', '1.51.0', 'plain', '0-0.rec.gz');
    const segment = join(place.home, '0-0.rec');
    writeFileSync(segment, gunzipSync(readFileSync(fixture)));
    const lines = aeron('segment-inspector', '--json', segment, '4').trim().split('\n');
    assert.ok(lines.length > 1);
    for (const line of lines) {
      assert.match((JSON.parse(line) as { data: string }).data, /^[0-9a-f]{0,8}$/);
    }
  });

  it('error-stat prints JSON', () => {
    const { errors } = JSON.parse(aeron('error-stat', '--json')) as { errors: unknown[] };
    assert.deepEqual(errors, [
      { count: 2, firstMs: START_MS, lastMs: START_MS, text: 'thrown value: first line\\x0asecond line' },
    ]);
  });
});
