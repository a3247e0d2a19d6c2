import { encodePrincipal } from '../../../src/agrona/internal.ts';
import type { EffectsReport } from '../../../src/cluster/protocol/mod.ts';
import { type Outcome, settle } from '../../../src/kit/client/mod.ts';
import type { AnyService, Service } from '../../../src/kit/definition/mod.ts';
import {
  type AttemptEnd,
  type ClaimedEffect,
  type Claims,
  decode,
  EFFECTS,
  encode,
  type LogFormat,
  type SeenLog,
} from '../../../src/kit/encoding/mod.ts';
import { decodeSnapshot, encodeSnapshot, ServiceCore } from '../../../src/kit/host/mod.ts';
import { till } from './till.ts';

export const PAID = { outcome: encode([true, 'paid']) };
export const FAILED = { error: '503', next: 'retry' } as const;
const named = (digit: string) => ({ clusterId: 'c'.repeat(16), timeline: digit.repeat(16) });

/** A log to which the test appends the calls of clients, workers and operators. */
export class Log {
  core: ServiceCore;
  position = 0;
  nowMs = 1_000_000;
  identity: SeenLog['identity'] = named('1');

  constructor(service: Service = till, format: LogFormat = 6) {
    this.core = new ServiceCore(service as AnyService, service.state(), () => {}, format);
  }

  /** Returns a log that continues from a snapshot of this one; with `timeline`, as after a restore. */
  copy(timeline?: string): Log {
    const { service, format } = this.core;
    const core = decodeSnapshot(
      service,
      { format, service: 'till', serviceVersion: 1 },
      encodeSnapshot(this.core),
      () => {},
    );
    const ancestors = [{ timeline: this.identity!.timeline, forkPosition: this.position }];
    return Object.assign(new Log(), this, { core }, timeline && { identity: { ...named(timeline), ancestors } });
  }

  call(name: string, input?: unknown, peer = 'operator:ops'): Promise<unknown> {
    const sender = { id: 1, encodedPrincipal: encodePrincipal(peer) };
    const entry = { position: ++this.position, nowMs: this.nowMs, isLeader: true };
    const clientId = this.core.openClient(sender, entry);
    const calls = [
      [name, name === EFFECTS ? { seen: { clientId, identity: this.identity }, ...Object(input) } : input],
    ];
    return new Promise((resolve, reject) =>
      this.core.call({ clientId, firstSequence: 1, acknowledged: 0, calls }, sender, entry, {
        sendResults: (_id, _sequence, [outcome]) => settle({ resolve, reject }, decode(outcome!) as Outcome),
        sendResumeFrom: reject,
        sendClientUnknown: reject,
      }),
    );
  }

  async claim(afterMs = 0, peer = 'worker:a'): Promise<readonly ClaimedEffect[]> {
    this.nowMs += afterMs;
    return ((await this.call(EFFECTS, { action: 'claim', names: ['charge', 'mail'] }, peer)) as Claims).claimed;
  }

  report([effect]: readonly ClaimedEffect[], end: AttemptEnd, peer = 'worker:a'): Promise<unknown> {
    return this.call(EFFECTS, { action: 'report', key: effect!.key, lease: effect!.lease, end }, peer);
  }

  async operate(action: string, key?: string): Promise<EffectsReport> {
    return (await this.call(EFFECTS, { action, key })) as EffectsReport;
  }
}

export async function withOrder(service?: Service, format?: LogFormat): Promise<Log> {
  const log = new Log(service, format);
  await log.call('buy');
  return log;
}
