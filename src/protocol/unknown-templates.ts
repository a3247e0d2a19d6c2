import { AeronEvent, type ErrorHandler } from '../agrona/internal.ts';

/** Any peer can send any template id, so only this many are reported for a channel. */
const MAX_REPORTED: number = 16;

/** Warns once of each kind of message that the reader of a channel ignores, because its sender may wait for a response. */
export class UnknownTemplates {
  readonly #code: 'ARCHIVE_EVENT' | 'CLUSTER_EVENT';
  readonly #channel: string;
  readonly #report: ErrorHandler;
  readonly #reported: Set<number> = new Set();

  /** @param channel the name of the option that configures it */
  constructor(code: 'ARCHIVE_EVENT' | 'CLUSTER_EVENT', channel: string, report: ErrorHandler) {
    this.#code = code;
    this.#channel = channel;
    this.#report = report;
  }

  onMessage(templateId: number, source: string | undefined): void {
    if (this.#reported.has(templateId) || this.#reported.size >= MAX_REPORTED) {
      return;
    }
    this.#reported.add(templateId);
    const message =
      `ignoring messages with the unknown templateId=${templateId} on the ${this.#channel}, first from ${source}: ` +
      'check the stream id of the sender, and whether it needs a later version of aeron-ts';
    this.#report(new AeronEvent(this.#code, message));
  }
}
