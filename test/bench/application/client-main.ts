/** Runs loads on a cluster of the kit. `sampled=<share>` registers the OpenTelemetry SDK, and `logs=true` logs at a disabled level. */
import { ok } from 'node:assert/strict';
import { connect } from 'aeron-ts/kit';
import { options, wordsOf } from '../program.ts';
import { type Load, measureShop, type Shop } from './phases.ts';
import type { service } from './service.ts';

let spanCount = 0;
if (options['sampled'] !== undefined) {
  const { context, trace } = await import('@opentelemetry/api');
  const { AsyncLocalStorageContextManager } = await import('@opentelemetry/context-async-hooks');
  const sdk = await import('@opentelemetry/sdk-trace');
  const processor = new sdk.BatchSpanProcessor({
    exporter: {
      export(spans, done) {
        spanCount += spans.length;
        done({ code: 0 });
      },
      shutdown: async () => {},
    },
  });
  const sampler = new sdk.ParentBasedSampler({ root: new sdk.TraceIdRatioBasedSampler(Number(options['sampled'])) });
  context.setGlobalContextManager(new AsyncLocalStorageContextManager());
  trace.setGlobalTracerProvider(new sdk.TracerProvider({ sampler, spanProcessors: [processor] }));
}

const client = await connect<typeof service>({
  members: options['members']!.split(','),
  credentials: options['credentials']!,
});
const shop: Shop = {
  add: options['logs'] === 'true' ? () => client.log() : () => client.add(),
  place: (input) => client.place(input),
  latest: (customer) => client.latest(customer),
  store: (bytes) => client.store(bytes),
  totals: () => client.totals(),
};
const measure = await measureShop(shop, options['loads']!.split(',') as Load[], Number(options['seconds']));
ok(options['sampled'] === undefined || spanCount > 0, 'no span was exported');
await client.close();
console.log(`RESULT ${wordsOf(measure).join(' ')}`);
