import { MILLISECOND_NS, SECOND_NS } from '../../agrona/internal.ts';
import { addSkippedCalls, type MemberDirectory } from '../../cluster/files/mod.ts';
import { borrowSocket } from '../../launch/internal.ts';
import type { Platform, ReceiveBatch, SocketAddress, UdpSocket } from '../../platform/mod.ts';
import { loadKeyring, sealSocket } from '../../protocol/internal.ts';
import { decodeSkipMessage, encodeSkipMessage, type SkipMessage } from '../encoding/mod.ts';
import type { InterruptedCall } from '../host/mod.ts';

/** One exit during a call is usually a coincidence, so the member listens only long enough for a tool that is already waiting. */
const SHORT_NS = 400 * MILLISECOND_NS;
/** The wait after repeated crashes or when a tool asks about the call, and after each request to hold. */
const LONG_NS = 10 * SECOND_NS;
const POLL_MS = 20;
const SLOTS = 64;
/** The other members send to this port too. A truncated datagram of theirs would be reported as forged. */
const MAX_LENGTH = 2048;
/** Bounds the time for which a flood can occupy the thread that watches a blocked member. */
const MAX_RECEIVED = 10_000;

export interface StoppedMember {
  readonly directory: MemberDirectory;
  readonly consensusAddress: SocketAddress;
  /** With them, only members and operators are heard. */
  readonly credentials?: string | undefined;
  readonly memberId: number;
  readonly memberCount: number;
  /** The addresses of all members, for the advice. */
  readonly members: readonly string[];
}

/** Says which call was running when a member exited, and lists the ways out. */
export function describeInterruption({ title, place, attempts }: InterruptedCall, members: readonly string[]): string {
  return (
    `this member exited ${attempts === 1 ? '' : `${attempts} times `}while it ran ${title}, call ${place}. ` +
    (attempts === 1 ? 'Ignore this if the process was killed from outside. ' : '') +
    'The call is in the log, so every member runs it at each start. If it exhausts the memory or never returns, fix the handler, ' +
    `give the members more memory, or skip the call in the whole cluster: aeron skip ${members.join()} ${place}`
  );
}

export function isCallSkipped(directory: MemberDirectory, place: string): boolean {
  return directory.read('skipped-calls')?.split(/\s+/).includes(place) === true;
}

/**
 * Gives `aeron skip` the chance to skip a call before the member runs it again. No other call can be skipped this way.
 * Returns whether the tool has asked about this call.
 */
export async function listenForSkip(
  call: InterruptedCall,
  member: StoppedMember,
  platform: Platform,
  signal?: AbortSignal,
  hasExited: boolean = true,
): Promise<boolean> {
  const { clock, environment, network, scheduler } = platform;
  const { directory, memberId, memberCount } = member;
  const { place } = call;
  let isSkipped = false;
  let wasAsked = false;
  const keyring = member.credentials === undefined ? undefined : loadKeyring(member.credentials, platform);
  const plain = network.openUdp({ bind: member.consensusAddress });
  try {
    const socket =
      keyring === undefined ? plain : sealSocket(plain, keyring, platform, (text) => environment.warn(text));
    if (hasExited) {
      environment.warn(describeInterruption(call, member.members));
    }
    const batch = network.createReceiveBatch(SLOTS, MAX_LENGTH);
    const startNs = clock.nanoTime();
    for (
      let endNs = startNs + (call.attempts > 1 || !hasExited ? LONG_NS : SHORT_NS);
      clock.nanoTime() < endNs && !signal?.aborted;
    ) {
      await new Promise<void>((resolve) => scheduler.after(POLL_MS, resolve, { keepAlive: true }));
      for (let slot = 0, count = socket.receive(batch); slot < count; slot++) {
        const request = requestIn(batch, slot);
        if (request === undefined) {
          continue;
        }
        wasAsked ||= request.place === place;
        const isObeyed = request.kind !== 'ask' && request.place === place;
        if (isObeyed && !isSkipped) {
          isSkipped = request.kind === 'skip';
          if (isSkipped) {
            addSkippedCalls(directory, place);
            environment.warn(`call ${place}, ${call.title}, is skipped at the request of ${batch.source(slot)}`);
          }
          // After a skip the member lingers, in case its answer is lost.
          endNs = clock.nanoTime() + (isSkipped ? SHORT_NS : LONG_NS);
        } else if (request.place === place && !isSkipped) {
          endNs = Math.max(endNs, startNs + LONG_NS);
        }
        sendAnswer(socket, batch, slot, {
          kind: isSkipped ? 'skipped' : isObeyed ? 'held' : 'crashed',
          place,
          memberId,
          memberCount,
        });
      }
    }
    return wasAsked;
  } finally {
    plain.close();
  }
}

/**
 * Listens on the consensus port in place of the driver, whose thread a call blocks. It only finds requests: `listenForSkip` answers
 * them after the interruption. A tool that lists too few members is told so at once, because it will refuse to skip.
 * With credentials, only members and operators are heard.
 * @returns a function that reads what has arrived, and returns who has asked to skip a call
 * @throws AeronError INVALID_CREDENTIALS
 */
export function listenWhileBlocked(
  aeronDirectoryName: string,
  port: number,
  { credentials, memberId, memberCount }: Pick<StoppedMember, 'credentials' | 'memberId' | 'memberCount'>,
  platform: Platform,
): (place: string) => SocketAddress | undefined {
  const keyring = credentials === undefined ? undefined : loadKeyring(credentials, platform);
  const batch = platform.network.createReceiveBatch(SLOTS, MAX_LENGTH);
  let socket: Pick<UdpSocket, 'receive' | 'send'> | undefined;
  return (place) => {
    let requester: SocketAddress | undefined;
    borrowSocket(aeronDirectoryName, port, (plain) => {
      socket ??= keyring === undefined ? plain : sealSocket(plain, keyring, platform);
      for (let total = 0, count = 1; count > 0 && total < MAX_RECEIVED; total += count) {
        count = socket.receive(batch);
        for (let slot = 0; slot < count; slot++) {
          const request = requestIn(batch, slot);
          if (request?.place !== place) {
            continue;
          }
          if (request.memberCount === 0 || request.memberCount >= memberCount) {
            requester = batch.source(slot);
          } else {
            sendAnswer(socket, batch, slot, { kind: 'blocked', place, memberId, memberCount });
          }
        }
      }
    });
    return requester;
  };
}

/** Overwrites the request in a slot with its answer, and sends that. */
function sendAnswer(socket: Pick<UdpSocket, 'send'>, batch: ReceiveBatch, slot: number, answer: SkipMessage): void {
  const { memory, slotLength } = batch;
  const encoded = encodeSkipMessage(answer);
  new Uint8Array(memory.arrayBuffer, memory.byteOffset).set(encoded, slot * slotLength);
  socket.send(memory, slot * slotLength, encoded.length, batch.source(slot));
}

function requestIn({ memory, slotLength, lengths }: ReceiveBatch, slot: number): SkipMessage | undefined {
  const length = Math.min(lengths[slot]!, slotLength);
  const start = memory.byteOffset + slot * slotLength;
  const message = length > 0 ? decodeSkipMessage(new Uint8Array(memory.arrayBuffer, start, length)) : undefined;
  return message !== undefined && ['ask', 'hold', 'skip'].includes(message.kind) ? message : undefined;
}
