import assert from 'node:assert/strict';
import { join } from 'node:path';
import { describe, it } from 'node:test';
import { ROOT } from '../../../scripts/run.ts';
import { connect } from '../../../src/kit/mod.ts';
import { connectCluster } from '../../../src/mod.ts';
import { SourceProject } from '../../dev/source-project.ts';
import { Child } from '../../interop/child.ts';
import { ownPorts } from '../../ports.ts';

const PACKAGES = ['pino', 'winston', 'prom-client', '@opentelemetry', 'esbuild'];

/** Each exports a function that uses its library once. Those that write, write `<name> line <n>`. */
const USES = {
  pino: `import pino from 'pino'; const log = pino(); export default (text) => log.info(text);`,
  pinoWithoutTime: `import pino from 'pino'; const log = pino({ timestamp: false }); export default (text) => log.info(text);`,
  winston: `import winston from 'winston';
    const log = winston.createLogger({ transports: [new winston.transports.Console(), new winston.transports.File({ filename: 'w.log' })] });
    export default (text) => log.info(text);`,
  debug: `import debug from 'debug'; debug.enable('app'); const log = debug('app'); export default (text) => log(text);`,
  counter: `import { Counter } from 'prom-client'; const calls = new Counter({ name: 'calls', help: 'h' }); export default () => calls.inc();`,
  timer: `import { Histogram } from 'prom-client'; const time = new Histogram({ name: 'time', help: 'h' }); export default () => time.startTimer()();`,
  span: `import { trace } from '@opentelemetry/api'; export default () => trace.getTracer('app').startActiveSpan('work', (span) => span.end());`,
  spanOfSdk: `import { BatchSpanProcessor, InMemorySpanExporter, TracerProvider } from '@opentelemetry/sdk-trace';
    const provider = new TracerProvider({ spanProcessors: [new BatchSpanProcessor({ exporter: new InMemorySpanExporter(), maxExportBatchSize: 2 })] });
    export default () => provider.getTracer('app').startSpan('work').end();`,
  // It fills a pool at its first call, as nanoid does.
  ids: `export { default } from 'nanoid';`,
};
type Use = keyof typeof USES;
const POOL = `let pool; export default () => { if (!pool || pool.length < 8) { pool = Buffer.alloc(1024); crypto.getRandomValues(pool); } return pool[0]; };`;
const WRITERS: readonly Use[] = ['pino', 'pinoWithoutTime', 'winston', 'debug'];

/** The uses that fail without `unguarded`. A release cannot contain the other packages. */
const KINDS = {
  module: { uses: Object.keys(USES) as Use[], failing: ['timer', 'spanOfSdk', 'ids'] },
  serveMember: { uses: Object.keys(USES) as Use[], failing: ['pino', 'debug', 'timer', 'spanOfSdk', 'ids'] },
  release: { uses: ['debug', 'span', 'ids'] as Use[], failing: ['ids'] },
};

function projectOf(uses: readonly Use[]): SourceProject {
  const use = `import { unguarded } from 'aeron-ts';
    ${uses.map((name) => `import ${name} from './${name}.js';`).join('')}
    const uses = { ${uses} };
    export const use = (text) => (text.includes('unguarded') ? unguarded : (run) => run())(() => void uses[text.split(' ')[0]](text));`;
  const files = {
    ...Object.fromEntries(Object.entries(USES).map(([name, text]) => [`${name}.js`, text])),
    'node_modules/nanoid/package.json': '{ "type": "module", "exports": "./index.js" }',
    'node_modules/nanoid/index.js': POOL,
    'use.js': use,
    'kit.js': `import { defineService } from 'aeron-ts/kit'; import { use } from './use.js';
      export const app = defineService({ name: 'app', state: () => ({ count: 0 }), commands: { use(state, text) { use(text); state.count++; } } });`,
    'raw.js': `import { use } from './use.js';
      export default { onStart() {}, onTakeSnapshot() {}, onSessionMessage(session, _, buffer, offset, length) {
        let reply = 'works';
        try { use(Buffer.from(buffer.copyBytes(offset, length)).toString()); } catch (error) { reply = error.message; }
        session.offer(Buffer.from(reply.replace(/ by .*diverge/, ''))); } };`,
    'member.js': `import { serveMember } from 'aeron-ts'; import { serve } from 'aeron-ts/kit';
      const [kind, address] = process.argv.slice(2);
      const options = { member: 0, members: [address], dir: 'data' };
      const url = (file) => new URL(file, import.meta.url);
      const member = await (kind === 'serveMember' ? serveMember({ ...options, service: url('raw.js') })
        : kind === 'release' ? serve(url('app.release'), options) : serve((await import('./kit.js')).app, { ...options, module: url('kit.js') }));
      await member.closed;`,
  };
  return new SourceProject(files, PACKAGES);
}

/** Returns a function that resolves with 'works', or with the message of the failure. */
async function callerOf(
  kind: string,
  members: string[],
): Promise<AsyncDisposable & { use(text: string): Promise<string> }> {
  if (kind !== 'serveMember') {
    const client = await connect<never>({ members, giveUpAfter: '60s' });
    const { use, close } = client as { use(text: string): Promise<void>; close(): Promise<void> };
    return { use: (text) => use(text).then(() => 'works', String), [Symbol.asyncDispose]: close };
  }
  const client = await connectCluster({ members });
  const replies = client.messages();
  const use = async (text: string) =>
    Buffer.from((await Promise.all([replies.next(), client.send(text)]))[0].value!.data).toString();
  return { use, [Symbol.asyncDispose]: () => client.close() };
}

describe('A library in a handler', () => {
  for (const [kind, { uses, failing }] of Object.entries(KINDS)) {
    it(`works or always fails, whatever the process has run before, and works inside unguarded: ${kind}`, async (test) => {
      using project = projectOf(uses);
      const members = [`localhost:${ownPorts()}`];
      const node = (...words: string[]) => new Child(words.join(' '), process.execPath, words, {}, project.directory);
      if (kind === 'release') {
        assert.equal(
          await node(join(ROOT, 'build/dist/aeron.js'), 'build', 'kit.js', '--out', 'app.release').exit(),
          0,
        );
      }
      // The second start replays the log in one go, and verifies its results.
      for (const [start, signal] of (['SIGKILL', 'SIGTERM', 'SIGTERM'] as const).entries()) {
        const member = node('member.js', kind, members[0]!);
        test.after(() => member.ended || member.kill());
        {
          await using caller = await callerOf(kind, members);
          for (const use of uses) {
            for (const way of use === 'ids' ? ['directly', 'again'] : ['directly', 'unguarded', 'again']) {
              const texts = [1, 2, 3].map((n) => `${use} ${way} ${start}.${n}`);
              const isRefused = way !== 'unguarded' && failing.includes(use);
              for (const outcome of await Promise.all(texts.map(caller.use))) {
                assert.match(
                  outcome,
                  isRefused ? /\.log`.*call it inside `unguarded`/ : /^works$/,
                  `${texts[0]}: ${outcome}`,
                );
              }
              if (WRITERS.includes(use) && !isRefused) {
                await member.line(new RegExp(texts[2]!));
              }
            }
          }
        }
        assert.doesNotMatch(member.output, /ANSWERS_CHANGED|asynchronous work/);
        await member.kill(signal);
      }
    });
  }

  it('is refused by the build of a release if it needs the machine', async () => {
    for (const use of ['pino', 'winston', 'counter'] as const) {
      using project = projectOf([use]);
      const build = new Child(
        'build',
        process.execPath,
        [join(ROOT, 'build/dist/aeron.js'), 'build', 'kit.js'],
        {},
        project.directory,
      );
      assert.equal(await build.exit(), 1, use);
      assert.match(build.output, /ctx\.log/, use);
    }
  });

  it('cannot end the member with an error of the work that unguarded has started', async () => {
    using project = projectOf(['span']);
    project.write(
      'span.js',
      `export default () => { Promise.reject(new Error('rejected')); setTimeout(() => { throw new Error('thrown'); }); };`,
    );
    const members = [`localhost:${ownPorts()}`];
    const member = new Child('member', process.execPath, ['member.js', 'module', members[0]!], {}, project.directory);
    {
      await using caller = await callerOf('module', members);
      await caller.use('span unguarded');
      await Promise.all([member.line(/asynchronous work.*rejected/), member.line(/asynchronous work.*thrown/)]);
      assert.equal(await caller.use('span unguarded'), 'works');
    }
    assert.equal(await member.kill('SIGTERM'), 0);
  });
});
