import { type AtomicBuffer, MIB, messageOf, printable } from '../../agrona/internal.ts';
import {
  CloseReason,
  MessageHeaderDecoder,
  SessionCloseEventDecoder,
  SessionMessageHeaderDecoder,
  SessionOpenEventDecoder,
  TimerEventDecoder,
} from '../../cluster/codecs/mod.ts';
import { nativePlatform } from '../../platform/native/internal.ts';
import { readEntries } from '../../replay/mod.ts';
import { type Schema, sbeBuffer } from '../../sbe/mod.ts';
import { MemberLog } from './member-log.ts';
import type { LoggedMessage, Moment, Range, Shown, Source } from './results.ts';
import { decodeSbe } from './sbe-message.ts';
import { showValue } from './show-value.ts';
import { Values } from './values.ts';

const MAX_TEXT_LENGTH = 2000;
const HEADER_LENGTH = MessageHeaderDecoder.ENCODED_LENGTH;
const UTF_8 = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });

export interface MessageOptions extends Range {
  /** The SBE schema of the messages. Without it, they are shown as text or as bytes. */
  readonly schema?: Schema | undefined;
  /** Only the entries of this session. */
  readonly sessionId?: number | undefined;
  /** Receives sentences about the part of the log that is missing or doubtful. */
  readonly onWarning?: ((warning: string) => void) | undefined;
}

/**
 * Yields what any clustered service got from its log, newest first: messages, timers, and sessions that were opened or
 * closed. It runs no code of the service, and reads in the calling thread, only as far as it is asked to.
 * @throws AeronError CONFIGURATION if the directory has no log; LOG_PURGED, INVALID_POSITION, DAMAGED_LOG
 */
export function* messagesOf(source: Source, options: MessageOptions = {}): Generator<LoggedMessage> {
  using log = new MemberLog(nativePlatform(), source.directory);
  const { from, to, warnings } = log.resolve(options);
  const values = new Values([], source.withData);
  const { termBufferLength } = log.files.catalog.recordingSummary(log.files.logRecordingId);
  // Entries can be read only forwards, but each term buffer begins with one.
  const stepLength = Math.max(termBufferLength, MIB);
  for (let end = to.position; end > from.position;) {
    const start = Math.max(from.position, Math.floor((end - 1) / stepLength) * stepLength);
    for (const [moment, bytes] of entriesBetween(log, start, end).reverse()) {
      const entry = decodeEntry(bytes);
      if (entry !== undefined && (options.sessionId === undefined || options.sessionId === entry.sessionId)) {
        const { content, ...head } = entry;
        const show = (value: unknown) => showValue(values, value, MAX_TEXT_LENGTH);
        yield {
          ...moment,
          ...head,
          ...(content instanceof Uint8Array ? describe(content, options.schema, show) : { content: show(content) }),
        };
      }
    }
    end = start;
  }
  warnings.forEach((warning) => void options.onWarning?.(warning));
}

/** Formats a message as `Name { field: value }`; undefined if it does not fit the schema. */
export function sbeText(schema: Schema, bytes: Uint8Array): string | undefined {
  const { name, content } = describe(bytes, schema, (value) => showValue(new Values([]), value, MAX_TEXT_LENGTH));
  return name && `${name} ${content.text}`;
}

function entriesBetween(log: MemberLog, start: number, end: number): Array<readonly [Moment, Uint8Array]> {
  const entries: Array<readonly [Moment, Uint8Array]> = [];
  try {
    readEntries(log.files, start, (moment: Moment, buffer: AtomicBuffer, offset, length) => {
      if (moment.position <= end) {
        entries.push([moment, buffer.copyBytes(offset, length)]);
      }
      return moment.position < end;
    });
  } catch (error) {
    throw log.unreadable(start, error);
  }
  return entries;
}

/** Returns undefined for the entries that only concern the cluster. The content of a message is its bytes. */
function decodeEntry(
  bytes: Uint8Array,
): (Pick<LoggedMessage, 'kind' | 'sessionId'> & { content: unknown }) | undefined {
  const buffer = sbeBuffer(bytes);
  const header = new MessageHeaderDecoder().wrap(buffer, 0);
  const place = [buffer, HEADER_LENGTH, header.blockLength(), header.version()] as const;
  switch (header.templateId()) {
    case SessionMessageHeaderDecoder.TEMPLATE_ID: {
      const sessionId = Number(buffer.view.getBigInt64(HEADER_LENGTH + 8, true));
      // The messages that services send to the log have ids that are no sessions.
      const content = bytes.subarray(HEADER_LENGTH + SessionMessageHeaderDecoder.BLOCK_LENGTH);
      return { kind: 'message', ...(sessionId >= 0 && { sessionId }), content };
    }
    case TimerEventDecoder.TEMPLATE_ID:
      return { kind: 'timer', content: { correlationId: new TimerEventDecoder().wrap(...place).correlationId() } };
    case SessionOpenEventDecoder.TEMPLATE_ID: {
      const event = new SessionOpenEventDecoder().wrap(...place);
      const responseChannel = event.responseChannel();
      const principal = new Uint8Array(event.encodedPrincipalLength());
      event.getEncodedPrincipal(principal);
      const content = { responseChannel, ...(principal.length > 0 && { principal: textOrBytes(principal) }) };
      return { kind: 'open', sessionId: event.clusterSessionId(), content };
    }
    case SessionCloseEventDecoder.TEMPLATE_ID: {
      const event = new SessionCloseEventDecoder().wrap(...place);
      const reason = Object.entries(CloseReason).find(([, code]) => code === event.closeReason())?.[0];
      return { kind: 'close', sessionId: event.clusterSessionId(), content: { reason } };
    }
    default:
      return undefined;
  }
}

function describe(
  bytes: Uint8Array,
  schema: Schema | undefined,
  show: (value: unknown) => Shown,
): Pick<LoggedMessage, 'name' | 'content' | 'problem'> {
  if (schema === undefined) {
    return { content: show(textOrBytes(bytes)) };
  }
  try {
    const { name, fields } = decodeSbe(schema, bytes);
    return { name: printable(name), content: show(fields) };
  } catch (error) {
    return { content: show(textOrBytes(bytes)), problem: printable(messageOf(error)) };
  }
}

function textOrBytes(bytes: Uint8Array): string | Uint8Array {
  try {
    const text = UTF_8.decode(bytes);
    return /[^\P{Cc}\t\n\r]/u.test(text) ? bytes : text;
  } catch {
    return bytes;
  }
}
