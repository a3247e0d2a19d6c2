/** What to do instead, as a sentence. It may differ for services of aeron-ts/kit, whose handlers have a context. */
export type Advice = string | { readonly clustered: string; readonly kit: string };

/** A group of calls whose results differ between members, with an alternative for services. */
export interface RefusedCalls {
  /**
   * Names, separated by spaces. 'Date.now' is a global; 'node:fs.*' stands for all functions of a Node.js module, and
   * 'node:crypto.random*' for those with this prefix.
   */
  readonly calls: string;
  readonly instead: Advice;
  /** Whether the result depends on the arguments alone. */
  readonly isAllowed?: (given: readonly unknown[], isConstruction: boolean) => boolean;
  /**
   * Whether the call is also refused when functions of Node.js make it for the service, as `http.get` connects a
   * socket.
   */
  readonly isRefusedToNode?: boolean;
}

const COUNT_OR_ASK: Advice = {
  clustered: 'Let the client send it, or count in the state.',
  kit: 'Use `ctx.random()` in a handler, count in the state, or let the client send it.',
};
const ASK_OUTSIDE: Advice = {
  clustered: 'Let a client of the cluster access external systems, and send the result to the service as a message.',
  kit: 'Let a client access external systems, and pass the result to a command. `ctx.publish` can tell it when.',
};
const NAME_THE_LOCALE = 'Name the locale, since the default is that of the machine.';

export const PROMISE_INSTEAD: Advice = {
  clustered:
    'Do all the work before the callback returns: nothing waits for a promise, and what follows an `await` happens at ' +
    'another position of the log on each member.',
  kit: 'Do all the work before the handler returns, or continue in a timer, with `ctx.after`.',
};

export const ENVIRONMENT_INSTEAD: Advice = {
  clustered:
    'Read it when the module of the service is loaded, and give all members the same value, or send it as a message.',
  kit: 'Read it when the module of the service is loaded, and give all members the same value, or pass it to a command.',
};

export const REFUSED_CALLS: readonly RefusedCalls[] = [
  {
    calls: 'Date.now performance.now process.hrtime.bigint process.hrtime process.uptime Temporal.Now.*',
    instead: {
      clustered: 'Use the `timestamp` of the callback, or `cluster.time`.',
      kit: 'Use `ctx.now` in a handler.',
    },
  },
  {
    calls: 'Date Date.prototype.constructor',
    instead: {
      clustered: 'Use `new Date(Number(timestamp))`, and `Date.UTC` to make a date of its parts.',
      kit: 'Use `new Date(ctx.now)` in a handler, and `Date.UTC` to make a date of its parts.',
    },
    isAllowed: (given, isConstruction) => isConstruction && given.length === 1,
  },
  {
    calls: 'Math.random crypto.randomUUID node:crypto.random* node:crypto.generate*',
    instead: COUNT_OR_ASK,
  },
  {
    // The function of this name in node:crypto cannot be replaced, and calls this one.
    calls: 'crypto.getRandomValues',
    instead: COUNT_OR_ASK,
    isRefusedToNode: true,
  },
  {
    calls:
      'setTimeout setInterval setImmediate queueMicrotask process.nextTick AbortSignal.timeout node:timers.set* ' +
      'node:timers/promises.*',
    instead: {
      clustered: 'Use `cluster.scheduleTimer`.',
      kit: 'Use `ctx.after` or `ctx.every` in a handler, with a timer of the definition.',
    },
  },
  {
    calls:
      'fetch WebSocket EventSource XMLHttpRequest Worker node:fs.* node:fs/promises.* node:child_process.* ' +
      'node:worker_threads.Worker node:dgram.* node:dns.* node:dns/promises.*',
    instead: ASK_OUTSIDE,
  },
  {
    calls: 'node:net.Socket.prototype.connect node:net.Server.prototype.listen',
    instead: ASK_OUTSIDE,
    isRefusedToNode: true,
  },
  {
    calls: 'process.cwd process.memoryUsage process.cpuUsage process.resourceUsage node:os.*',
    instead: ENVIRONMENT_INSTEAD,
  },
  {
    calls: 'WeakRef WeakRef.prototype.deref FinalizationRegistry',
    instead: 'Keep the object itself, and delete it explicitly: each member collects its garbage at other moments.',
  },
  {
    calls:
      'Date.prototype.getDate Date.prototype.getDay Date.prototype.getFullYear Date.prototype.getHours ' +
      'Date.prototype.getMinutes Date.prototype.getMonth Date.prototype.getTimezoneOffset Date.prototype.setDate ' +
      'Date.prototype.setFullYear Date.prototype.setHours Date.prototype.setMinutes Date.prototype.setMonth ' +
      'Date.prototype.toString Date.prototype.toDateString Date.prototype.toTimeString',
    instead: 'Use `getUTCHours`, `toISOString` and the like, since the time zone is that of the machine.',
  },
  {
    calls:
      'Date.prototype.toLocaleString Date.prototype.toLocaleDateString Date.prototype.toLocaleTimeString Intl.DateTimeFormat',
    instead: 'Name the locale and the `timeZone`, since the defaults are those of the machine.',
    isAllowed: ([locales, options]) =>
      locales !== undefined && (options as { timeZone?: string } | undefined)?.timeZone !== undefined,
  },
  {
    calls:
      'Number.prototype.toLocaleString BigInt.prototype.toLocaleString String.prototype.toLocaleLowerCase ' +
      'String.prototype.toLocaleUpperCase Intl.*',
    instead: NAME_THE_LOCALE,
    isAllowed: ([locales]) => locales !== undefined,
  },
  {
    calls: 'String.prototype.localeCompare',
    instead: `${NAME_THE_LOCALE} To sort, compare with \`<\`.`,
    isAllowed: ([, locales]) => locales !== undefined,
  },
];
