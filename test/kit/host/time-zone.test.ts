import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { UseFormatEncoder } from '../../../src/kit/codecs/mod.ts';
import { decode } from '../../../src/kit/encoding/mod.ts';
import { defineService } from '../../../src/kit/mod.ts';
import { guarded, installGuard } from '../../../src/platform/guard/mod.ts';
import { onMachineIn } from '../../machine-zone.ts';
import { HostedService } from './hosted-service.ts';

const hour = () => new Date('2027-03-01T10:00').getUTCHours();
const [IN_BERLIN, IN_TOKYO] = [9, 1];

const roomsOf = (version: number) =>
  defineService({
    name: 'rooms',
    version,
    migrate: version === 1 ? {} : { 1: (state: { hours: number[] }) => ({ hours: [...state.hours, hour()] }) },
    state: () => ({ hours: [hour()] }),
    timers: { remind: (state) => void state.hours.push(hour()) },
    commands: {
      book(state, _: undefined, ctx) {
        ctx.after(10, 'remind');
        state.hours.push(hour());
      },
    },
    queries: { hours: (state) => [...state.hours, hour()] },
  });

const inBerlin = <Result>(callback: () => Result) => onMachineIn('Europe/Berlin', guarded('callback', callback));
const inTokyo = <Result>(callback: () => Result) => onMachineIn('Asia/Tokyo', guarded('callback', callback));

describe('A date-time without a zone', () => {
  it('has the zone of the first leader in state(), commands, timers, queries, copies and migrations', (test) => {
    test.after(installGuard());
    const member = new HostedService(roomsOf(1));
    inTokyo(() => member.start().term());
    inBerlin(() => member.open());
    inTokyo(() => member.commit());
    inTokyo(() => member.call(['book']));
    inTokyo(() => member.expire('handlers'));
    assert.deepEqual(
      inTokyo(() => member.result('hours')),
      Array(4).fill(IN_BERLIN),
    );

    const next = new HostedService(roomsOf(2));
    const snapshot = member.snapshot();
    inTokyo(() => next.start(snapshot).term());
    const question = {
      name: 'hours',
      input: undefined,
      caller: { clientId: 1, principal: new Uint8Array() },
      sequence: 1,
    };
    const entry = { position: 1, nowMs: 1, isLeader: true };
    const outcome = onMachineIn('Asia/Tokyo', () => next.service.answer({ question, entry }));
    assert.deepEqual(decode(outcome), [0, Array(5).fill(IN_BERLIN)]);
  });

  it('has the zone of the machine in a log of format 5', (test) => {
    test.after(installGuard());
    const member = new HostedService(roomsOf(1));
    inTokyo(() => member.start().term());
    inBerlin(() => member.open());
    inTokyo(() => member.apply((...start) => new UseFormatEncoder().wrapAndApplyHeader(...start).format(5)));
    inTokyo(() => member.call(['book']));
    inTokyo(() => member.commit());
    member.takeSent();
    assert.deepEqual(
      inTokyo(() => member.result('hours')),
      [IN_TOKYO, IN_TOKYO, IN_BERLIN],
    );
  });
});
