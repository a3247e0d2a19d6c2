/** A server that answers clients without being told their addresses: `node samples/response-channels.ts [port]`. */
import { Aeron, MediaDriver, messages, type Publication, send } from 'aeron-ts';

const port = Number(process.argv[2] ?? 20125);
const requestChannel = `aeron:udp?endpoint=localhost:${port}|term-length=64k`;
const responseChannel = `aeron:udp?control-mode=response|control=localhost:${port + 1}|term-length=64k`;
const REQUEST_STREAM_ID = 1001;
const RESPONSE_STREAM_ID = 1002;
const decoder = new TextDecoder();

await using driver = await MediaDriver.launchEmbedded();
await using aeron = await Aeron.connect({ aeronDirectoryName: driver.aeronDirectoryName });

/** The response publication of each client, by the session id of its requests. */
const responses = new Map<number, Publication>();
const requests = await aeron.addSubscription(requestChannel, REQUEST_STREAM_ID, undefined, ({ sessionId }) => {
  const response = responses.get(sessionId);
  responses.delete(sessionId);
  queueMicrotask(() => response?.close()); // An image handler must not call the client.
});

async function serve(): Promise<void> {
  for await (const { data, sessionId } of messages(requests)) {
    if (!responses.has(sessionId)) {
      // The id of the request image tells the driver where the responses go.
      const { correlationId } = requests.imageBySessionId(sessionId)!;
      const channel = `${responseChannel}|response-correlation-id=${correlationId}`;
      responses.set(sessionId, await aeron.addExclusivePublication(channel, RESPONSE_STREAM_ID));
    }
    // Not awaited, so that a slow client does not delay the others.
    send(responses.get(sessionId)!, `hello, ${decoder.decode(data)}`).catch(console.error);
  }
}

async function call(name: string): Promise<string> {
  using subscription = await aeron.addSubscription(responseChannel, RESPONSE_STREAM_ID);
  // The id of the subscription pairs it with the publication.
  const channel = `${requestChannel}|response-correlation-id=${subscription.registrationId}`;
  using publication = await aeron.addExclusivePublication(channel, REQUEST_STREAM_ID);
  await send(publication, name);
  const { value } = await messages(subscription).next();
  return `${name} got "${decoder.decode(value!.data)}"`;
}

const serving = serve();
console.log((await Promise.all([call('ada'), call('bob')])).join(', '));
requests.close();
await serving;
