import { once } from 'node:events';
import { createServer, request } from 'node:http';
import type { AddressInfo } from 'node:net';
import { pipeline } from 'node:stream';
import { errorReply } from '../../operations/store/fake-s3.ts';
import type { Place } from '../../robustness/place.ts';

/** Passes requests on to a store, or denies them all. */
export class StoreGate {
  isOpen: boolean = true;

  /** Returns the URL to use in place of the store's. */
  async listen(place: Place, endpoint: string): Promise<string> {
    const server = createServer({ keepAliveTimeout: 0 }, (incoming, response) => {
      if (!this.isOpen) {
        const { status, body } = errorReply(403, 'AccessDenied');
        response.writeHead(status).end(body);
        return;
      }
      const { method, url: path, headers } = incoming;
      const outgoing = request(endpoint, { method, path, headers }, (reply) =>
        pipeline(reply, response.writeHead(reply.statusCode!, reply.headers), () => {}),
      );
      outgoing.on('error', () => response.destroy());
      pipeline(incoming, outgoing, () => {});
    });
    await once(server.listen(0, '127.0.0.1'), 'listening');
    place.onClear(() => server.close().closeAllConnections());
    return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  }
}
