import assert from 'node:assert/strict';
import { cpSync, mkdtempSync, readdirSync, rmSync, statSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { ROOT } from '../../scripts/run.ts';
import { Child } from '../interop/child.ts';
import { MEMORY_DIRECTORY } from '../memory-directory.ts';
import { ownPorts } from '../ports.ts';
import { PackedProject } from './packed-project.ts';

const LONG_MS = 120_000;
const PORT_BASE = ownPorts();
const SENT_FILE = join(ROOT, 'package-lock.json');

type Programs = Readonly<Record<string, { readonly words: readonly string[]; readonly prints: RegExp }>>;

/** Samples that run until they get a signal. They start first, because the others of their folder need them. */
const SERVERS: Programs = {
  'basic-auction/cluster-main.ts': {
    words: ['--service', join('samples', 'basic-auction', 'exercises', 'query-service.ts'), '0'],
    prints: /oldState=LEADER_READY newState=CLOSED/,
  },
  'order-book/member-main.ts': { words: [], prints: /^member 0 has started$/ },
  'locks/member-main.ts': { words: [], prints: /^member 0 has started$/ },
  'locks/page-main.ts': { words: [String(PORT_BASE + 140)], prints: /^open http:\/\/localhost:\d+$/ },
  'http/member-main.ts': { words: [], prints: /^member 0 has started$/ },
  'http/node-main.ts': { words: [String(PORT_BASE + 141)], prints: /^open http:/ },
  'http/express-main.ts': { words: [String(PORT_BASE + 142)], prints: /^listening at http:/ },
  'http/fastify-main.ts': { words: [String(PORT_BASE + 143)], prints: /^listening at http:/ },
};

/** The expected output of each other sample with its arguments. */
const PROGRAMS: Programs = {
  'hello.ts': { words: [], prints: /^hello$/ },
  'record-and-replay.ts': { words: ['recorded', String(PORT_BASE + 200)], prints: /^recording 0 of stream 1001$/ },
  'ping-pong.ts': { words: ['50', String(PORT_BASE + 230)], prints: /^50 round trips: p50 \d+ µs/ },
  'throughput.ts': { words: ['100000'], prints: /^100000 messages of 32 bytes: [\d,]+ messages\/s$/ },
  'file-transfer.ts': {
    words: [SENT_FILE, 'received', String(PORT_BASE + 231)],
    prints: new RegExp(`^received ${statSync(SENT_FILE).size} bytes, and the SHA-256 matches$`),
  },
  'response-channels.ts': { words: [String(PORT_BASE + 232)], prints: /^ada got "hello, ada", bob got "hello, bob"$/ },
  'replay-merge.ts': { words: ['merged', String(PORT_BASE + 234)], prints: /^received all \d{5,} messages in order$/ },
  'extension/main.ts': { words: ['sum-data', '5'], prints: /^sum 5$/ },
  'counter/main.ts': { words: ['counter-data', 'to', 'be'], prints: /^to: 1, be: 1$/ },
  'coins/day-main.ts': { words: ['coins-data', `localhost:${PORT_BASE + 160}`], prints: /^The log is in / },
  'double-entry/main.ts': { words: ['jobs-data', `localhost:${PORT_BASE + 170}`], prints: /^4: 50 from shop to fees/ },
  'lobby/main.ts': { words: ['jobs-data', `localhost:${PORT_BASE + 175}`], prints: /^ada and bob play in room 1$/ },
  'scheduler/main.ts': { words: ['jobs-data', `localhost:${PORT_BASE + 180}`], prints: /^now due: send ada/ },
  'feature-flags/main.ts': { words: ['jobs-data', `localhost:${PORT_BASE + 185}`], prints: /^ada and 2\d\d of 1000/ },
  'tickets/kit-main.ts': { words: [`localhost:${PORT_BASE + 190}`], prints: /^98$/ },
  'tickets/main.ts': { words: [`localhost:${PORT_BASE + 190}`], prints: /^98$/ },
  'own-pace/main.ts': { words: ['own-pace-data'], prints: /^service 0 .*: 200, service 1 .*: 200, service 2 .*: 200$/ },
  'basic-auction/client-main.ts': { words: ['10', '1', '1'], prints: /^SessionMessage\(\d+, 0,10, \d+, true\)$/ },
  'basic-auction/exercises/competing-customers.ts': {
    words: ['--bids', '1', '11', '12'],
    prints: /^customer 1[12]: SessionMessage\(/,
  },
  'basic-auction/exercises/query-client.ts': { words: [], prints: /^best price \d+ of customer 1[012]$/ },
  'basic-auction/exercises/shared-prices.ts': {
    words: ['--egress', `aeron:udp?endpoint=224.20.30.39:${PORT_BASE + 201}|interface=localhost`, '--bids', '1', '13'],
    prints: /^mine: best price \d+ of customer 1[0-3]$/,
  },
  'order-book/trader-main.ts': { words: ['ada', '1'], prints: /^ada has 0 pieces$/ },
  'order-book/market-main.ts': { words: ['1'], prints: /^bid .*, ask / },
  'locks/worker-main.ts': { words: ['ada', '1'], prints: /^the counter is at \d+$/ },
  'http/client-main.ts': {
    words: [141, 142, 143].map((offset) => `http://127.0.0.1:${PORT_BASE + offset}/api`),
    prints: /^bob has only 15 coins$/,
  },
};

describe('the samples in an installed package', () => {
  let project: PackedProject;
  const memory = mkdtempSync(join(MEMORY_DIRECTORY, 'aeron-samples-'));
  const children: Child[] = [];
  const start = (file: string, ...words: readonly string[]): Child => {
    const isOfAuction = file.startsWith('basic-auction/');
    const place = isOfAuction ? ['--hostnames', 'localhost', '--port-base', String(PORT_BASE)] : [];
    const environment = {
      AERON_DIR: join(memory, 'aeron'),
      COUNTER_PORT_BASE: String(PORT_BASE + 100),
      SUM_PORT_BASE: String(PORT_BASE + 240),
      OWN_PACE_PORT_BASE: String(PORT_BASE + 110),
      MEMBERS: `localhost:${PORT_BASE + (file.startsWith('locks/') ? 120 : file.startsWith('http/') ? 150 : 130)}`,
    };
    const args = [join('samples', file), ...place, ...words];
    const child = new Child(file, process.execPath, args, environment, project.directory);
    children.push(child);
    return child;
  };
  before(() => {
    project = new PackedProject();
    cpSync(join(project.folder, 'samples'), join(project.directory, 'samples'), { recursive: true });
    // The shop is a project with its own dependencies and compiler options.
    rmSync(join(project.directory, 'samples/shop'), { recursive: true });
    // Only some samples need them.
    for (const name of ['express', 'fastify', 'zod']) {
      symlinkSync(join(ROOT, 'node_modules', name), join(project.directory, 'node_modules', name));
    }
  });
  after(async () => {
    await Promise.allSettled(children.map((child) => (child.ended ? undefined : child.kill('SIGTERM'))));
    project.remove();
    rmSync(memory, { recursive: true, force: true, maxRetries: 10, retryDelay: 20 });
  });

  it('have correct types, and work in a copy', async () => {
    assert.equal(project.checkTypes('samples'), '');
    const sampleOf = (file: string) => file.split('/')[0];
    for (const sample of new Set(Object.keys({ ...SERVERS, ...PROGRAMS }).map(sampleOf))) {
      const own = (programs: Programs) => Object.entries(programs).filter(([file]) => sampleOf(file) === sample);
      const servers: Child[] = [];
      for (const [file, { words, prints }] of own(SERVERS)) {
        const server = start(file, ...words);
        await server.line(prints, LONG_MS);
        servers.unshift(server);
      }
      for (const [file, { words, prints }] of own(PROGRAMS)) {
        const child = start(file, ...words);
        await child.line(prints, LONG_MS);
        assert.equal(await child.exit(LONG_MS), 0, child.output);
      }
      for (const server of servers) {
        assert.equal(await server.kill('SIGTERM', LONG_MS), 0, server.output);
      }
    }
  });

  it('are all tested here', () => {
    const programs = readdirSync(join(project.directory, 'samples'), { recursive: true, encoding: 'utf8' }).filter(
      (file) => /(^[^/]+|main|exercises\/.*)\.ts$/.test(file) && !file.endsWith('service.ts'),
    );
    assert.deepEqual(programs.sort(), Object.keys({ ...SERVERS, ...PROGRAMS }).sort());
  });
});
