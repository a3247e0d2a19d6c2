import { unguarded } from '../../../platform/guard/mod.ts';
import type { Digest } from '../machine/digest.ts';
import type { LogEntry } from '../machine/handler-context.ts';
import { type Deploy, nameOfRelease, type ReleaseStep, type TablePlan } from '../machine/releases.ts';
import type { HostParts } from '../parts.ts';
import { ConversionRunner } from './conversion-runner.ts';
import { MemberProgress } from './member-progress.ts';

const PROGRESS_INTERVAL_MS = 2000;

/**
 * Has the members convert large tables before the pause of a deploy. The leader does so first, in its trial, so that faulty code
 * never runs on the others:
 *
 *     leader converts ─▶ the log has the plan ─▶ the others convert, and report in their digests ─▶ pause
 */
export class TablePreparation {
  readonly runner: ConversionRunner;
  readonly #p: HostParts;
  /** Exists from the entry with the plan. */
  #others: MemberProgress | undefined;
  /** The id of the deploy for which this member has begun as a follower. */
  #followedId: number | undefined;
  #hasWarned: boolean = false;
  #progressMs: number | undefined;

  constructor(parts: HostParts) {
    this.#p = parts;
    this.runner = new ConversionRunner(parts);
  }

  /** For the digest of this member; undefined unless the leader waits for it. */
  get state(): number | undefined {
    return this.#planned && this.runner.state;
  }

  /** @param keepsConversions whether the next deploy may use those of the last one */
  reset(keepsConversions: boolean = false): void {
    this.#others = undefined;
    this.#followedId = undefined;
    this.#progressMs = undefined;
    if (!keepsConversions) {
      this.runner.stop();
    }
  }

  /** Returns 1 if it has converted rows. */
  poll(): number {
    const { cluster, role } = this.#p;
    const { runner } = this;
    const deploy = this.#planned;
    const isNew = deploy !== undefined && deploy.id !== this.#followedId;
    if (isNew && (role.isMember || role.name === 'standby')) {
      this.#followedId = deploy.id;
      this.#hasWarned = false;
      runner.failure ?? runner.start(deploy, deploy.plan!, false);
    }
    const workCount = runner.poll();
    if (deploy !== undefined && runner.failure !== undefined && !this.#hasWarned) {
      this.#hasWarned = true;
      const text = `the tables cannot be prepared for ${nameOfRelease(deploy.hash)}: ${runner.failure.message}`;
      unguarded(() => cluster.aeron.context.platform.environment.warn(text));
    }
    return isNew ? 1 : workCount;
  }

  hear(digest: Digest, nowMs: number): void {
    this.#others?.hear(digest, nowMs);
  }

  /** On the leader, while its trial is under way. */
  stepInTrial(deploy: Deploy, nowMs: number): ReleaseStep | undefined {
    const { conversions } = this.runner;
    return conversions && this.#progress(deploy, conversions.plan, [`the leader (${conversions.percent} %)`], nowMs);
  }

  /** On the leader, after its trial. Returns 'ready' when the pause can begin, and undefined while there is nothing to log. */
  nextStep(deploy: Deploy, plan: TablePlan, { nowMs, position }: LogEntry): ReleaseStep | 'ready' | undefined {
    const { cluster, members } = this.#p;
    const { id } = deploy;
    const failure = this.runner.failure ?? this.#others?.failure;
    if (failure !== undefined) {
      return { kind: 'end', id, failure };
    }
    if (deploy.plan === undefined && plan.early.length + plan.filled.length > 0) {
      return { kind: 'convert', id, plan };
    }
    const awaited = this.runner.conversions?.isReady === false ? ['the leader (99 %)'] : [];
    if (this.#planned !== undefined) {
      this.#others ??= new MemberProgress(position, nowMs);
      const others = members.ids.filter((each) => each !== cluster.memberId);
      awaited.push(...this.#others.awaited(others, nowMs));
    }
    return awaited.length === 0 ? 'ready' : this.#progress(deploy, plan, awaited, nowMs);
  }

  #progress(deploy: Deploy, { early }: TablePlan, members: readonly string[], nowMs: number): ReleaseStep | undefined {
    const tables = early.length === 1 ? `table '${early[0]}'` : `${early.length} tables`;
    const text = `Converting ${tables} on ${members.join(' and ')}. Calls continue.`;
    this.#progressMs ??= nowMs;
    if (text === deploy.progress || nowMs - this.#progressMs < PROGRESS_INTERVAL_MS) {
      return undefined;
    }
    this.#progressMs = nowMs;
    return { kind: 'progress', id: deploy.id, text };
  }

  /** The deploy whose tables all members are to convert now. */
  get #planned(): Deploy | undefined {
    const { pending } = this.#p.upgrade.core.releases;
    return pending?.stage === 'accepted' && pending.plan?.early.length ? pending : undefined;
  }
}
