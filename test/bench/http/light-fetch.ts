import { connect, type Socket } from 'node:net';

interface Connection {
  readonly socket: Socket;
  answer(response: Response): void;
  fail(reason: unknown): void;
}

/**
 * Returns a minimal `fetch` for one gateway: HTTP/1.1 over keep-alive connections, without pipelining, for ASCII bodies with a
 * Content-Length. A response has only the properties that `httpClient` reads. Aborting a request closes its connection.
 */
export function lightFetch(origin: string): (url: string, init: RequestInit) => Promise<Response> {
  const { host, hostname, port } = new URL(origin);
  const idle: Connection[] = [];
  const buffer = Buffer.alloc(4096);

  function open(): Connection {
    let received = '';
    const callback = (length: number) => {
      received += buffer.toString('latin1', 0, length);
      const start = received.indexOf('\r\n\r\n') + 4;
      if (start > 3 && received.length - start >= Number(/Content-Length: (\d+)/.exec(received)![1])) {
        const response = responseOf(received.slice(0, start), received.slice(start));
        received = '';
        idle.push(connection);
        connection.answer(response);
      }
      return true;
    };
    const socket = connect({ host: hostname, port: Number(port), noDelay: true, onread: { buffer, callback } });
    const connection: Connection = { socket, answer() {}, fail() {} };
    socket.on('error', (error) => connection.fail(error));
    socket.on('end', () => connection.fail(new Error('the gateway has closed the connection')));
    return connection;
  }

  return (url, { method, headers = {}, body = '', signal }) =>
    new Promise((resolve, reject) => {
      let head = `${method} ${url.slice(origin.length)} HTTP/1.1\r\nHost: ${host}\r\n`;
      for (const [name, value] of Object.entries(headers)) {
        head += `${name}: ${value}\r\n`;
      }
      while (idle.at(-1)?.socket.destroyed) {
        idle.pop();
      }
      const connection = idle.pop() ?? open();
      const abort = (): void => connection.fail(signal!.reason);
      signal?.addEventListener('abort', abort);
      connection.answer = (response) => {
        signal?.removeEventListener('abort', abort);
        resolve(response);
      };
      connection.fail = (reason) => {
        connection.socket.destroy();
        reject(reason);
      };
      connection.socket.write(`${head}Content-Length: ${`${body}`.length}\r\n\r\n${body}`);
    });
}

function responseOf(head: string, body: string): Response {
  const status = Number(head.slice(9, 12));
  const get = (name: string): string | null => new RegExp(`^${name}: (.*)`, 'im').exec(head)?.[1] ?? null;
  return { ok: status < 300, status, headers: { get }, text: async () => body } as Response;
}
