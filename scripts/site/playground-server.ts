import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { extname } from 'node:path';
import type { Files } from './playground-files.ts';

const TYPES: Readonly<Record<string, string>> = {
  '.html': 'text/html',
  '.css': 'text/css',
  '.js': 'text/javascript',
  '.svg': 'image/svg+xml',
};

export interface PlaygroundServer {
  readonly url: string;
  close(): void;
}

/**
 * Serves the files on this machine alone, as a host of static pages does: without special headers, and `<name>.br` in place of
 * a file if there is one.
 * @param port 0 for any
 */
export async function servePlayground(files: Files, port: number): Promise<PlaygroundServer> {
  const server = createServer(({ url = '/', headers }, response) => {
    const name = url.replace(/\?.*/, '').slice(1) || 'index.html';
    const type = TYPES[extname(name)];
    if (type === undefined || !files.has(name)) {
      response.writeHead(404).end();
      return;
    }
    const isCompressed = files.has(`${name}.br`) && /\bbr\b/.test(String(headers['accept-encoding']));
    response.writeHead(200, {
      'content-type': `${type}; charset=utf-8`,
      ...(isCompressed && { 'content-encoding': 'br' }),
    });
    response.end(files.get(isCompressed ? `${name}.br` : name));
  });
  await once(server.listen(port, '127.0.0.1'), 'listening');
  return {
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}/`,
    close: () => server.close().closeAllConnections(),
  };
}
