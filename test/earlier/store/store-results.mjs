// node store-results.mjs <checkout> <directory> <port> <answers.json> [flags of `aeron sbe`]
// Leaves a killed member of `serveMember` with its recorded results, its service and the generated codecs. Both its snapshot and the
// log after it have messages that `dispatch` or `encode` refused, or that the SBE rules of 0.4.0 allow. It continues an existing directory.
import { execFile } from 'node:child_process';
import { mkdirSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { pathToFileURL } from 'node:url';
import { promisify } from 'node:util';

const [checkout, dir, port, answersFile, ...flags] = process.argv.slice(2);
const { connectCluster, serveMember } = await import(pathToFileURL(`${checkout}/build/dist/index.js`).href);
const run = (program, ...words) => promisify(execFile)(program, words, { cwd: dir });
const aeron = (...words) => run(process.execPath, `${checkout}/build/dist/aeron.js`, ...words);
const members = [`localhost:${port}`];

mkdirSync(`${dir}/node_modules`, { recursive: true });
symlinkSync(checkout, `${dir}/node_modules/aeron-ts`);
writeFileSync(
  `${dir}/schema.xml`,
  `<sbe:messageSchema xmlns:sbe="http://fixprotocol.io/2016/sbe" package="bank" id="7" version="0">
  <types>
    <composite name="messageHeader">
      <type name="blockLength" primitiveType="uint16"/>
      <type name="templateId" primitiveType="uint16"/>
      <type name="schemaId" primitiveType="uint16"/>
      <type name="version" primitiveType="uint16"/>
    </composite>
    <type name="Note" primitiveType="char" length="8" presence="optional"/>
  </types>
  <sbe:message name="Deposit" id="1"><field name="amount" id="1" type="int32" maxValue="5000"/></sbe:message>
  <sbe:message name="Balance" id="2"><field name="balance" id="1" type="int32"/><field name="note" id="2" type="Note"/></sbe:message>
</sbe:messageSchema>
`,
);
writeFileSync(
  `${dir}/bank.mjs`,
  `import { readSnapshot, sendReply, writeSnapshot } from 'aeron-ts';
import { dispatch, encode } from './messages.mjs';
export default function bank() {
  let cluster;
  let balance = 0;
  const handlers = {
    Deposit({ amount }) {
      try {
        const reply = encode('Balance', { balance: balance + amount, note: amount === 7 ? '' : 'booked' });
        balance += amount;
        cluster.scheduleTimer(1n, cluster.time + 3_155_760_000_000n);
        return reply;
      } catch {
        return encode('Balance', { balance, note: 'failed' });
      }
    },
    otherwise: () => encode('Balance', { balance, note: 'refused' }),
  };
  return {
    onStart(started, snapshot) {
      cluster = started;
      readSnapshot(cluster, snapshot, (buffer, offset, length) => {
        balance = dispatch(buffer, offset, length, { Balance: (saved) => saved.balance, otherwise() {} });
      });
    },
    onSessionMessage(session, _time, buffer, offset, length) {
      sendReply(cluster, session, dispatch(buffer, offset, length, handlers));
    },
    onTakeSnapshot: (publication) => writeSnapshot(cluster, publication, [encode('Balance', { balance })]),
  };
}
`,
);
await aeron('sbe', 'schema.xml', 'generated', ...flags);
const bundle = ['generated/messages.ts', '--bundle', '--format=esm', '--packages=external', '--outfile=messages.mjs'];
await run(`${checkout}/node_modules/.bin/esbuild`, ...bundle);
const { dispatch, encode } = await import(pathToFileURL(`${dir}/messages.mjs`).href);
await serveMember({
  member: 0,
  members,
  dir,
  service: pathToFileURL(`${dir}/bank.mjs`),
  node: { driver: { aeronDirectoryName: `${dir}-driver-${process.pid}` }, archive: { segmentFileLength: 4 << 20 } },
});
const client = await connectCluster({ members });
const replies = client.messages()[Symbol.asyncIterator]();
const answers = [];

async function deposit() {
  for (const amount of [100, 7, 5001, 5000]) {
    const message = Buffer.from(encode('Deposit', { amount: 0 }));
    message.writeInt32LE(amount, 8); // `encode` would refuse one beyond the limit.
    await client.send(message);
    const { data } = (await replies.next()).value;
    answers.push({ amount, ...dispatch(data, { Balance: (reply) => reply, otherwise() {} }) });
  }
}

await deposit();
await aeron('cluster-tool', 'member-0/cluster', 'snapshot');
await deposit();
for (const folder of ['generated', 'node_modules']) {
  rmSync(`${dir}/${folder}`, { recursive: true });
}
writeFileSync(answersFile, `${JSON.stringify(answers)}\n`);
process.kill(process.pid, 'SIGKILL');
