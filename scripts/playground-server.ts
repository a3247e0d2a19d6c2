import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { extname } from 'node:path';
import { gzipSync } from 'node:zlib';

const TYPES: Readonly<Record<string, string>> = {
  '.html': 'text/html',
  '.css': 'text/css',
  '.js': 'text/javascript',
  '.svg': 'image/svg+xml',
  '.txt': 'text/plain',
};

export interface PlaygroundServer {
  readonly url: string;
  close(): void;
}

/**
 * Serves the files on this machine alone, as a host of static pages does: compressed with gzip, and without special headers.
 * @param port 0 for any
 */
export async function servePlayground(files: ReadonlyMap<string, string>, port: number): Promise<PlaygroundServer> {
  const compressed = new Map([...files].map(([name, text]) => [name, gzipSync(text)]));
  const server = createServer(({ url = '/', headers }, response) => {
    const name = url.replace(/\?.*/, '').slice(1) || 'index.html';
    if (!files.has(name)) {
      response.writeHead(404).end();
      return;
    }
    const isCompressed = /\bgzip\b/.test(String(headers['accept-encoding']));
    response.writeHead(200, {
      'content-type': `${TYPES[extname(name)]}; charset=utf-8`,
      ...(isCompressed && { 'content-encoding': 'gzip' }),
    });
    response.end((isCompressed ? compressed : files).get(name));
  });
  await once(server.listen(port, '127.0.0.1'), 'listening');
  return {
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}/`,
    close: () => server.close().closeAllConnections(),
  };
}
