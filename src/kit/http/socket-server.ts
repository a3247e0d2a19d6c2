import type { WebSocketServer } from 'ws';
import { HEARTBEAT_MS, notApplied, SOCKET_PROTOCOL } from '../wire/mod.ts';
import type { GuardedService } from './guarded-service.ts';
import type { NodeIncoming } from './node-incoming.ts';
import { type ConnectionOwner, HIGH_WATER_LENGTH, SocketConnection } from './socket-connection.ts';

/** What one connection may hold even if it is alone. Each of its calls and watches can have a long result. */
const MAX_OWN_LENGTH = 256 * 1024 ** 2;

type Handshake = Parameters<WebSocketServer['handleUpgrade']>;
/** The arguments of a server's 'upgrade' event. */
export type Upgrade = [request: Handshake[0], stream: Handshake[1], head: Handshake[2]];

/** The WebSockets of one server, and the limits that they share. */
export class SocketServer implements ConnectionOwner {
  readonly service: GuardedService;
  readonly onError: (error: unknown) => void;
  subscriptionCount = 0;
  readonly #connections = new Map<SocketConnection, ReturnType<typeof setInterval>>();
  /** The bytes of the connections that hold more than their own share. */
  readonly #held = new Map<SocketConnection, number>();
  #heldLength = 0;
  #library: Promise<WebSocketServer> | undefined;

  constructor(service: GuardedService, onError: (error: unknown) => void) {
    this.service = service;
    this.onError = onError;
    service.onDrain(() => {
      for (const connection of this.#connections.keys()) {
        connection.closeIfDrained();
      }
    });
  }

  /** A refusal is sent as a frame, before any frame is read: browsers hide the response of a failed handshake from the page. */
  async accept(incoming: NodeIncoming, ...[request, stream, head]: Upgrade): Promise<void> {
    const { maxBodyLength: maxPayload, maxSockets } = this.service.settings;
    this.#library ??= import('ws').then(
      (ws) =>
        new ws.WebSocketServer({
          noServer: true,
          clientTracking: false,
          maxPayload,
          handleProtocols: (offered) => offered.has(SOCKET_PROTOCOL) && SOCKET_PROTOCOL,
        }),
    );
    (await this.#library).handleUpgrade(request, stream, head, (socket) => {
      const connection = new SocketConnection(this, socket, stream, () => incoming.toRequest());
      try {
        this.service.origins.check(incoming);
        this.service.checkOpen();
        if (this.#connections.size >= maxSockets) {
          throw notApplied(
            'GATEWAY_BUSY',
            `the gateway has ${maxSockets} WebSockets (maxSockets); connect again later`,
          );
        }
        // One timer for all would send thousands of heartbeats at once.
        this.#connections.set(
          connection,
          setInterval(() => connection.heartbeat(), HEARTBEAT_MS),
        );
      } catch (error) {
        connection.close(error);
      }
    });
  }

  /** Terminates the largest holder when the others together exceed the limit, so a large result alone gets through. */
  onHeld(connection: SocketConnection, length: number): void {
    const { maxWaitingLength } = this.service.settings;
    const hasGrown = this.#hold(connection, Math.max(0, length - HIGH_WATER_LENGTH));
    if (hasGrown && this.#heldLength > maxWaitingLength) {
      const [largest, held] = [...this.#held].reduce((a, b) => (b[1] > a[1] ? b : a));
      if (this.#heldLength - held > maxWaitingLength || held > Math.max(maxWaitingLength, MAX_OWN_LENGTH)) {
        this.#hold(largest, 0);
        largest.terminate();
      }
    }
  }

  onClosed(connection: SocketConnection): void {
    clearInterval(this.#connections.get(connection));
    this.#connections.delete(connection);
    this.#hold(connection, 0);
  }

  /** Returns whether the connection holds more than before. */
  #hold(connection: SocketConnection, length: number): boolean {
    const growth = length - (this.#held.get(connection) ?? 0);
    this.#heldLength += growth;
    length > 0 ? this.#held.set(connection, length) : this.#held.delete(connection);
    return growth > 0;
  }
}
