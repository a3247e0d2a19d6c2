/** Loaded into every thread with `--import`. Counts from the outside, so that it works with a baseline too. */
import { readdirSync } from 'node:fs';
import { AgentInvoker } from 'aeron-ts/agrona';
import type { AgentLoop as Loop } from '../../../src/agrona/internal.ts';
import { AGENT_POLLS, cycles, DUTY_CYCLES } from './cycles.ts';

// No entry exports the loop, so it is taken from the module's file in the bundle.
const dist = new URL('.', import.meta.resolve('aeron-ts/agrona'));
const chunk = await import(new URL(readdirSync(dist).find((file) => /^agrona-.*\.js$/.test(file))!, dist).href);
const AgentLoop = Object.values<typeof Loop>(chunk).find((each) => each?.name === 'AgentLoop')!;

AgentLoop.prototype.doWork = counted(AgentLoop.prototype.doWork, DUTY_CYCLES);
AgentInvoker.prototype.invoke = counted(AgentInvoker.prototype.invoke, AGENT_POLLS);

function counted<Args extends unknown[]>(method: (...args: Args) => number, index: number): (...args: Args) => number {
  return function (this: unknown, ...args: Args): number {
    Atomics.add(cycles, index, 1);
    return method.apply(this, args);
  };
}
