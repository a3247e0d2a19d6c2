/** Loaded into every thread with `--import`. Counts from the outside, so that it works with a baseline too. */
import { AgentInvoker, AgentLoop } from 'aeron-ts/agrona';
import { AGENT_POLLS, cycles, DUTY_CYCLES } from './cycles.ts';

AgentLoop.prototype.doWork = counted(AgentLoop.prototype.doWork, DUTY_CYCLES);
AgentInvoker.prototype.invoke = counted(AgentInvoker.prototype.invoke, AGENT_POLLS);

function counted<Args extends unknown[]>(method: (...args: Args) => number, index: number): (...args: Args) => number {
  return function (this: unknown, ...args: Args): number {
    Atomics.add(cycles, index, 1);
    return method.apply(this, args);
  };
}
