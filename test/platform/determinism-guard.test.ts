import assert from 'node:assert/strict';
import childProcess, { execSync } from 'node:child_process';
import { createHash, getRandomValues, randomBytes, randomInt, randomUUID } from 'node:crypto';
import { createSocket } from 'node:dgram';
import { lookup } from 'node:dns';
import fs, { readFileSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import http from 'node:http';
import net from 'node:net';
import os, { hostname } from 'node:os';
import { env } from 'node:process';
import { after, before, describe, it, mock } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { promisify } from 'node:util';
import { Worker } from 'node:worker_threads';
import { AeronError } from '../../src/agrona/mod.ts';
import { guarded, installGuard, unguarded } from '../../src/platform/guard/mod.ts';
import { nativePlatform } from '../../src/platform/native/mod.ts';

const date = new Date(0);
const weakReference = new WeakRef(date);

/** TypeScript does not know it yet. */
interface Temporal {
  readonly Now: { instant(): unknown };
}

/** Every call that the guard refuses, by the name that its message has. */
const REFUSED: ReadonlyArray<readonly [call: string, action: () => unknown]> = [
  ['Date.now()', () => Date.now()],
  ['new Date()', () => new Date()],
  ['Date()', () => Date()],
  ['performance.now()', () => performance.now()],
  ['process.hrtime()', () => process.hrtime()],
  ['process.hrtime.bigint()', () => process.hrtime.bigint()],
  ...('Temporal' in globalThis
    ? [
        [
          'Temporal.Now.instant()',
          () => (globalThis as unknown as { Temporal: Temporal }).Temporal.Now.instant(),
        ] as const,
      ]
    : []),
  ['process.uptime()', () => process.uptime()],
  ['Math.random()', () => Math.random()],
  ['crypto.getRandomValues()', () => crypto.getRandomValues(new Uint8Array(1))],
  ['crypto.randomUUID()', () => crypto.randomUUID()],
  ['crypto.randomUUID()', () => randomUUID()],
  ['crypto.getRandomValues()', () => getRandomValues(new Uint8Array(1))],
  ['crypto.randomBytes()', () => randomBytes(1)],
  ['crypto.randomInt()', () => randomInt(5)],
  ['setTimeout()', () => setTimeout(() => {}, 0)],
  ['setInterval()', () => setInterval(() => {}, 1000).unref()],
  ['setImmediate()', () => setImmediate(() => {})],
  ['queueMicrotask()', () => queueMicrotask(() => {})],
  ['process.nextTick()', () => process.nextTick(() => {})],
  ['AbortSignal.timeout()', () => AbortSignal.timeout(1)],
  ['timers/promises.setTimeout()', () => sleep(0)],
  ['fetch()', () => fetch('data:,').then((response) => response.text())],
  ['fs.readFileSync()', () => readFileSync('package.json')],
  ['fs.existsSync()', () => fs.existsSync('package.json')],
  ['fs/promises.readFile()', () => readFile('package.json')],
  ['child_process.execSync()', () => execSync('true')],
  ['child_process.spawnSync()', () => childProcess.spawnSync('true')],
  ['dgram.createSocket()', () => createSocket('udp4').close()],
  ['dns.lookup()', () => lookup('127.0.0.1', () => {})],
  ['net.Socket.connect()', () => net.connect('no-such.socket').on('error', () => {})],
  ['net.Server.listen()', () => net.createServer().listen(0).close()],
  ['new worker_threads.Worker()', () => new Worker('', { eval: true })],
  ['process.env.HOME', () => process.env['HOME']],
  ['process.env.AERON_DIR', () => 'AERON_DIR' in env],
  ['process.env', () => ({ ...process.env })],
  ['process.env.AERON_TEST', () => Reflect.set(process.env, 'AERON_TEST', '1') && delete process.env['AERON_TEST']],
  ['process.cwd()', () => process.cwd()],
  ['process.memoryUsage()', () => process.memoryUsage()],
  ['os.hostname()', () => hostname()],
  ['os.cpus()', () => os.cpus()],
  ['new WeakRef()', () => new WeakRef(date)],
  ['WeakRef.deref()', () => weakReference.deref()],
  ['new FinalizationRegistry()', () => new FinalizationRegistry(() => {})],
  ['Date.getHours()', () => date.getHours()],
  ['Date.getTimezoneOffset()', () => date.getTimezoneOffset()],
  ['Date.toString()', () => `${date}`],
  ['Date.toLocaleString()', () => date.toLocaleString('en')],
  ['Number.toLocaleString()', () => (1).toLocaleString()],
  ['String.localeCompare()', () => 'a'.localeCompare('b')],
  ['new Intl.Collator()', () => new Intl.Collator()],
  ['Intl.DateTimeFormat()', () => Intl.DateTimeFormat('en')],
];

const ALLOWED: Readonly<Record<string, () => unknown>> = {
  'a date of the cluster time': () => new Date(1000).toISOString(),
  'the UTC fields of a date': () => new Date(date).getUTCHours() + Date.UTC(2026, 0) + Date.parse('2026-01-01T00:00Z'),
  'a locale that is named': () => `${(1).toLocaleString('en')} ${'a'.localeCompare('b', 'en')}`,
  'a locale and a time zone that are named': () => date.toLocaleString('en', { timeZone: 'UTC' }),
  'process.env.NODE_ENV': () => process.env['NODE_ENV'],
  'a hash': () => createHash('sha256').update('x').digest('hex'),
  'the console': () => console.log('This line was printed in a callback.'),
  'an address that is checked': () => net.isIP('::1'),
};

function refusal(action: () => unknown): AeronError {
  try {
    guarded('onSessionMessage', action)();
  } catch (error) {
    assert(AeronError.is(error), String(error));
    assert.equal(error.code, 'NOT_DETERMINISTIC');
    return error;
  }
  assert.fail('nothing was refused');
}

describe('the determinism guard', () => {
  let endGuard: () => void;
  before(() => {
    endGuard = installGuard();
  });
  after(() => endGuard());

  for (const [call, action] of REFUSED) {
    it(`refuses ${call} in a callback, names the line, and allows it elsewhere`, async () => {
      const { message } = refusal(action);
      assert(message.startsWith(`${call} was called in onSessionMessage, by `), message);
      assert.match(message, /determinism-guard\.test\.js:\d+:\d+\)?: the members of the cluster would diverge\. [A-Z]/);
      await action();
      await unguarded(action);
    });
  }

  for (const [what, action] of Object.entries(ALLOWED)) {
    it(`allows ${what} in a callback`, () => {
      assert.deepEqual(guarded('onSessionMessage', action)(), action());
    });
  }

  it('names the library that made the call, and the line of the service that called the library', () => {
    const library = new URL('node_modules/clocks/index.js', import.meta.url).href;
    const readClock = Function(`return function inner() { return Date.now(); }\n//# sourceURL=${library}`)();
    const cached = Function('read', `return () => [1].map(() => read())\n//# sourceURL=${library}`)(readClock);
    const { message } = refusal(function priceOf() {
      return cached();
    });
    assert.match(message, /, by inner \(\S+clocks\/index\.js:\d+:\d+\), for priceOf \(\S+guard\.test\.js:\d+:\d+\): /);
  });

  it('refuses connections through modules of Node.js', () => {
    const { message } = refusal(() => http.get({ socketPath: 'no-such.socket' }).on('error', () => {}));
    assert.match(message, /^net\.Socket\.connect\(\) was called in onSessionMessage, by \S+determinism-guard/);
  });

  it('refuses a function that is passed to a built-in one, as in [1].map(Math.random)', () => {
    assert.match(refusal(() => [1].map(Math.random)).message, /^Math\.random\(\) was called/);
    assert.match(refusal(() => void promisify(fs.readFile)('package.json')).message, /^a promise was made/);
  });

  it('reports a promise that is not awaited, and does not end the process when it is rejected', async () => {
    const save = async () => {
      await Date.now();
    };
    const { message } = refusal(() => {
      save();
      save();
    });
    assert.match(message, /^a promise was made in onSessionMessage, by save \(.*guard\.test\.js/);
    await sleep(1);
  });

  it('does not handle a promise that the callback returns', async () => {
    assert.equal(await guarded('onSessionMessage', async () => 5)(), 5);
  });

  it('does not affect the platform, which is also called inside callbacks', () => {
    const { clock, files, environment, random, processes } = nativePlatform();
    const use = guarded('onStart', () => {
      files.readWhole('package.json');
      return [clock.nanoTime(), clock.epochTimeMs(), random.nextInt32(), environment.get('HOME'), processes.isAlive(1)];
    });
    assert.equal(use().length, 5);
  });

  it('names the right callback when services of one thread run alternately', () => {
    const inner = guarded('onTimerEvent', () => Math.random());
    const outer = guarded('onSessionMessage', () => {
      assert.throws(() => unguarded(inner), /in onTimerEvent/);
      unguarded(() => Math.random());
      assert.throws(inner, /in onTimerEvent/);
      Math.random();
    });
    assert.throws(outer, /in onSessionMessage/);
    Math.random();
  });

  it('lets the program change process.env', () => {
    process.env['AERON_TEST_A'] = 'a';
    Object.assign(process.env, { AERON_TEST_B: 5 });
    const plain = { value: 'c', configurable: true, enumerable: true, writable: true };
    Object.defineProperty(process.env, 'AERON_TEST_C', plain);
    const names = ['AERON_TEST_A', 'AERON_TEST_B', 'AERON_TEST_C'];
    assert.deepEqual(
      names.map((name) => process.env[name]),
      ['a', '5', 'c'],
    );
    assert(names.every((name) => Object.hasOwn(process.env, name) && delete process.env[name] && !(name in env)));
    assert.throws(() => Object.assign(process.env, { AERON_TEST: Symbol('no text') }), TypeError);
    const child = Object.create(process.env);
    child.AERON_TEST = 'of the child';
    assert.equal(process.env['AERON_TEST'], undefined);
  });

  it('lets the program extend, change and replace the guarded functions', () => {
    class Day extends Date {
      static override now() {
        return 5;
      }
    }
    assert(new Day(0) instanceof Date && new Day(0) instanceof Day);
    assert.equal(Day.now(), 5);
    const names = Date as unknown as Record<string, unknown>;
    names['isMocked'] = true;
    assert(names['isMocked'] === true && delete names['isMocked'] && !('isMocked' in Date));
    const { random } = Math;
    Math.random = () => 0.5;
    assert.equal(Math.random(), 0.5);
    Math.random = random;
    assert.throws(guarded('onStart', () => Math.random()));
  });

  it('lets the program use the fake timers of node:test', () => {
    mock.timers.enable({ apis: ['setTimeout', 'Date'] });
    let calls = 0;
    setTimeout(() => calls++, 1000);
    mock.timers.tick(1000);
    assert.deepEqual([calls, Date.now(), +new Date(Date.now())], [1, 1000, 1000]);
    mock.timers.reset();
    assert.throws(guarded('onStart', () => Date.now()));
  });

  it('names the call of a service when a library that formats stack traces makes such calls itself', () => {
    const { prepareStackTrace } = Error;
    Error.prepareStackTrace = (error, frames) =>
      `${error}${Math.random() < 2 && frames.map((f) => `\n    at ${f}`).join('')}`;
    try {
      assert.match(refusal(() => Date.now()).message, /^Date\.now\(\) was called in onSessionMessage, by \S+/);
    } finally {
      Error.prepareStackTrace = prepareStackTrace;
    }
  });

  describe('with fakes of a test', () => {
    const { now } = Date;
    const fake = () => 5;
    before(() => endGuard());
    after(() => {
      endGuard = installGuard();
    });

    it('keeps fakes that were installed before it, also when these are removed first', () => {
      Date.now = fake;
      const end = installGuard();
      assert.equal(Date.now(), 5);
      Date.now = now;
      end();
      assert.equal(Date.now, now);
    });

    it('keeps fakes that were installed after it, and stops when they are removed', () => {
      const end = installGuard();
      const found = Date.now;
      Date.now = fake;
      end();
      assert.equal(Date.now, fake);
      Date.now = found;
      assert(Date.now() > 5);
      installGuard()();
      assert.equal(Date.now, now);
    });

    it('does not change frozen objects', () => {
      const { Math: original } = globalThis;
      const copy = () => Object.defineProperties({}, Object.getOwnPropertyDescriptors(original)) as Math;
      try {
        globalThis.Math = Object.freeze(copy());
        installGuard()();
        globalThis.Math = copy();
        const end = installGuard();
        Object.freeze(Math);
        end();
        assert(Math.random() < 1);
      } finally {
        globalThis.Math = original;
      }
    });
  });

  it('restores the original functions when the last service ends', () => {
    endGuard();
    const originals = [Date, Date.now, Math.random, setTimeout, process.env, readFileSync, fetch, date.constructor];
    const ends = [installGuard(), installGuard()];
    const isReplaced = () =>
      [Date, Date.now, Math.random, setTimeout, process.env, readFileSync, fetch, date.constructor].map(
        (each, i) => each !== originals[i],
      );
    ends[0]!();
    ends[0]!();
    assert.deepEqual(new Set(isReplaced()), new Set([true]));
    assert(date instanceof Date && new Date(0).constructor === Date);
    const { now } = Date;
    ends[1]!();
    assert.deepEqual(new Set(isReplaced()), new Set([false]));
    assert.equal(typeof now(), 'number');
    assert.equal(Object.hasOwn(performance, 'now'), false);
    endGuard = installGuard();
    assert.throws(guarded('onSessionMessage', now), /^AeronError: Date\.now\(\) was called/);
  });
});
