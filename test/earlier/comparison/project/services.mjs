// Turns the steps of a generated program into a service of either API.
import { defineService } from 'aeron-ts/kit';

/** Depends on types and on order. Long texts are sampled. */
export function checksum(value, start = 0) {
  let sum = start;
  if (typeof value === 'number' && Object.is(value, value | 0)) {
    return (Math.imul(sum, 31) + value) | 0;
  }
  if (typeof value !== 'object' || value === null || value instanceof Date) {
    const text = value instanceof Date ? String(value.getTime()) : Object.is(value, -0) ? '-0' : String(value);
    for (let i = 0; i < text.length; i += 1 + (text.length >> 5)) {
      sum = (Math.imul(sum, 31) + text.charCodeAt(i)) | 0;
    }
    return (Math.imul(sum, 31) + text.length + (typeof value).charCodeAt(0)) | 0;
  }
  for (const item of Symbol.iterator in value ? value : [Object.keys(value).join(), ...Object.values(value)]) {
    sum = checksum(item, sum + 1);
  }
  return sum;
}

/** Shortens lists, so that the limit of a result does not hide what a handler has read. */
export function brief(value) {
  if (typeof value?.next === 'function') {
    return brief([...value]);
  }
  if (Array.isArray(value?.rows)) {
    return { ...value, rows: brief(value.rows) };
  }
  return Array.isArray(value) && value.length > 3 ? { length: value.length, checksum: checksum(value) } : value;
}

export function kit(steps, state, limits) {
  const run = (s, step, ctx) => brief(steps[step](s, ctx));
  return defineService({
    name: 'compared',
    state,
    limits,
    commands: {
      command: run,
      timer(s, step, ctx) {
        s.ofTimer = null;
        ctx.after(1, 'run', step);
      },
    },
    queries: { query: run, ofTimer: (s) => s.ofTimer },
    timers: {
      run(s, step, ctx) {
        s.ofTimer = checksum(run(s, step, ctx));
      },
      keep(s, payload, ctx) {
        s.kept = checksum([s.kept, payload, ctx.now]);
      },
    },
  });
}

export function clustered(steps) {
  return (onResult) => ({
    onStart(cluster) {
      this.cluster = cluster;
    },
    onSessionMessage(_session, time, buffer, offset, length) {
      const [via, step] = JSON.parse(buffer.getStringWithoutLength(offset, length));
      if (via === 'timer') {
        this.cluster.scheduleTimer(BigInt(step), time + 1n);
      } else {
        onResult(steps[step]());
      }
    },
    onTimerEvent(step) {
      onResult(steps[step]());
    },
  });
}
