/**
 * # platform/guard
 *
 * Makes code that must be deterministic on all members of a cluster fail when it uses clocks, random numbers, timers,
 * files and the like:
 *
 *     const end = installGuard();
 *     const onMessage = guarded('onMessage', () => Date.now());
 *     Date.now();                     // works
 *     onMessage();                    // throws NOT_DETERMINISTIC: Date.now() was called in onMessage, by ... (ledger.js:12:9)
 *     end();
 *
 * The functions are replaced once per thread, by functions that check whether a guarded callback is running. So the
 * guard costs next to nothing when they are not called. Globals are replaced on every system, and modules such as
 * node:fs from Node.js 20.16 on. The native platform keeps the originals, so that the stack works inside callbacks too.
 *
 * docs/concepts/determinism.md lists the calls that the guard detects, and those that it cannot detect.
 */
export { ignoringRejections } from './dropped-promises.ts';
export {
  allowLibraryOutput,
  guarded,
  guardedLoad,
  guardedPart,
  inTimeZone,
  lastRefusal,
  needsEventLoop,
  unguarded,
  unguardedWork,
  useClock,
  useTimeZone,
  watchedConstruction,
} from './guarded.ts';
export { installGuard } from './install-guard.ts';
export { assignScope, enterScope, type ReleaseScope, scoped, scopeOf, whileLoading } from './release-scope.ts';
export { localTimeZone, type TimeZone } from './time-zone.ts';
