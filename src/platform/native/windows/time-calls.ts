import type { Ffi } from '../ffi.ts';
import type { Libc } from '../libc-interface.ts';
import { CURRENT_PROCESS, type Win32 } from './win32.ts';

/** Windows counts ticks of 100 ns since 1601. */
const NS_PER_TICK = 100n;
const TICKS_PER_SECOND = 10_000_000n;
const TICKS_BEFORE_1970 = 11_644_473_600n * TICKS_PER_SECOND;

const HIGH_RESOLUTION = 0x2;
const TIMER_ALL_ACCESS = 0x1f_0003;
const INFINITE = 0xffff_ffff;
const POWER_THROTTLING = 4;
const IGNORE_TIMER_RESOLUTION = 0x4;

export function timeCalls(api: Win32, ffi: Ffi): Pick<Libc, 'clock_gettime' | 'nanosleep' | 'sched_yield'> {
  const ticks = new BigInt64Array(1);
  const timespec = new BigInt64Array(2);
  let timer: number | undefined;
  raiseTimerResolution(api, ffi);
  return {
    clock_gettime(_clock, time) {
      api.GetSystemTimePreciseAsFileTime(ticks);
      timespec[0] = (ticks[0]! - TICKS_BEFORE_1970) / TICKS_PER_SECOND;
      timespec[1] = (ticks[0]! % TICKS_PER_SECOND) * NS_PER_TICK;
      api.copyTo(time, timespec, timespec.byteLength);
      return 0;
    },

    nanosleep(duration) {
      api.copyFrom(timespec, duration, timespec.byteLength);
      // A negative time is relative.
      ticks[0] = -(timespec[0]! * TICKS_PER_SECOND + timespec[1]! / NS_PER_TICK + 1n);
      timer ??= api.CreateWaitableTimerExW(null, null, HIGH_RESOLUTION, TIMER_ALL_ACCESS);
      if (api.SetWaitableTimer(timer, ticks, 0, null, null, 0) !== 0) {
        api.WaitForSingleObject(timer, INFINITE);
      } else {
        // Windows has such timers since version 1803.
        api.Sleep(Math.ceil(Number(-ticks[0] * NS_PER_TICK) / 1e6));
      }
      return 0;
    },

    sched_yield: api.SwitchToThread,
  };
}

/** By default, every timeout is rounded up to 15.6 ms, also those of the event loop. The request ends with the process. */
function raiseTimerResolution(api: Win32, ffi: Ffi): void {
  api.timeBeginPeriod(1);
  // Windows 11 ignores the request of a process whose window is hidden, unless it opts out: { version, mask, state }.
  const state = Uint32Array.of(1, IGNORE_TIMER_RESOLUTION, 0);
  try {
    const set = ffi.load('kernel32.dll').func('int SetProcessInformation(intptr_t, int, void *, uint32_t)');
    set(CURRENT_PROCESS, POWER_THROTTLING, state, state.byteLength);
  } catch {
    // Wine 8 lacks the function, and does not throttle.
  }
}
