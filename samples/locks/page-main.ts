/** Shows locks and configuration in a browser on this machine: `node samples/locks/page-main.ts 8080`. */
import { createServer } from 'node:http';
import { pipeline } from 'node:stream/promises';
import { connect } from 'aeron-ts/kit';
import type { locks } from './locks.ts';
import { members } from './members.ts';
import { pageFiles } from './page-files.ts';

const port = Number(process.argv[2] ?? 8080);
const headers = {
  'Content-Security-Policy':
    "default-src 'none'; script-src 'self'; style-src 'self'; connect-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'",
  'X-Content-Type-Options': 'nosniff',
  'Cache-Control': 'no-store',
};

await using store = await connect<typeof locks>({ members, service: 'locks' });
const server = createServer(({ url = '', headers: { host = '' } }, response) => {
  const file = pageFiles.get(url);
  if (!/^(localhost|127\.0\.0\.1)(:\d+)?$/.test(host)) {
    // Another site may have given its own name the address of this machine, to read the page in the browser of a visitor.
    response.writeHead(403, headers).end(`open http://localhost:${port}\n`);
  } else if (url === '/changes') {
    response.writeHead(200, { ...headers, 'Content-Type': 'text/event-stream' });
    // When this ends, the browser connects again, and gets everything.
    const closed = new AbortController();
    response.on('close', () => closed.abort());
    pipeline(changes(closed.signal), response).catch(() => {});
  } else if (file !== undefined) {
    response.writeHead(200, { ...headers, 'Content-Type': `${file.type}; charset=utf-8` }).end(file.text);
  } else {
    response.writeHead(404, headers).end();
  }
});
server.maxConnections = 100;
server.listen(port, '127.0.0.1', () => console.log(`open http://localhost:${port}`));

for (const signal of ['SIGINT', 'SIGTERM'] as const) process.once(signal, () => store.close());
await store.closed;
server.close();
server.closeAllConnections();

/** Everything that there is, and then what changes, as server-sent events. */
async function* changes(signal: AbortSignal): AsyncGenerator<string> {
  const all = await store.all(undefined, { signal });
  yield event('all', all);
  for await (const change of store.follow('changes', { after: all.revision, signal })) yield event('change', change);
}

function event(name: string, data: unknown): string {
  return `event: ${name}\ndata: ${JSON.stringify(data)}\n\n`;
}
