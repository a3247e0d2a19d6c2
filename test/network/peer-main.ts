/**
 * A program on a machine of its own, with its own media driver. It prints what happens until it is killed.
 *
 *     peer-main <role> <aeron directory> <channel> [<own host> [<archive directory>]]
 *
 * A publisher and a subscriber may have several channels, separated by blanks. The subscriber numbers them from 0.
 */
import { AeronArchive } from 'aeron-ts';
import { Aeron, messages, send } from 'aeron-ts/client';
import { ArchivingMediaDriver, MediaDriver } from 'aeron-ts/launch';
import { SMALL_DRIVER } from '../robustness/place.ts';

const [role, aeronDirectoryName, remote, host, archiveDir] = process.argv.slice(2) as [string, string, ...string[]];
const STREAM_ID = 7;
const PAUSE_MS = 100;
/** Takes several datagrams. */
const MESSAGE_LENGTH = 8_000;
const driverOptions = { ...SMALL_DRIVER, aeronDirectoryName, dirDeleteOnStart: true };
const pause = () => new Promise((resolve) => setTimeout(resolve, PAUSE_MS));
const connect = async () => {
  await MediaDriver.launch(driverOptions);
  return Aeron.connect({ aeronDirectoryName });
};

const roles: Readonly<Record<string, () => Promise<void>>> = {
  publisher: async () => {
    const aeron = await connect();
    const publish = async (channel: string) => {
      const publication = await aeron.addPublication(channel, STREAM_ID);
      for (let n = 0; ; n++) {
        await send(publication, `m${n}`.padEnd(MESSAGE_LENGTH));
        await pause();
      }
    };
    await Promise.all(remote!.split(' ').map(publish));
  },

  /** Sends to several endpoints, and more than fits into the buffer of a socket within a second. */
  broadcaster: async () => {
    const publication = await (await connect()).addPublication('aeron:udp?control-mode=manual', STREAM_ID);
    for (const endpoint of remote!.split(' ')) {
      await publication.addDestination(`aeron:udp?endpoint=${endpoint}`);
    }
    for (let n = 0; ; n++) {
      await send(publication, `m${n}`.padEnd(MESSAGE_LENGTH));
      await new Promise((resolve) => setTimeout(resolve, 5));
    }
  },

  subscriber: async () => {
    const aeron = await connect();
    const follow = async (channel: string, index: number) => {
      for await (const { data } of messages(await aeron.addSubscription(channel, STREAM_ID))) {
        console.log(`GOT ${new TextDecoder().decode(data).trimEnd()} from ${index}`);
      }
    };
    await Promise.all(remote!.split(' ').map(follow));
  },

  archive: async () => {
    await ArchivingMediaDriver.launch(driverOptions, {
      archiveDir: archiveDir!,
      controlChannel: remote!,
      replicationChannel: `aeron:udp?endpoint=${host}:0`,
      recordingEventsEnabled: false,
      segmentFileLength: '64k',
      lowStorageSpaceThreshold: 0,
    });
    console.log('STARTED');
  },

  /** Asks again and again, and connects again when the archive is gone. */
  'archive-client': async () => {
    const aeron = await connect();
    for (let connections = 1; ; connections++) {
      try {
        await using archive = await AeronArchive.connect({
          aeron,
          controlRequestChannel: remote!,
          controlResponseChannel: `aeron:udp?endpoint=${host}:0`,
        });
        for (;;) {
          await archive.listRecordings(0, 10, () => {});
          console.log(`ANSWERED in connection ${connections}`);
          await pause();
        }
      } catch (error) {
        console.log(`FAILED ${error}`);
      }
    }
  },
};

await roles[role]!();
