import { AtomicBuffer, ControlledFragmentAction } from 'aeron-ts';
import type { ConsensusModuleControl, ConsensusModuleExtension, ExtensionPublication } from 'aeron-ts/cluster';

const { ABORT, CONTINUE } = ControlledFragmentAction;
const SCHEMA_ID = 7001;
const LENGTH = 24;

/** Encodes a request or an answer: an SBE header, a session id and a number. */
export function encode(clusterSessionId: number, value: bigint): AtomicBuffer {
  const message = AtomicBuffer.allocate(LENGTH);
  message.putInt16(0, LENGTH - 8); // blockLength
  message.putInt16(2, 1000); // templateId
  message.putInt16(4, SCHEMA_ID);
  message.putBigInt64(8, BigInt(clusterSessionId));
  message.putBigInt64(16, value);
  return message;
}

/** Adds up the numbers that clients send, and answers each with the sum. */
export default function sumExtension(): ConsensusModuleExtension {
  let control: ConsensusModuleControl;
  let log: ExtensionPublication | undefined;
  let sum = 0n;
  return {
    onStart(given, snapshot) {
      control = given;
      sum = snapshot?.[0]?.getBigInt64(16) ?? 0n;
    },
    onElectionComplete({ logPublication }) {
      log = logPublication;
    },
    onIngressExtensionMessage(_blockLength, _templateId, schemaId, _version, buffer, offset, length) {
      const isValid = schemaId === SCHEMA_ID && length >= LENGTH;
      if (!isValid || control.senderSession(Number(buffer.getBigInt64(offset + 8))) === undefined) {
        return CONTINUE;
      }
      return log!.offer(buffer, offset, length) > 0 ? CONTINUE : ABORT;
    },
    onLogExtensionMessage(_blockLength, _templateId, _schemaId, _version, buffer, offset) {
      const sessionId = Number(buffer.getBigInt64(offset));
      sum = BigInt.asIntN(64, sum + buffer.getBigInt64(offset + 8));
      control.getClientSession(sessionId)?.responsePublication.offer(encode(sessionId, sum), 0, LENGTH);
    },
    onTakeSnapshot(snapshot) {
      snapshot.offer(encode(0, sum), 0, LENGTH);
    },
  };
}
