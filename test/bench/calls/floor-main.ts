/**
 * The least work that a replicated call needs in Node.js: client -> leader -> two followers -> leader -> client, over UDP.
 * A command is acknowledged once two members have synced it, and a query once a follower has answered. There is no
 * protocol, state or failure handling. `id` is this process's index in `ports`. A duty cycle is one received datagram.
 */
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { fdatasyncSync, openSync, writeSync } from 'node:fs';
import { options } from '../program.ts';
import { cycles, DUTY_CYCLES } from './cycles.ts';
import { runPhase } from './phase.ts';
import { answerRequests } from './requests.ts';

const LEADER = 0;
const FOLLOWERS = [1, 2];
const CLIENT = 3;
const QUERY = 0;
const COMMAND = 1;
const NUMBER_OFFSET = 4;
const MESSAGE_LENGTH = 96;
const PAGE_LENGTH = 4096;
const LOG_LENGTH = 10 * MESSAGE_LENGTH * PAGE_LENGTH;
const HOST = '127.0.0.1';

const id = Number(options['id']);
const ports = options['ports']!.split(',').map(Number);
// The default look-up is asynchronous, which would delay the leader's sends until after its sync.
const socket = createSocket({ type: 'udp4', lookup: (host, _options, done) => done(null, host, 4) });
await new Promise<void>((resolve) => socket.bind(ports[id], HOST, resolve));
socket.on('message', () => cycles[DUTY_CYCLES]!++);
await (id === CLIENT ? runClient() : runMember());
socket.close();

function send(message: Buffer, to: number): void {
  socket.send(message, ports[to], HOST);
}

function runClient(): Promise<void> {
  let number = 0;
  const call = (kind: number): Promise<unknown> => {
    const message = Buffer.alloc(MESSAGE_LENGTH, kind);
    message.writeUInt32LE(++number, NUMBER_OFFSET);
    send(message, LEADER);
    return once(socket, 'message');
  };
  const calls = { command: () => call(COMMAND), query: () => call(QUERY) };
  return answerRequests(async (phase) => ({ ...(await runPhase(calls, phase)), leader: LEADER }));
}

function runMember(): Promise<void> {
  // The log is written in advance and wraps around, so that a sync never allocates blocks.
  const fd = openSync(options['file']!, 'w');
  for (let offset = 0; offset < LOG_LENGTH; offset += PAGE_LENGTH) {
    writeSync(fd, Buffer.alloc(PAGE_LENGTH));
  }
  fdatasyncSync(fd);
  const record = (message: Buffer, number: number): void => {
    if (message[0] === COMMAND) {
      writeSync(fd, message, 0, MESSAGE_LENGTH, (number * MESSAGE_LENGTH) % LOG_LENGTH);
      fdatasyncSync(fd);
    }
  };
  let answered = 0;
  socket.on('message', (message, from) => {
    const number = message.readUInt32LE(NUMBER_OFFSET);
    if (id !== LEADER) {
      record(message, number);
      send(message, LEADER);
    } else if (from.port === ports[CLIENT]) {
      for (const follower of FOLLOWERS) {
        send(message, follower);
      }
      record(message, number);
    } else if (number > answered) {
      answered = number;
      send(message, CLIENT);
    }
  });
  return answerRequests();
}
