/** Copies a file over UDP: `node samples/file-transfer.ts <source> <target> [port]`. */
import { createHash } from 'node:crypto';
import { open } from 'node:fs/promises';
import { Aeron, MediaDriver, messages, send } from 'aeron-ts';

const [sourcePath, targetPath, port = '20124'] = process.argv.slice(2);
if (sourcePath === undefined || targetPath === undefined) {
  console.error('usage: file-transfer.ts <source> <target> [port]');
  process.exit(2);
}
const channel = `aeron:udp?endpoint=localhost:${port}|term-length=1m`;
/** A message can have an eighth of the term length. Aeron fragments it into datagrams, and retransmits lost ones. */
const CHUNK_LENGTH = 64 * 1024;
/** The first byte of a message says what follows: a part of the file, or the SHA-256 of all parts. */
const CHUNK = 0;
const END = 1;

await using source = await open(sourcePath);
await using target = await open(targetPath, 'wx');
await using driver = await MediaDriver.launchEmbedded();
await using aeron = await Aeron.connect({ aeronDirectoryName: driver.aeronDirectoryName });

async function sendFile(): Promise<void> {
  const publication = await aeron.addExclusivePublication(channel, 1001);
  const hash = createHash('sha256');
  for await (const chunk of source.createReadStream({ highWaterMark: CHUNK_LENGTH })) {
    hash.update(chunk);
    await send(publication, Buffer.concat([Buffer.of(CHUNK), chunk])); // Waits while the receiver is behind.
  }
  await send(publication, Buffer.concat([Buffer.of(END), hash.digest()]));
}

async function receiveFile(): Promise<void> {
  const hash = createHash('sha256');
  for await (const { data } of messages(await aeron.addSubscription(channel, 1001))) {
    const body = data.subarray(1);
    if (data[0] === CHUNK) {
      hash.update(body);
      await target.appendFile(body);
    } else if (hash.digest().equals(body)) {
      console.log(`received ${(await target.stat()).size} bytes, and the SHA-256 matches`);
      return;
    } else {
      throw new Error(`${targetPath} differs from ${sourcePath}; delete it and try again`);
    }
  }
}

await Promise.all([sendFile(), receiveFile()]);
