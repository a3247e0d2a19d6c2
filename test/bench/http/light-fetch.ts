import { connect, type Socket } from 'node:net';

interface Connection {
  readonly socket: Socket;
  answer(response: Response): void;
}

/**
 * Returns a minimal `fetch` for one gateway: HTTP/1.1 over keep-alive connections, without pipelining, for ASCII bodies with a
 * Content-Length. A successful response has only the properties that `httpClient` reads. A socket error is not caught.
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
        const status = Number(received.slice(9, 12));
        const body = received.slice(start);
        received = '';
        idle.push(connection);
        connection.answer(
          status === 200 ? ({ ok: true, status, text: async () => body } as Response) : new Response(body, { status }),
        );
      }
      return true;
    };
    const socket = connect({ host: hostname, port: Number(port), noDelay: true, onread: { buffer, callback } });
    const connection: Connection = { socket, answer() {} };
    return connection;
  }

  return (url, { method, headers = {}, body = '' }) =>
    new Promise((resolve) => {
      let head = `${method} ${url.slice(origin.length)} HTTP/1.1\r\nHost: ${host}\r\n`;
      for (const [name, value] of Object.entries(headers)) {
        head += `${name}: ${value}\r\n`;
      }
      const connection = idle.pop() ?? open();
      connection.answer = resolve;
      connection.socket.write(`${head}Content-Length: ${`${body}`.length}\r\n\r\n${body}`);
    });
}
