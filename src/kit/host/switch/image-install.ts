import type { AeronError } from '../../../agrona/internal.ts';
import { ClusterRole } from '../../../cluster/service/mod.ts';
import { unguarded } from '../../../platform/guard/mod.ts';
import type { AnyService } from '../../definition/mod.ts';
import type { LeaderMessages } from '../leader/leader-messages.ts';
import type { LogEntry } from '../machine/handler-context.ts';
import { isPortable } from '../machine/handlers.ts';
import { changeOfRules, type Deploy, type ReleaseStep } from '../machine/releases.ts';
import type { HostParts } from '../parts.ts';
import type { Image, ImageRequest } from './release-source.ts';

/** Fits into a message on a stream with the shortest term length. */
const CHUNK_LENGTH = 7 * 1024;

/** Brings what the image of this member asks for into the log. `Image` decides what that is. */
export class ImageInstall {
  request: ImageRequest = {};
  readonly #image: Image;
  readonly #p: HostParts;
  readonly #messages: LeaderMessages;
  /** Undefined before the first `update`. */
  #wasLeader: boolean | undefined;
  #lastNotice: string | undefined;

  constructor(image: Image, parts: HostParts, messages: LeaderMessages) {
    this.#image = image;
    this.#p = parts;
    this.#messages = messages;
  }

  /** Whether `update` may have another result, although the releases are the same. */
  get isOutdated(): boolean {
    return this.request.isPending === true || this.#wasLeader === !this.#isLeader;
  }

  update(): ImageRequest {
    const { code, core } = this.#p.upgrade;
    const isLeader = this.#isLeader;
    this.#wasLeader = isLeader;
    this.request = this.#attempt(() => this.#image.request(core.releases.table, code.directory, isLeader)) ?? {};
    const { notice } = this.request;
    if (isLeader && notice !== undefined && notice !== this.#lastNotice) {
      this.#lastNotice = notice;
      this.#warn(notice);
    }
    return this.request;
  }

  /** On the leader: offers the first step. */
  begin(nowMs: number): void {
    const { code, core } = this.#p.upgrade;
    const { file, isRecordOnly } = this.request;
    const { pending, lastId, files } = core.releases.table;
    if (file !== undefined && pending === undefined) {
      const length = !isRecordOnly && code.trustsLog && !files.has(file.hash) ? file.bytes.length : 0;
      this.#messages.releaseStep(nowMs, { kind: 'install', id: lastId + 1, hash: file.hash, length });
    }
  }

  /** Returns undefined for the steps that an image has in common with a deploy. */
  nextStep({ id, hash, operator, length, received: offset }: Deploy): ReleaseStep | undefined {
    const { file, isRecordOnly } = this.request;
    if (operator !== undefined || file?.hash !== hash) {
      return undefined;
    }
    if (isRecordOnly) {
      return { kind: 'end', id, failure: undefined };
    }
    return offset < length
      ? { kind: 'chunk', id, offset, bytes: file.bytes.slice(offset, offset + CHUNK_LENGTH) }
      : undefined;
  }

  /** Called when the deploy of an image has ended. An operator who deploys is told by the command. */
  onEnd({ id, isFirst }: Deploy, before: AnyService, { isLeader, position }: LogEntry): void {
    const { role, upgrade } = this.#p;
    const { code, core } = upgrade;
    const { table } = core.releases;
    if (!role.isMember || table.outcomes.findLast((each) => each.id === id)?.failure !== undefined) {
      return;
    }
    const notices = this.#attempt(() => this.#image.onInstalled(table, code.directory, position)) ?? [];
    if (!isFirst && isPortable(before) !== isPortable(core.service)) {
      notices.push(changeOfRules(isPortable(core.service)));
    }
    for (const notice of isLeader ? notices : []) {
      this.#warn(notice);
    }
  }

  get #isLeader(): boolean {
    return this.#p.cluster.role === ClusterRole.LEADER;
  }

  /** The active release must keep serving, whatever is wrong with this disk. */
  #attempt<Result>(task: () => Result): Result | undefined {
    try {
      return unguarded(task);
    } catch (error) {
      this.#p.report(error as AeronError);
      return undefined;
    }
  }

  #warn(text: string): void {
    unguarded(() => this.#p.cluster.aeron.context.platform.environment.warn(text));
  }
}
