import assert from 'node:assert/strict';
import { join } from 'node:path';
import type * as Package from 'aeron-ts';
import { eventually } from '../../deployment/https.ts';
import type { Machine } from '../machine.ts';
import { load } from '../templates.ts';
import {
  type Client,
  type ClientOptions,
  type Expected,
  type Origin,
  type Program,
  type RulesRun,
  serverSource,
} from './rules-run.ts';

const RESEND_MS = 2000;
const NULL_INT32 = -(2 ** 31);

/** Requests, replies and snapshots have the same message. */
const SCHEMA = `<sbe:messageSchema xmlns:sbe="http://fixprotocol.io/2016/sbe" package="bank" id="7" version="0">
  <types>
    <composite name="messageHeader">
      ${['blockLength', 'templateId', 'schemaId', 'version'].map((name) => `<type name="${name}" primitiveType="uint16"/>`).join('')}
    </composite>
    <type name="Note" primitiveType="char" length="8" presence="optional"/>
    <type name="Rank" primitiveType="int32" presence="optional"/>
  </types>
  <sbe:message name="Entry" id="1">
    <field name="id" id="1" type="int32"/>
    <field name="total" id="2" type="int32"/>
    <field name="amount" id="3" type="int32" minValue="0" maxValue="1000"/>
    <field name="rank" id="4" type="Rank"/>
    <field name="note" id="5" type="Note"/>
  </sbe:message>
</sbe:messageSchema>`;

interface Entry {
  readonly id: number;
  readonly total: number;
  readonly amount: number;
  readonly rank?: number;
  readonly note?: string;
}

/** The amount of each request, what the service puts into its reply, and the note with which 0.5.0 answers instead. */
const CALLS: readonly { amount: number; reply?: Partial<Entry>; refusal?: string }[] = [
  { amount: 1 },
  { amount: 10, reply: { note: '' }, refusal: 'encode' },
  { amount: 100, reply: { rank: NULL_INT32 }, refusal: 'encode' },
  { amount: 1000, reply: { amount: 2000 }, refusal: 'encode' },
  { amount: 5000, refusal: 'dispatch' },
];

/** A service that works with 0.5.0 cannot have such values in its snapshot. */
const serviceSource = ({
  isStrict,
}: Origin): string => `import { readSnapshot, sendReply, writeSnapshot } from 'aeron-ts';
import { dispatch, encode } from './messages.js';
const CALLS = ${JSON.stringify(CALLS)};
const SAVED = ${JSON.stringify(isStrict ? {} : { amount: 5000, rank: NULL_INT32, note: '' })};
export default function bank() {
  let cluster, lastId = 0, total = 0;
  const entry = (id, fields) => encode('Entry', { id, total, amount: 0, ...fields });
  function deposit({ id, amount }) {
    try {
      const next = id > lastId ? total + amount : total;
      const reply = entry(id, { total: next, ...CALLS.find((call) => call.amount === amount).reply });
      [lastId, total] = [Math.max(id, lastId), next];
      return reply;
    } catch {
      return entry(id, { note: 'encode' });
    }
  }
  return {
    onStart(started, snapshot) {
      cluster = started;
      const handlers = { Entry(saved) { [lastId, total] = [saved.id, saved.total]; }, otherwise() {} };
      readSnapshot(cluster, snapshot, (buffer, offset, length) => dispatch(buffer, offset, length, handlers));
    },
    onSessionMessage(session, _time, buffer, offset, length) {
      const otherwise = () => entry(buffer.view.getInt32(offset + 8, true), { note: 'dispatch' });
      sendReply(cluster, session, dispatch(buffer, offset, length, { Entry: deposit, otherwise }));
    },
    onTakeSnapshot: (publication) => writeSnapshot(cluster, publication, [entry(lastId, SAVED)]),
  };
}`;

export function sbeProgram(origin: Origin): Program {
  return {
    name: 'a ClusteredService',
    files: {
      'schema.xml': SCHEMA,
      'build/bank.js': serviceSource(origin),
      'build/server.js': serverSource(
        `import { serveMember } from 'aeron-ts';`,
        `serveMember({ ...options, service: new URL('./bank.js', import.meta.url) })`,
      ),
    },
    module: 'build/bank.js',
    build: generate,
    connect,
  };
}

/** The members cannot tell the standby their rules yet. */
export async function restartWaitingStandby({ cluster, current }: RulesRun): Promise<void> {
  await cluster.standby.program.line(/the service of this standby waits/);
  await cluster.replaceStandby(current);
  await cluster.standby.program.line(/the service of this standby waits/);
}

/** The backup does not have the rules, so the member refuses it until its advice is followed. */
export function restoreEarlierBackup(run: RulesRun, rules: string): Promise<void> {
  return run.restore('before', async (machine) => {
    await machine.start('node build/server.js 0', /ANSWERS_CHANGED/);
    assert.notEqual(await machine.program.exit(), 0);
    assert(machine.program.output.includes(`--rules ${rules}`));
    await generate(run.project, `--rules ${rules}`);
    machine.install(run.current, run.project);
  });
}

async function generate(project: Machine, flags = ''): Promise<void> {
  await project.run(`aeron sbe schema.xml generated ${flags}`);
  await project.run(
    'esbuild generated/messages.ts --bundle --format=esm --packages=external --outfile=build/messages.js',
  );
}

/** Uses no codec, so that it can send any value and compare whole replies. */
function bytesOf({ id, total, amount, rank = NULL_INT32, note = '' }: Entry): Buffer {
  const bytes = Buffer.alloc(32);
  bytes.set([24, 0, 1, 0, 7, 0, 0, 0]);
  for (const [index, value] of [id, total, amount, rank].entries()) {
    bytes.writeInt32LE(value, 8 + 4 * index);
  }
  bytes.write(note, 24);
  return bytes;
}

/** The service recognizes a repeated request by its id, so all clients count together. */
let lastId = 0;

async function connect(folder: string, options: ClientOptions, expected: Expected): Promise<Client> {
  const { connectCluster } = await load<typeof Package>(join(folder, 'node_modules/aeron-ts/build/dist/index.js'));
  let session: Package.ClusterClient | undefined;
  const attempt = async (request: Entry): Promise<Buffer> => {
    if (session === undefined || session.isClosed) {
      session = await connectCluster(options);
    }
    const signal = AbortSignal.timeout(RESEND_MS);
    await session.send(bytesOf(request), { signal });
    for await (const { data } of session.messages({ signal })) {
      const reply = Buffer.from(data);
      if (reply.readInt32LE(8) === request.id) {
        return reply;
      }
    }
    assert.fail(`request ${request.id} has no reply`);
  };
  return {
    async callAll() {
      for (const { amount, reply, refusal } of CALLS) {
        const id = ++lastId;
        const isRefused = expected.isStrict && refusal !== undefined;
        expected.total += isRefused ? 0 : amount;
        assert.deepEqual(
          await eventually(() => attempt({ id, total: 0, amount })),
          bytesOf({ id, total: expected.total, amount: 0, ...(isRefused ? { note: refusal } : reply) }),
        );
      }
    },
    close: async () => session?.close(),
  };
}
