// Turns the steps of a generated program into a service of either API.
import { AtomicBuffer, BufferClaim, sendReply } from 'aeron-ts';
import { defineService } from 'aeron-ts/kit';

/** Depends on types and on order. Long texts are sampled. */
export function checksum(value, start = 0) {
  let sum = start;
  if (typeof value === 'number' && Object.is(value, value | 0)) {
    return (Math.imul(sum, 31) + value) | 0;
  }
  if (typeof value?.hasRef === 'function') {
    // A timer links to the others that wait in its thread, and those of the previous program may not have run yet.
    return checksum('a timer', sum);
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

const SESSION_HEADER_LENGTH = 32;
const TEXT = AtomicBuffer.copyOf(Uint8Array.from({ length: 1 << 17 }, (_, i) => i % 251));

/** The ways in which a service sends `length` bytes of a text, and deals with a refusal. */
function repliesTo(cluster, session) {
  const bufferClaim = new BufferClaim();
  const retry = (attempt) => {
    while (attempt() < 0) {
      cluster.idleStrategy.idle(0);
    }
  };
  const s = {
    offer: (length, from = 0) => retry(() => session.offer(TEXT, from, length)),
    offerVector(length, from = 0) {
      const half = length >> 1;
      const vectors = [
        { buffer: TEXT, offset: from, length: half },
        { buffer: TEXT, offset: from + half, length: length - half },
      ];
      retry(() => session.offerVector(vectors));
    },
    claim(length, from = 0) {
      retry(() => session.tryClaim(length, bufferClaim));
      bufferClaim.buffer.putBytes(bufferClaim.offset + SESSION_HEADER_LENGTH, TEXT, from, length);
      bufferClaim.commit();
    },
    sendReply: (length, from = 0) => sendReply(cluster, session, TEXT.copyBytes(from, length)),
    abort(length) {
      retry(() => session.tryClaim(length, bufferClaim));
      bufferClaim.abort();
    },
    close: () => session.close(),
    orElse(way, otherWay, length, from) {
      try {
        way(length, from);
      } catch {
        otherWay(length, from);
      }
    },
    halving(way, length, from = 0) {
      const half = length >> 1;
      const inHalves = () => [s.halving(way, half, from), s.halving(way, length - half, from + half)];
      s.orElse(way, inHalves, length, from);
    },
  };
  return s;
}

export function served(steps) {
  return {
    onStart(cluster) {
      this.cluster = cluster;
    },
    onSessionMessage(session, time, buffer, offset, length) {
      const [via, step] = JSON.parse(buffer.getStringWithoutLength(offset, length));
      this.replies = repliesTo(this.cluster, session);
      if (via === 'timer') {
        this.cluster.scheduleTimer(BigInt(step), time + 1n);
      } else {
        steps[step](this.replies);
      }
    },
    onTimerEvent(step) {
      steps[step](this.replies);
    },
    onTakeSnapshot() {},
  };
}
