import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { AeronArchive } from '../../../src/archive/client/mod.ts';
import { ClusterControlToggle } from '../../../src/cluster/consensus/mod.ts';
import { EntryType, RecordingLog } from '../../../src/cluster/files/mod.ts';
import {
  type Cluster,
  type ClusteredService,
  readSnapshot,
  sendReply,
  writeSnapshot,
} from '../../../src/cluster/service/mod.ts';
import { runClusterTool } from '../../../src/cluster/tool/mod.ts';
import { NodeWorld } from '../consensus/node-world.ts';
import { SECOND_NS, text } from '../service-world.ts';

const HEADER_LENGTH = 32;
const RESERVED_OFFSET = 24;
/** The second one has two fragments. */
const NOTES = ['a', 'b'.repeat(1500), 'c'];
/** BEGIN, a session and END. */
const CONTAINER_FRAMES = 3;
const ALL_FRAMES = CONTAINER_FRAMES + 4;

/** Keeps the messages that it gets, and answers '?' with their lengths. */
function notes(): ClusteredService {
  const kept: string[] = [];
  let cluster: Cluster;
  return {
    onStart(given, snapshot) {
      cluster = given;
      readSnapshot(cluster, snapshot, (buffer, offset, length) =>
        kept.push(buffer.getStringWithoutLength(offset, length)),
      );
    },
    onSessionMessage(session, _timestamp, buffer, offset, length) {
      const note = buffer.getStringWithoutLength(offset, length);
      if (note !== '?') {
        kept.push(note);
      }
      sendReply(cluster, session, text(`[${kept.map((each) => each.length)}]`));
    },
    onTakeSnapshot: (publication) => writeSnapshot(cluster, publication, kept.map(text)),
  };
}

/** A member that has taken a snapshot of some notes. */
class TestMember {
  readonly node = new NodeWorld();
  readonly platform = this.node.host.process('operator').platform;
  readonly errors: string[] = [];
  readonly recordingId: number;

  constructor(given: readonly string[]) {
    const { node } = this;
    this.start();
    const client = node.client();
    for (const note of given) {
      client.send(note);
    }
    node.until(() => client.messages.length === given.length);
    node.toggle(ClusterControlToggle.SNAPSHOT);
    node.pass(SECOND_NS / 2);
    node.stopAll();
    const log = new RecordingLog(this.platform, '/cluster', false);
    this.recordingId = log.entries.findLast(
      (each) => each.type === EntryType.SNAPSHOT && each.serviceId === 0,
    )!.recordingId;
    log.close();
  }

  get #path(): string {
    return `/archive/${this.recordingId}-0.rec`;
  }

  /** The positions at which the frames of the snapshot begin, and the one at which it ends. */
  boundaries(): number[] {
    const bytes = Buffer.from(this.platform.files.readWhole(this.#path));
    const positions = [0];
    for (let at = 0; bytes.readInt32LE(at) > 0; positions.push(at)) {
      at += Math.ceil(bytes.readInt32LE(at) / HEADER_LENGTH) * HEADER_LENGTH;
    }
    return positions;
  }

  /** @param afterCheck runs when the consensus module has verified the snapshot, which that of Java does not do */
  start(afterCheck?: () => void): void {
    const { node } = this;
    node.startDriver();
    node.startArchive();
    node.startModule();
    if (afterCheck !== undefined) {
      node.pass(SECOND_NS / 2);
      afterCheck();
    }
    node.startService(notes(), 0, { errorHandler: (error) => this.errors.push(String(error)) });
  }

  /** The catalog and the file agree, so the replay succeeds. */
  truncateRecording(position: number): void {
    const { aeron, process } = this.node.aeron('tool');
    const channels = {
      controlRequestChannel: 'aeron:ipc',
      controlResponseChannel: 'aeron:ipc',
      controlResponseStreamId: 77,
    };
    AeronArchive.connectBlocking({ aeron, platform: process.platform, ...channels })
      .truncateRecording(this.recordingId, position)
      .block();
    process.kill();
  }

  /** Gives the snapshot the bytes that Java would have written. */
  removeMarks(): void {
    const { files } = this.platform;
    const bytes = files.readWhole(this.#path).slice();
    for (const start of this.boundaries().slice(0, -1)) {
      bytes.fill(0, start + RESERVED_OFFSET, start + HEADER_LENGTH);
    }
    files.remove(`${this.#path}.sums`);
    files.writeWhole(this.#path, bytes);
  }

  /** Waits until the service refuses to start, stops the member, and returns the error. */
  refusal(): string {
    this.node.until(() => this.errors.length > 0, 'the service refuses its snapshot');
    this.node.stopAll();
    return this.errors.splice(0).join();
  }

  lengths(): string {
    const client = this.node.client();
    client.send('?');
    this.node.until(() => client.messages.length > 0);
    return client.messages[0]!;
  }
}

describe('A snapshot of a service', () => {
  it('is refused if its recording is truncated at any frame, and the advice restores the state', () => {
    for (let frames = 0; frames < ALL_FRAMES; frames++) {
      const member = new TestMember(NOTES);
      const boundaries = member.boundaries();
      assert.equal(boundaries.length, ALL_FRAMES + 1);
      member.start(() => member.truncateRecording(boundaries[frames]!));
      const error = member.refusal();
      const [, command] = /did not start .*`aeron cluster-tool <cluster-dir> (\S+)`/.exec(error) ?? assert.fail(error);
      assert.equal(runClusterTool(member.platform, ['/cluster', command!], { out() {} }), 0);
      member.start();
      assert.equal(member.lengths(), '[1,1500,1]');
    }
  });

  it('is refused if its replay ends at any frame, even without marks, and a restart loads it', (t) => {
    const member = new TestMember(NOTES);
    member.removeMarks();
    const { startReplay } = AeronArchive.prototype;
    const endEarly = (length: number): typeof startReplay =>
      function (this: AeronArchive, recordingId, channel, streamId) {
        return startReplay.call(this, recordingId, channel, streamId, { position: 0, length });
      };
    for (const position of member.boundaries().slice(1, -1)) {
      member.start(() => t.mock.method(AeronArchive.prototype, 'startReplay', endEarly(position), { times: 1 }));
      assert.match(member.refusal(), new RegExp(`truncated at position ${position}; if a restart does not help`));
    }
    member.start();
    assert.deepEqual([member.lengths(), member.errors], ['[1,1500,1]', []]);
  });

  it('loads if it is empty, and then has no marks', () => {
    const member = new TestMember([]);
    const { files } = member.platform;
    assert.equal(member.boundaries().length, CONTAINER_FRAMES + 1);
    assert(!Buffer.from(files.readWhole(`/archive/${member.recordingId}-0.rec`)).includes('MOREMORE'));
    member.start();
    assert.deepEqual([member.lengths(), member.errors], ['[]', []]);
    // The log, and the snapshots of the service and of the consensus module.
    assert.equal(files.list('/archive').filter((name) => name.endsWith('.rec')).length, 3);
  });
});
