import { connect } from 'node:http2';
import { DEADLINE_MS } from './burst.ts';
import type { Target } from './targets.ts';

/** Reading these takes etcd about as long as the handler of the other systems. */
const SCANNED_KEYS: number = 1000;
const PUTS_PER_TRANSACTION: number = 100;

/**
 * etcd has no handlers, so a command is a transaction that scans keys and writes one. It is encoded once and sent as plain
 * gRPC, because a client library would need more CPU time than the server.
 */
export async function etcdTarget(url: string): Promise<Target> {
  const session = connect(url, { maxSessionMemory: 1000 });
  const headers = {
    ':method': 'POST',
    ':path': '/etcdserverpb.KV/Txn',
    'content-type': 'application/grpc',
    te: 'trailers',
  };
  const withDeadline = { ...headers, 'grpc-timeout': `${DEADLINE_MS}m` };
  const send = (body: Buffer, signal?: AbortSignal): Promise<boolean> =>
    new Promise((resolve, reject) => {
      session
        .request(signal === undefined ? headers : withDeadline)
        .on('trailers', (trailers) => resolve(trailers['grpc-status'] === '0'))
        .on('close', () => resolve(false))
        .on('error', reject)
        .resume()
        .end(body);
    });
  for (let first = 0; first < SCANNED_KEYS; first += PUTS_PER_TRANSACTION) {
    if (!(await send(transaction(Array.from({ length: PUTS_PER_TRANSACTION }, (_, i) => put(`a${first + i}`)))))) {
      throw new Error('etcd did not store the keys to scan');
    }
  }
  const command = transaction([scan('a', 'b'), put('counter')]);
  return {
    call: (signal) => send(command, signal),
    increment: async () => {
      const response = await fetch(`${url}/v3/kv/put`, {
        method: 'POST',
        body: JSON.stringify({ key: btoa('counter') }),
      });
      return Number(((await response.json()) as { header: { revision: string } }).header.revision);
    },
  };
}

/** A gRPC frame with TxnRequest { repeated RequestOp success = 2 }. */
function transaction(operations: readonly Buffer[]): Buffer {
  const frame = Buffer.concat([Buffer.alloc(5), ...operations.map((operation) => field(2, operation))]);
  frame.writeUInt32BE(frame.length - 5, 1);
  return frame;
}

/** RequestOp { request_put = 2 { key = 1 } } */
function put(key: string): Buffer {
  return field(2, field(1, Buffer.from(key)));
}

/** RequestOp { request_range = 1 { key = 1, range_end = 2, max_mod_revision = 11 } }, which reads all keys and returns none. */
function scan(from: string, to: string): Buffer {
  return field(1, Buffer.concat([field(1, Buffer.from(from)), field(2, Buffer.from(to)), Buffer.of(11 << 3, 1)]));
}

/** A length-delimited protobuf field of under 128 bytes. */
function field(number: number, content: Buffer): Buffer {
  return Buffer.concat([Buffer.of((number << 3) | 2, content.length), content]);
}
