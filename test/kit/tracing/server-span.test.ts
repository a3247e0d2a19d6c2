import assert from 'node:assert/strict';
import { EventEmitter } from 'node:events';
import { after, before, describe, it } from 'node:test';
import { SpanKind, SpanStatusCode, trace } from '@opentelemetry/api';
import { InMemorySpanExporter, SimpleSpanProcessor, TracerProvider } from '@opentelemetry/sdk-trace';
import { type GatewayOptions, type NodeResponse, nodeListener } from '../../../src/kit/http/mod.ts';
import { SimulatedGateway } from '../http/simulated-gateway.ts';

describe("A gateway's span", () => {
  const exporter = new InMemorySpanExporter();
  const provider = new TracerProvider({ spanProcessors: [new SimpleSpanProcessor({ exporter })] });
  let gateway: SimulatedGateway;
  before(async () => {
    gateway = await SimulatedGateway.start();
    trace.setGlobalTracerProvider(provider);
  });
  after(() => trace.disable());

  const lastSpan = async () => {
    await provider.forceFlush();
    const spans = exporter.getFinishedSpans().filter(({ kind }) => kind === SpanKind.SERVER);
    exporter.reset();
    assert.equal(spans.length, 1);
    return spans[0]!;
  };
  const outcome = async (): Promise<unknown[]> => {
    const { status, attributes } = await lastSpan();
    const names = ['http.response.status_code', 'error.type', 'aeron.rejection'];
    return [SpanStatusCode[status.code], ...names.flatMap((name) => attributes[name] ?? [])];
  };

  it('has the status of the reply, and is an error only from 500', async () => {
    const cases: Array<[string, string | undefined, GatewayOptions, unknown[]]> = [
      ['/echo', '1', {}, ['UNSET', 200]],
      ['/echo', undefined, {}, ['UNSET', 204]],
      ['/echo', '{bad', {}, ['UNSET', 400]],
      ['/echo', '1', { authorize: () => false }, ['UNSET', 403]],
      ['/refuse', '1', {}, ['UNSET', 409, 'NO']],
      ['/echo', `"${'x'.repeat(10_000)}"`, {}, ['UNSET', 413]],
      ['/add', '5', {}, ['UNSET', 422, 'INVALID_INPUT']],
      ['/fail', undefined, {}, ['ERROR', 500, 'HANDLER_FAILED']],
    ];
    for (const [path, body, options, expected] of cases) {
      assert.equal(Number.parseInt(await gateway.with(options).call(path, body), 10), expected[1]);
      assert.deepEqual(await outcome(), expected);
    }
  });

  it('is an error if a hook throws', async () => {
    gateway.with({ authorize: () => Promise.reject(new RangeError('secret')) });
    await assert.rejects(gateway.call('/echo', '1'), RangeError);
    assert.deepEqual(await outcome(), ['ERROR', 'RangeError']);
  });

  it('has the standard attributes, without the query', async () => {
    await gateway.with({ basePath: '/api' }).call('/api/echo?email=ada', '1', { 'User-Agent': 'curl/8' });
    const { name, attributes } = await lastSpan();
    assert.equal(name, 'POST /api/echo');
    assert.deepEqual(attributes, {
      'http.request.method': 'POST',
      'http.response.status_code': 200,
      'http.route': '/api/echo',
      'server.address': 'localhost',
      'server.port': 8080,
      'url.path': '/api/echo',
      'url.scheme': 'http',
      'user_agent.original': 'curl/8',
    });
  });

  it('has the scheme that the client has used, behind a proxy and with TLS', async () => {
    await gateway.with({}).call('http://localhost/echo', '1', { 'X-Forwarded-Proto': 'https' });
    const { attributes } = await lastSpan();
    assert.deepEqual([attributes['url.scheme'], attributes['server.port']], ['https', 443]);

    const request = Object.assign(new EventEmitter(), {
      method: 'POST',
      url: '/echo',
      headers: { host: '[::1]:8443', 'content-type': 'application/json' },
      socket: { encrypted: true },
      readableDidRead: false,
      readableEnded: true,
      pause() {},
      resume() {},
    });
    const answered = new Promise<void>((end) => {
      const response: NodeResponse = {
        statusCode: 0,
        destroyed: false,
        setHeader() {},
        write: () => true,
        end: () => end(),
        destroy() {},
        on() {},
      };
      nodeListener(gateway.handle)(request, response);
    });
    await gateway.settled(answered);
    const ofTls = (await lastSpan()).attributes;
    assert.deepEqual([ofTls['url.scheme'], ofTls['server.address'], ofTls['server.port']], ['https', '::1', 8443]);
  });
});
