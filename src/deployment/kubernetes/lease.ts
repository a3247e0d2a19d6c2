import { randomUUID } from 'node:crypto';
import { setTimeout } from 'node:timers/promises';
import { failure } from '../program.ts';
import type { Kubectl } from './kubectl.ts';
import type { Resource } from './objects.ts';

const NAME = 'aeron-deployment';
const DURATION_MS = 30_000;
const RENEWAL_INTERVAL_MS = 5000;

interface LeaseObject extends Resource {
  spec: { holderIdentity?: string; acquireTime?: string; leaseDurationSeconds?: number };
}

/** The lock of a namespace. It has expired when a contender sees no renewal for its duration, so clocks need not agree. */
export class Lease {
  readonly #kubectl: Kubectl;
  readonly #loss = new AbortController();
  readonly lost: AbortSignal = this.#loss.signal;
  #holder: string | undefined;
  #renewedAtMs = 0;
  #renewal: Promise<void> | undefined;
  #timer: NodeJS.Timeout | undefined;

  constructor(kubectl: Kubectl) {
    this.#kubectl = kubectl;
  }

  get isHeld(): boolean {
    return this.#holder !== undefined && !this.lost.aborted;
  }

  async acquire(owner: string, report: (text: string) => void): Promise<void> {
    if (this.#holder !== undefined) {
      return this.check();
    }
    const free = await this.#waitUntilFree(report);
    const holderIdentity = `${owner} (${randomUUID().slice(0, 8)})`;
    const lease = {
      apiVersion: 'coordination.k8s.io/v1',
      kind: 'Lease',
      metadata: { name: NAME, resourceVersion: free?.metadata.resourceVersion },
      spec: { holderIdentity, acquireTime: now(), renewTime: now(), leaseDurationSeconds: DURATION_MS / 1000 },
    };
    this.#renewedAtMs = Date.now();
    await this.#kubectl.uninterruptible.send([free ? 'replace' : 'create'], [lease]).catch(async (error) => {
      const winner = await this.#read();
      throw winner && winner.metadata.resourceVersion !== free?.metadata.resourceVersion
        ? this.#refusal(winner)
        : error;
    });
    this.#holder = holderIdentity;
    // `check` reports a renewal that keeps failing.
    this.#timer = setInterval(() => this.#renew().catch(() => {}), RENEWAL_INTERVAL_MS).unref();
  }

  /** Fails unless the lock is held for some time to come. */
  async check(): Promise<void> {
    this.lost.throwIfAborted();
    if (Date.now() - this.#renewedAtMs > DURATION_MS / 2) {
      await this.#renew();
    }
  }

  async release(): Promise<void> {
    clearInterval(this.#timer);
    await this.#renewal?.catch(() => {});
    if (this.isHeld) {
      this.#loss.abort(failure(`the lock of ${this.#kubectl.deployment.name} was released`));
      await this.#set('holderIdentity', '');
    }
  }

  async #waitUntilFree(report: (text: string) => void): Promise<LeaseObject | undefined> {
    const first = await this.#read();
    if (!first?.spec.holderIdentity) {
      return first;
    }
    const { holderIdentity, leaseDurationSeconds = 0 } = first.spec;
    report(`Waiting up to ${leaseDurationSeconds} s for the lock of ${holderIdentity} to expire`);
    for (const expiryMs = performance.now() + leaseDurationSeconds * 1000; performance.now() < expiryMs;) {
      await setTimeout(1000);
      const lease = await this.#read();
      if (!lease?.spec.holderIdentity) {
        return lease;
      }
      if (lease.metadata.resourceVersion !== first.metadata.resourceVersion) {
        throw this.#refusal(lease);
      }
    }
    return first;
  }

  #renew(): Promise<void> {
    this.#renewal ??= this.#renewOnce().finally(() => {
      this.#renewal = undefined;
    });
    return this.#renewal;
  }

  async #renewOnce(): Promise<void> {
    const startMs = Date.now();
    try {
      await this.#set('renewTime', now());
      this.#renewedAtMs = startMs;
    } catch (error) {
      const holder = (await this.#read())?.spec.holderIdentity;
      if (holder !== this.#holder) {
        const { name } = this.#kubectl.deployment;
        clearInterval(this.#timer);
        this.#loss.abort(failure(`the lock of ${name} was lost${holder ? ` to ${holder}` : ''}; run this again`));
      }
      throw this.lost.reason ?? error;
    }
  }

  /** Fails if another process holds the lock. */
  async #set(field: string, value: string): Promise<void> {
    const patch = JSON.stringify([
      { op: 'test', path: '/spec/holderIdentity', value: this.#holder },
      { op: 'replace', path: `/spec/${field}`, value },
    ]);
    await this.#kubectl.uninterruptible.run(['patch', 'lease', NAME, '--type=json', `--patch=${patch}`]);
  }

  async #read(): Promise<LeaseObject | undefined> {
    return (await this.#kubectl.get<LeaseObject>('lease', NAME))[0];
  }

  #refusal({ spec }: LeaseObject): Error {
    const { name } = this.#kubectl.deployment;
    return failure(`${name} is locked by ${spec.holderIdentity} since ${spec.acquireTime}; wait until that run ends`);
  }
}

/** A Lease takes only microseconds. */
function now(): string {
  return new Date().toISOString().replace('Z', '000Z');
}
