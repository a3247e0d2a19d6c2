import type { BlockHandler } from '../../client/internal.ts';
import { DataHeaderFlyweight, FrameDescriptor } from '../../protocol/internal.ts';
import { timeOfEntry } from '../../replay/mod.ts';
import { copyBlock, forEachFrame } from './frames.ts';
import type { Range } from './layout.ts';

const { HEADER_LENGTH } = DataHeaderFlyweight;

/** The end of a log, and where its last entry begins, if that is known. */
export interface LogEnd {
  readonly to: number;
  readonly timeMs: number;
  readonly lastEntryPosition?: number | undefined;
}

export interface LogChunk extends Range, LogEnd {
  readonly bytes: Uint8Array;
}

/** Collects the frames of a log, and hands them out as whole entries: a commit position can lie between two fragments. */
export class LogBuffer {
  /** The end of the first entry. */
  first: LogEnd | undefined;
  #blocks: Uint8Array[] = [];
  #from: number;
  #position: number;
  readonly #end: { to: number; timeMs: number; lastEntryPosition: number | undefined };
  #entryPosition = 0;
  #entryTimeMs: number;

  constructor({ to, timeMs, lastEntryPosition }: LogEnd) {
    this.#from = to;
    this.#position = to;
    this.#entryTimeMs = timeMs;
    this.#end = { to, timeMs, lastEntryPosition };
  }

  /** The length of the whole entries. */
  get length(): number {
    return this.#end.to - this.#from;
  }

  /** The end of the whole entries. */
  get position(): number {
    return this.#end.to;
  }

  readonly onBlock: BlockHandler = (buffer, offset, length) => {
    if (this.#position + length <= this.#from) {
      this.#position += length;
      return;
    }
    forEachFrame(buffer, offset, length, (at, frameLength) => {
      const flags = buffer.u8[at + FrameDescriptor.FLAGS_OFFSET]!;
      const position = this.#position + at - offset;
      if (flags & FrameDescriptor.BEGIN_FRAG_FLAG) {
        this.#entryPosition = position;
        this.#entryTimeMs = timeOfEntry(buffer, at + HEADER_LENGTH, frameLength - HEADER_LENGTH) ?? this.#end.timeMs;
      }
      if (flags & FrameDescriptor.END_FRAG_FLAG && position >= this.#from) {
        this.#end.to = position + FrameDescriptor.alignFrameLength(frameLength);
        this.#end.timeMs = this.#entryTimeMs;
        this.#end.lastEntryPosition = this.#entryPosition;
        this.first ??= { ...this.#end };
      }
    });
    this.#blocks.push(copyBlock(buffer, offset, length).subarray(Math.max(0, this.#from - this.#position)));
    this.#position += length;
  };

  /** Drops the log before the end of an entry, including what has not arrived yet. */
  skipTo({ to, timeMs, lastEntryPosition }: LogEnd): void {
    this.#blocks = [Buffer.concat(this.#blocks).subarray(to - this.#from)];
    this.#from = to;
    if (to > this.#end.to) {
      Object.assign(this.#end, { to, timeMs, lastEntryPosition });
    }
  }

  take(): LogChunk {
    const all = Buffer.concat(this.#blocks);
    const chunk = { ...this.#end, from: this.#from, bytes: all.subarray(0, this.length) };
    this.#blocks = [Buffer.from(all.subarray(this.length))];
    this.#from = chunk.to;
    return chunk;
  }
}
