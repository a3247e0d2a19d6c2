/** One end of a plain TCP connection that carries blocks: the receiver at `address`, or with `role=client` the sender. */
import { once } from 'node:events';
import { connect, createServer, type Socket } from 'node:net';
import { options } from '../program.ts';
import { answer } from './answer.ts';
import { BlockWriter } from './blocks.ts';
import { BLOCK_LENGTH, digestOf } from './digest.ts';

const endpoint = { host: options['address']!, port: 9000 };

function onRecords(socket: Socket, length: number, onRecord: (record: Buffer) => void): void {
  let rest: Buffer = Buffer.alloc(0);
  socket.setNoDelay().on('data', (chunk: Buffer) => {
    socket.cork();
    for (rest = Buffer.concat([rest, chunk]); rest.length >= length; rest = rest.subarray(length)) {
      onRecord(rest.subarray(0, length));
    }
    socket.uncork();
  });
}

if (options['role'] === 'client') {
  const socket = connect(endpoint);
  await once(socket, 'connect');
  const waiting: ((digest: number) => void)[] = [];
  onRecords(socket, 4, (reply) => waiting.shift()!(reply.readInt32LE()));
  const writer = new BlockWriter((block) => {
    socket.write(block);
    return new Promise((resolve) => waiting.push(resolve));
  });
  await answer({ write: (request) => writer.write(request) });
} else {
  const server = createServer((socket) => {
    let digest = 0;
    onRecords(socket, BLOCK_LENGTH, (block) => {
      digest = digestOf(digest, block);
      const reply = Buffer.allocUnsafe(4);
      reply.writeInt32LE(digest);
      socket.write(reply);
    });
  });
  await once(server.listen(endpoint), 'listening');
  await answer({});
}
