import { AtomicBuffer, printable } from '../../agrona/internal.ts';
import { MessageHeaderDecoder, SessionMessageHeaderDecoder } from '../../cluster/codecs/mod.ts';
import { SERVICE_OPTIONS } from '../../cluster/service/mod.ts';
import {
  type Difference,
  endOf,
  foreignSnapshots,
  ReplayComparison,
  type ReplayReport,
} from '../../launch/internal.ts';
import { serviceOf } from '../../operations/internal.ts';
import { type CommandLine, UsageError } from '../arguments.ts';
import { requiredService } from '../flags.ts';
import { announceStoredCode } from '../output/stored-code.ts';
import { readProperties } from '../read-properties.ts';
import { callsIn, stateDifference } from './describe-kit.ts';

const MAX_SHOWN_BYTES = 200;

type Names = readonly [string, string];

/**
 * `aeron verify-determinism --service module.js [-Dname=value ...] <member-dir> ...`: replays the log of a member to the service
 * twice, and those of other members once, and reports the first message after which the service behaved differently.
 */
export async function verifyDeterminism(line: CommandLine<{ service: string }>): Promise<number> {
  const serviceModule = requiredService(line.flags);
  const [first, ...others] = line.words;
  if (first === undefined) {
    throw new UsageError('needs <member-dir>, the directory that has those of the archive and the cluster of a member');
  }
  const known = await readProperties('the service', { ...line, words: [] }, [SERVICE_OPTIONS]);
  line.words.forEach(announceStoredCode);
  const comparison = new ReplayComparison(await serviceOf(serviceModule), known);
  const [report, again] = await Promise.all([comparison.replay(first), comparison.replay(first)]);
  let isSame = describeReplay(first, report);
  const compare = async (names: Names, directories: Names, reports: readonly [ReplayReport, ReplayReport]) => {
    const difference = await comparison.difference(directories, reports);
    if (difference === undefined) {
      console.log(`same: ${names.join(' and ')}`);
    } else {
      isSame = false;
      describe(difference, names);
    }
  };
  await compare(['first replay', 'second replay'], [first, first], [report, again]);
  for (const other of others) {
    const replayed = await comparison.replay(other);
    isSame = describeReplay(other, replayed) && isSame;
    await compare([first, other], [first, other], [report, replayed]);
  }
  return isSame ? 0 : 1;
}

/** Prints the result of a replay. Returns whether the member's snapshots match those that the service writes in the replay. */
function describeReplay(directory: string, report: ReplayReport): boolean {
  const { positions, startPosition, recordedStates } = report;
  console.log(
    `${directory}: ${positions.length} frames of the log, from position ${startPosition} to ${endOf(report)}, and ` +
      `${recordedStates.length} later snapshots`,
  );
  const foreign = foreignSnapshots(report);
  for (const { logPosition } of foreign) {
    console.log(
      `DIFFERENT: the snapshot that this member took at position ${logPosition} is not what the service writes there in ` +
        'a replay. The member had another state, or another version of the service.',
    );
  }
  return foreign.length === 0;
}

function describe({ what, logPosition, replays }: Difference, names: Names): void {
  const [a, b] = replays;
  if (what === 'log') {
    console.log(
      `DIFFERENT: the logs themselves, up to position ${logPosition}. The end of a log that no quorum had may differ; the ` +
        'member replaces it when it starts.',
    );
    return;
  }
  console.log(`DIFFERENT: ${what} after the message that ends at position ${logPosition} of the log`);
  console.log(`  message: ${textOf(a.lastInput)}`);
  const ofKit = stateDifference(a.lastState, b.lastState);
  if (ofKit !== undefined) {
    console.log(`  state, ${names[0]}: ${ofKit}`);
    console.log(`  state, ${names[1]}: ${stateDifference(b.lastState, a.lastState)}`);
  }
  const parts = [
    ['sent', ({ lastOutputs }: ReplayReport) => lastOutputs],
    ['state', ({ lastState }: ReplayReport) => (ofKit === undefined ? lastState : [])],
  ] as const;
  for (const [title, messagesOf] of parts) {
    const [ours, theirs] = [messagesOf(a), messagesOf(b)];
    const index = Array.from({ length: Math.max(ours.length, theirs.length) }).findIndex(
      (_, i) => textOf(ours[i]) !== textOf(theirs[i]),
    );
    if (index >= 0) {
      console.log(`  ${title}, ${names[0]}: ${textOf(ours[index])}`);
      console.log(`  ${title}, ${names[1]}: ${textOf(theirs[index])}`);
    }
  }
}

/** Formats the content of a message: as calls, as text, or in hexadecimal if there are non-printable characters. */
function textOf(message: Uint8Array | undefined): string {
  if (message === undefined) {
    return 'nothing';
  }
  const whole = withoutHeader(message);
  const calls = callsIn(whole);
  if (calls !== undefined) {
    return calls;
  }
  const content = whole.subarray(0, MAX_SHOWN_BYTES);
  const text = new TextDecoder().decode(content);
  return printable(text) === text
    ? `'${text}'`
    : content.reduce((hex, byte) => `${hex} ${byte.toString(16).padStart(2, '0')}`, 'bytes');
}

function withoutHeader(message: Uint8Array): Uint8Array {
  const headerLength = MessageHeaderDecoder.ENCODED_LENGTH + SessionMessageHeaderDecoder.BLOCK_LENGTH;
  if (message.length < headerLength) {
    return message;
  }
  const header = new MessageHeaderDecoder().wrap(AtomicBuffer.copyOf(message), 0);
  const isSessionMessage =
    header.schemaId() === SessionMessageHeaderDecoder.SCHEMA_ID &&
    header.templateId() === SessionMessageHeaderDecoder.TEMPLATE_ID;
  return isSessionMessage ? message.subarray(headerLength) : message;
}
