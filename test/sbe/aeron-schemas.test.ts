import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { describe, it } from 'node:test';
import * as archive from '../../src/archive/codecs/mod.ts';
import * as archiveMark from '../../src/archive/mark-codecs/mod.ts';
import * as cluster from '../../src/cluster/codecs/mod.ts';
import * as clusterMark from '../../src/cluster/mark-codecs/mod.ts';
import * as nodeState from '../../src/cluster/node-state-codecs/mod.ts';
import { type Message, parseSchema, type SbeBuffer, sbeBuffer } from '../../src/sbe/mod.ts';
import { FlyweightsBySchema, type Module, typedValues, type Values } from './by-schema.ts';

const ROOT = new URL('../../../', import.meta.url);

const SCHEMAS = [
  ['archive', 'aeron-archive-codecs', archive],
  ['archive-mark', 'aeron-archive-mark-codecs', archiveMark],
  ['cluster', 'aeron-cluster-codecs', cluster],
  ['cluster-mark', 'aeron-cluster-mark-codecs', clusterMark],
  ['node-state', 'aeron-cluster-node-state-codecs', nodeState],
] as const;

/** The schema versions of each Aeron version. */
const WRITTEN_BY = {
  '1.51.0': {
    versions: { archive: 13, 'archive-mark': 2, cluster: 16, 'cluster-mark': 2, 'node-state': 10 },
  },
  '1.44.1': {
    versions: { archive: 9, 'archive-mark': 1, cluster: 12, 'cluster-mark': 1, 'node-state': 10 },
  },
} as const;

interface Fixture {
  schema: number;
  version: number;
  records: Array<{ message: string; id: number; offset: number; length: number; values: Values }>;
}

/** Messages that upstream does not have and ignores. */
const OURS: readonly string[] = [
  'MemberSums',
  ...['SnapshotChecksums', 'MemberClock', 'LogPurged', 'TakeOver', 'PauseIngress', 'IngressPaused'],
  ...['ChangeRequest', 'ChangeResponse', 'MemberList', 'Hello', 'MembersEvent', 'StampCarrier'],
  ...['AcceptReads', 'ReadHeader', 'LeaderCheck', 'ReadsConfirmed'],
  ...['MemberHealth', 'ServiceHealth', 'UnavailableEvent', 'ExtensionFailures', 'StopNotice'],
  ...['MemberBacklog', 'LimitIngress'],
];

const present = (of: { sinceVersion: number }, version: number) => of.sinceVersion <= version;

/** A message as a newer version may write it, with a longer block. */
function fromTheFuture(bytes: Uint8Array, headerLength: number, blockLength: number): Uint8Array {
  const end = headerLength + blockLength;
  const longer = new Uint8Array([...bytes.subarray(0, end), 0xaa, 0xbb, 0xcc, ...bytes.subarray(end)]);
  const view = new DataView(longer.buffer);
  view.setUint16(0, blockLength + 3, true);
  view.setUint16(6, view.getUint16(6, true) + 1000, true);
  return longer;
}

for (const [aeron, { versions }] of Object.entries(WRITTEN_BY)) {
  describe(`the flyweights of schemas/ and messages written by Aeron ${aeron}`, () => {
    const missing: string[] = [];
    for (const [name, schemaFile, module] of SCHEMAS as ReadonlyArray<
      readonly [keyof typeof versions, string, Module]
    >) {
      const schema = parseSchema(readFileSync(new URL(`schemas/${schemaFile}.xml`, ROOT), 'utf8'));
      const flyweights = new FlyweightsBySchema(schema, module);
      const readMessage = (message: Message, buffer: SbeBuffer) => {
        const header = flyweights.header('Decoder');
        const decoder = flyweights.decoder(message);
        assert.ok(decoder.wrapAndApplyHeader(buffer, 0, header), message.name);
        return { decoder, version: header.version() };
      };
      const fixtures = new URL(`test/fixtures/sbe/${aeron}/${name}`, ROOT);
      const fixture: Fixture = JSON.parse(readFileSync(`${fixtures.pathname}.json`, 'utf8'));
      const bytes = new Uint8Array(readFileSync(`${fixtures.pathname}.bin`));
      const headerLength = schema.header.length;

      const known = fixture.records.flatMap((record) => {
        const message = schema.messages.find(({ id }) => id === record.id);
        if (message === undefined) {
          missing.push(record.message);
          return [];
        }
        const written = bytes.slice(record.offset, record.offset + record.length);
        return [{ message, written, values: typedValues(message, record.values, fixture.version) }];
      });

      it(`${name}: have the version of the schema that the message declares`, () => {
        assert.equal(fixture.schema, schema.id);
        assert.equal(fixture.version, versions[name]);
        const older = schema.messages
          .filter((message) => present(message, fixture.version))
          .map((message) => message.name);
        assert.deepEqual(
          new Set(older.filter((message) => !OURS.includes(message))),
          new Set(known.map(({ message }) => message.name)),
        );
      });

      it(`${name}: read the whole message`, () => {
        for (const { message, written, values } of known) {
          const { decoder, version } = readMessage(message, sbeBuffer(written));
          assert.equal(version, fixture.version);
          assert.deepEqual(flyweights.read(message, decoder, version), values, message.name);
          assert.equal(headerLength + decoder.encodedLength(), written.length, message.name);
        }
      });

      it(`${name}: read fields that the writer did not know as absent`, () => {
        for (const { message, written } of known) {
          const { decoder } = readMessage(message, sbeBuffer(written));
          const all = flyweights.read(message, decoder, fixture.version, true);
          for (const { name: field, type } of message.fields.filter((one) => !present(one, fixture.version))) {
            assert.ok(type.kind === 'primitive' || type.kind === 'enum');
            const absent = type.kind === 'enum' ? 'NULL_VAL' : Number(type.nullValue);
            const value = all[field]!;
            assert.equal(typeof value === 'bigint' ? Number(value) : value, absent, `${message.name}.${field}`);
          }
          for (const data of message.data.filter((one) => !present(one, fixture.version))) {
            assert.equal(all[data.name], '', `${message.name}.${data.name}`);
          }
          assert.equal(headerLength + decoder.encodedLength(), written.length, message.name);
        }
      });

      it(`${name}: read a message with a longer block from a newer writer`, () => {
        for (const { message, written, values } of known) {
          const blockLength = new DataView(written.buffer).getUint16(0, true);
          const longer = fromTheFuture(written, headerLength, blockLength);
          const { decoder } = readMessage(message, sbeBuffer(longer));
          if (blockLength === message.blockLength) {
            assert.deepEqual(flyweights.read(message, decoder, fixture.version), values, message.name);
          }
        }
      });

      it(`${name}: write the same bytes`, () => {
        for (const { message, written, values } of known) {
          const ours = flyweights.encode(message, values, fixture.version, 1024);
          const view = new DataView(ours.buffer);
          assert.equal(view.getUint16(0, true), message.blockLength, message.name);
          assert.equal(view.getUint16(6, true), schema.version, message.name);
          // Fields that are newer than the writer are at the end of the block and are not compared.
          const theirBlock = new DataView(written.buffer).getUint16(0, true);
          const same = new Uint8Array([
            ...written.subarray(0, 2),
            ...ours.subarray(2, 6),
            ...written.subarray(6, 8),
            ...ours.subarray(8, headerLength + theirBlock),
            ...ours.subarray(headerLength + message.blockLength),
          ]);
          assert.deepEqual(same, written, message.name);
        }
      });
    }

    it('include every message that was written', () => {
      assert.deepEqual(missing, []);
    });
  });
}

describe('the flyweights of schemas/', () => {
  const buffer = () => sbeBuffer(new Uint8Array(256));

  it('support any 64-bit value where a peer may choose it', () => {
    const bytes = buffer();
    const largest = 2n ** 63n - 1n;
    new archive.ReplayRequestEncoder().wrap(bytes, 0).length(largest).replayToken(-largest);
    const replay = new archive.ReplayRequestDecoder().wrap(bytes, 0, archive.ReplayRequestDecoder.BLOCK_LENGTH, 14);
    assert.equal(replay.length(), largest);
    assert.equal(replay.replayToken(), -largest);
    // The service session id of a message from a service is near the smallest int64.
    new cluster.SessionMessageHeaderEncoder().wrap(bytes, 0).clusterSessionId(-largest).timestamp(largest);
    const message = new cluster.SessionMessageHeaderDecoder().wrap(bytes, 0, 24, 17);
    assert.equal(message.clusterSessionId(), -largest);
    assert.equal(message.timestamp(), largest);
  });

  it('reject a position that is not a safe integer', () => {
    const bytes = buffer();
    bytes.view.setBigInt64(8, 2n ** 60n, true);
    const decoder = new cluster.CommitPositionDecoder().wrap(bytes, 0, 20, 17);
    assert.throws(() => decoder.logPosition(), { code: 'SBE_RANGE' });
  });

  it('keep a null value that was in the message', () => {
    const bytes = buffer();
    const { COMMIT_POSITION_NULL } = cluster.NewLeadershipTermDecoder;
    new cluster.NewLeadershipTermEncoder().wrap(bytes, 0).commitPosition(COMMIT_POSITION_NULL);
    const { BLOCK_LENGTH } = cluster.NewLeadershipTermDecoder;
    const decoder = new cluster.NewLeadershipTermDecoder().wrap(bytes, 0, BLOCK_LENGTH, 17);
    assert.equal(decoder.commitPosition(), COMMIT_POSITION_NULL);
    assert.equal(bytes.view.getBigInt64(BLOCK_LENGTH - 8, true), -(2n ** 63n));
  });
});
