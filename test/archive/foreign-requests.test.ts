import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { AtomicBuffer, type AuthenticatorSupplier, SemanticVersion } from '../../src/agrona/mod.ts';
import { ArchiveErrorCode, ArchiveProxy } from '../../src/archive/client/mod.ts';
import { ControlResponseCode, ControlResponseDecoder, MessageHeaderDecoder } from '../../src/archive/codecs/mod.ts';
import { CommandClient, Event } from '../driver/command-client.ts';
import { ArchiveWorld, IPC, SECOND_NS } from './archive-world.ts';

const CONTROL_STREAM_ID = 10;
const RESPONSE_STREAM_ID = 21;
const range = (first: number, last: number) => Array.from({ length: last - first + 1 }, (_, i) => first + i);
/** The template ids that the archives of Aeron 1.44.1 and 1.47.4 act on. */
const ACCEPTED_BY_JAVA = [...range(2, 19), ...range(50, 58), ...range(60, 68), 104, 105];

function request(templateId: number, blockLength: number, length: number): AtomicBuffer {
  const buffer = AtomicBuffer.allocate(length);
  [blockLength, templateId, 101, 6].forEach((value, i) => void buffer.putInt16(2 * i, value));
  return buffer;
}

/** Connects as the Go port does, with template 2, and returns the means to continue. */
function connect(world: ArchiveWorld) {
  const responses = world.addSubscription(IPC, RESPONSE_STREAM_ID);
  const requests = world.addPublication(IPC, CONTROL_STREAM_ID);
  const connectRequest = request(2, 16, 28 + IPC.length);
  connectRequest.putInt64(8, 77);
  connectRequest.putInt32(16, RESPONSE_STREAM_ID);
  connectRequest.putInt32(20, SemanticVersion.compose(1, 5, 0));
  connectRequest.putString(24, IPC);
  world.until(() => requests.offer(connectRequest) > 0);
  const responseTo = (correlationId: number) => {
    let found: { code: number; relevantId: number; sessionId: number } | undefined;
    world.until(() => {
      responses.poll((buffer, offset) => {
        const response = new ControlResponseDecoder();
        if (
          response.wrapAndApplyHeader(buffer, offset, new MessageHeaderDecoder()) &&
          Number(response.correlationId()) === correlationId
        ) {
          const [relevantId, sessionId] = [response.relevantId(), response.controlSessionId()].map(Number);
          found = { code: response.code(), relevantId: relevantId!, sessionId: sessionId! };
        }
      }, 1);
      return found !== undefined;
    });
    return found!;
  };
  return { ...responseTo(77), proxy: new ArchiveProxy(requests), responseTo };
}

describe('A client that connects to an archive without credentials, as the Go port does,', () => {
  it('gets a session', () => {
    const world = new ArchiveWorld();
    const { recordingId } = world.record(1);
    const { code, proxy, responseTo, sessionId } = connect(world);
    assert.equal(code, ControlResponseCode.OK);
    world.until(() => proxy.getStartPosition(recordingId, 78, sessionId));
    assert.deepEqual(responseTo(78), { code: ControlResponseCode.OK, relevantId: 0, sessionId });
    world.close();
  });

  it('is rejected by an authenticator that requires them', () => {
    const lengths = new Map<number, number>();
    const authenticatorSupplier: AuthenticatorSupplier = () => ({
      onConnectRequest: (sessionId, credentials) => void lengths.set(sessionId, credentials.length),
      onChallengeResponse: () => {},
      onConnectedSession: (session) =>
        lengths.get(session.sessionId) === 0 ? session.reject() : void session.authenticate(new Uint8Array(0)),
      onChallengedSession: () => {},
    });
    const credentialsSupplier = { encodedCredentials: () => Uint8Array.of(7), onChallenge: () => new Uint8Array(0) };
    const world = new ArchiveWorld({ authenticatorSupplier }, { credentialsSupplier });
    const { recordingId } = world.record(1);
    const { code, proxy, relevantId, sessionId } = connect(world);
    assert.deepEqual([code, relevantId], [ControlResponseCode.ERROR, ArchiveErrorCode.AUTHENTICATION_REJECTED]);
    assert.deepEqual([...lengths.values()], [1, 0]);
    proxy.purgeRecording(recordingId, 78, sessionId);
    world.world.run(SECOND_NS / 100);
    assert.equal(world.client.listRecordings(0, 1, () => {}).block(), 1);
    world.close();
  });
});

describe('The Go port exits at driver events that it does not know, so there are none', () => {
  function eventsDuring(world: ArchiveWorld, action: () => void): number[] {
    const bystander = new CommandClient(world.world, world.platform, world.driver.aeronDirectoryName);
    action();
    bystander.poll();
    assert(bystander.events.some(({ type }) => type === Event.ON_EXCLUSIVE_PUBLICATION_READY));
    bystander.close();
    world.close();
    return bystander.events.map(({ type }) => type).filter((type) => type > Event.ON_CLIENT_TIMEOUT);
  }

  it('when another client of its driver connects to an archive', () => {
    const world = new ArchiveWorld();
    assert.deepEqual(
      eventsDuring(world, () => world.connect()),
      [],
    );
  });

  it('when the archive ends its session', () => {
    const world = new ArchiveWorld({
      connectTimeoutNs: SECOND_NS / 5,
      sessionLivenessCheckIntervalNs: SECOND_NS / 1000,
    });
    world.client.close();
    const abandon = () => {
      const { proxy, sessionId } = connect(world);
      world.until(() => proxy.getStartPosition(0, 78, sessionId));
      world.until(() => world.archive.errors().join().includes('failed to send response'));
      world.world.run(SECOND_NS / 100);
    };
    assert.deepEqual(eventsDuring(world, abandon), []);
  });
});

describe('An archive', () => {
  it("knows all requests that Java's does, and warns once of each of the first 16 others", () => {
    const errors: unknown[] = [];
    const world = new ArchiveWorld({ errorHandler: (error) => errors.push(error) });
    const requests = world.addPublication(IPC, CONTROL_STREAM_ID);
    for (const templateId of [...ACCEPTED_BY_JAVA, 900, 900, ...range(901, 930)]) {
      world.until(() => requests.offer(request(templateId, 80, 128)) > 0);
    }
    world.world.run(SECOND_NS / 100);
    const warned = errors.flatMap((error) => /unknown templateId=(\d+)/.exec(`${error}`)?.[1] ?? []);
    assert.deepEqual(warned.map(Number), range(900, 915));
    world.close();
  });
});
