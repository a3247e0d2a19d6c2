import assert from 'node:assert/strict';
import { once } from 'node:events';
import { cpSync, readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { json } from 'node:stream/consumers';
import { after, before, describe, it } from 'node:test';
import { ROOT } from '../../../scripts/run.ts';
import { connect, type Service } from '../../../src/kit/mod.ts';
import { SourceProject } from '../../dev/source-project.ts';
import { Child } from '../../interop/child.ts';
import { removeDriversOf } from '../../killed-members.ts';
import { ownPorts } from '../../ports.ts';
import { until } from '../../robustness/place.ts';

const GUIDE = readFileSync(join(ROOT, 'docs/build/debugging.md'), 'utf8');
/** That of the guide, but it exports sooner. */
const TRACING = /^\/\/ tracing\.js$[^`]+/m.exec(GUIDE)![0].replace('exporter:', 'scheduledDelayMillis: 100, exporter:');

const PURCHASE = `POST /api/buy
  shop/buy
    queue
    replicate
    run buy
    effect charge
      shop/outcome charge
        queue
        replicate
        run outcome charge`;
const CALLER = 'b7ad6b7169203331';

interface OtlpSpan {
  readonly traceId: string;
  readonly spanId: string;
  readonly parentSpanId?: string;
  readonly name: string;
  readonly startTimeUnixNano: string;
  readonly endTimeUnixNano: string;
  readonly attributes: Array<{ key: string; value: { stringValue?: string } }>;
}

describe('A purchase in the shop, with the OpenTelemetry SDK', () => {
  const members = [0, 10, 20].map((step) => `localhost:${ownPorts() + step}`);
  const origin = `http://127.0.0.1:${ownPorts() + 100}`;
  const spans: OtlpSpan[] = [];
  const serviceNames = new Set<string | undefined>();
  const receiver = createServer(async (request, response) => {
    const { resourceSpans } = (await json(request)) as {
      resourceSpans: Array<{ resource: Pick<OtlpSpan, 'attributes'>; scopeSpans: Array<{ spans: OtlpSpan[] }> }>;
    };
    spans.push(...resourceSpans.flatMap(({ scopeSpans }) => scopeSpans.flatMap((scope) => scope.spans)));
    for (const { resource } of resourceSpans) {
      serviceNames.add(resource.attributes.find(({ key }) => key === 'service.name')?.value.stringValue);
    }
    response.end();
  });
  const running: Child[] = [];
  let project: SourceProject;
  let start: (...words: string[]) => Child;
  let cookie = '';

  const post = (path: string, input: unknown, traceId = '', flags = '01') =>
    fetch(origin + path, {
      method: 'POST',
      body: JSON.stringify(input),
      headers: {
        cookie,
        'content-type': 'application/json',
        ...(traceId && { traceparent: `00-${traceId}-${CALLER}-${flags}` }),
      },
    });
  const treeOf = (traceId: string, parent = CALLER): string[] =>
    spans
      .filter((span) => span.traceId === traceId && span.parentSpanId === parent)
      .sort((a, b) => PURCHASE.indexOf(a.name) - PURCHASE.indexOf(b.name) || 0)
      .flatMap(({ name, spanId }) => [name, ...treeOf(traceId, spanId).map((line) => `  ${line}`)]);
  const assertPurchase = async (traceId: string) => {
    await until('all spans', () => treeOf(traceId).length >= PURCHASE.split('\n').length, 30_000).catch(() => {});
    assert.equal(treeOf(traceId).join('\n'), PURCHASE);
  };
  const spanOf = (traceId: string, name: string) =>
    spans.find((span) => span.traceId === traceId && span.name === name)!;
  const findLeader = async () => {
    await using client = await connect<Service>({ members, credentials: project.pathOf('credentials/client.key') });
    return await new Promise<number>((resolve) => client.on('connected', (event) => resolve(event.leaderMemberId)));
  };

  before(async () => {
    await once(receiver.listen(0, '127.0.0.1'), 'listening');
    const pages = Object.fromEntries(['index.html', 'main.js', 'main.css'].map((name) => [`build/public/${name}`, '']));
    project = new SourceProject({ 'tracing.js': TRACING, ...pages }, ['@opentelemetry', 'esbuild']);
    cpSync(join(ROOT, 'samples/shop/src'), project.pathOf('src'), { recursive: true });
    project.edit('src/shop.ts', { "ctx.effect('charge',": "ctx.log.info('ordered'); ctx.effect('charge'," });
    const environment = {
      MEMBERS: members.join(),
      PORT: new URL(origin).port,
      GATEWAY_URL: origin,
      OTEL_EXPORTER_OTLP_ENDPOINT: `http://127.0.0.1:${(receiver.address() as AddressInfo).port}`,
    };
    start = (...words) => new Child(words.join(' '), process.execPath, words, environment, project.directory);
    for (const words of [
      'build src/shop.ts --out build/shop.release',
      'credentials init',
      'credentials create gateway --role gateway',
      'credentials create worker --role worker',
    ]) {
      assert.equal(await start(join(ROOT, 'build/dist/aeron.js'), ...words.split(' ')).exit(), 0);
    }
    running.push(...members.map((_, id) => start('src/server.ts', `${id}`)));
    running.push(start('--import', './tracing.js', 'src/web-server.ts'));
    await running.at(-1)!.line(/^open/);
    cookie = (await post('/login', { name: 'ada' })).headers.get('set-cookie')!.split(';')[0]!;
  });
  after(async () => {
    for (const child of running.reverse()) {
      await child.kill('SIGTERM');
    }
    removeDriversOf('shop', members);
    receiver.closeAllConnections();
    receiver.close();
    project[Symbol.dispose]();
  });

  it('is one trace, although the leader dies between the purchase and its effect', async () => {
    const traceId = '1'.repeat(32);
    const leader = await findLeader();
    await post('/api/hold', { seat: 'A1' });
    assert.equal((await post('/api/buy', { card: 'ok' }, traceId)).status, 200);
    const [, callId] = /'buy' (\S+): ordered trace_id=1{32}$/.exec(await running[leader]!.line(/ordered/))!;
    await running[leader]!.kill();
    running[leader] = start('src/server.ts', `${leader}`);
    running.push(start('--import', './tracing.js', 'src/worker.ts'));
    await assertPurchase(traceId);
    assert.deepEqual([...serviceNames], ['shop']);
    const call = spanOf(traceId, 'shop/buy');
    assert.equal(call.attributes.find(({ key }) => key === 'aeron.call')!.value.stringValue, callId);
    const phases = ['queue', 'replicate', 'run buy'].map(
      (name) => spans.find((span) => span.parentSpanId === call.spanId && span.name === name)!,
    );
    assert.deepEqual(
      [call.startTimeUnixNano, ...phases.map(({ endTimeUnixNano }) => endTimeUnixNano)],
      [...phases.map(({ startTimeUnixNano }) => startTimeUnixNano), call.endTimeUnixNano],
    );
  });

  it('is one trace if the leader dies during the call', async () => {
    const traceId = '2'.repeat(32);
    await post('/api/hold', { seat: 'A2' });
    await until('the restarted member', () =>
      running.slice(0, 3).every(({ output }) => output.includes('has started')),
    );
    const leader = running[await findLeader()]!;
    process.kill(leader.pid, 'SIGSTOP');
    const answer = post('/api/buy', { card: 'ok' }, traceId);
    await leader.kill();
    assert.equal((await answer).status, 200);
    await assertPurchase(traceId);
  });

  it('has no span if the caller has not sampled it, and none from a replay', async () => {
    const [unsampled, rejected] = ['3'.repeat(32), '4'.repeat(32)];
    await post('/api/hold', { seat: 'A3' }, unsampled, '00');
    await post('/api/hold', { seat: 'A3' }, rejected);
    const span = await until('the rejected call', () => spanOf(rejected, 'shop/hold'));
    assert.equal(span.attributes.find(({ key }) => key === 'aeron.rejection')!.value.stringValue, 'SEAT_TAKEN');
    assert.deepEqual(
      spans.filter(({ traceId }) => traceId === unsampled),
      [],
    );
    assert.equal(spans.filter(({ name }) => name === 'run buy').length, 2);
  });
});
