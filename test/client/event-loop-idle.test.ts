import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type { Patience } from '../../src/client/event-loop-idle.ts';
import { EventLoopIdle } from '../../src/client/internal.ts';
import type { Doorbell, ScheduledCall } from '../../src/platform/mod.ts';

/** A scheduler and a bell that note what is asked of them, and call back when the test says so. */
class Stage {
  readonly idle = new EventLoopIdle(
    {
      soon: (callback) => this.#plan('soon', callback),
      after: (delayMs, callback) => this.#plan(`${delayMs} ms`, callback),
    },
    true,
  );
  readonly doorbell: Doorbell = {
    ring: () => {
      const callbacks = [...this.#listeners];
      this.#listeners.clear();
      for (const callback of callbacks) {
        callback();
      }
    },
    listen: (callback) => {
      this.#listeners.add(callback);
      return { cancel: () => this.#listeners.delete(callback) };
    },
  };
  readonly #listeners = new Set<() => void>();
  planned: { readonly when: string; readonly callback: () => void } | undefined;
  looks = 0;

  get isListening(): boolean {
    return this.#listeners.size > 0;
  }

  next(bell?: Doorbell, patience?: Patience): ScheduledCall {
    const look = () => {
      this.looks++;
    };
    return this.idle.next(look, bell, patience);
  }

  /** Lets the time come that was planned last, and returns which one that was. */
  pass(): string {
    const { when, callback } = this.planned!;
    this.planned = undefined;
    callback();
    return when;
  }

  /** Looks in vain until the idle sleeps. */
  fallAsleep(): void {
    for (this.next(this.doorbell); this.planned!.when === 'soon'; this.next(this.doorbell)) {
      this.pass();
    }
  }

  #plan(when: string, callback: () => void): ScheduledCall {
    const planned = { when, callback };
    this.planned = planned;
    return {
      cancel: () => {
        if (this.planned === planned) {
          this.planned = undefined;
        }
      },
    };
  }
}

describe('EventLoopIdle', () => {
  it('without a doorbell, polls in a few event loop turns, and then every millisecond', () => {
    const stage = new Stage();
    const times = Array.from({ length: 52 }, () => {
      stage.next();
      return stage.pass();
    });
    assert.deepEqual(times, [...new Array(50).fill('soon'), '1 ms', '1 ms']);
    stage.idle.reset();
    stage.next();
    assert.equal(stage.pass(), 'soon');
  });

  it('polls once more after it has begun to listen to the doorbell, and sleeps until that rings', () => {
    const stage = new Stage();
    for (let i = 0; i < 50; i++) {
      stage.next(stage.doorbell);
      stage.pass();
    }
    assert(!stage.isListening);
    stage.next(stage.doorbell);
    assert(stage.isListening);
    assert.equal(stage.pass(), 'soon');
    stage.next(stage.doorbell);
    assert.equal(stage.planned?.when, '16 ms');
    const { looks } = stage;
    stage.doorbell.ring();
    assert.deepEqual([stage.looks, stage.planned], [looks + 1, undefined]);
  });

  it('rarely spins while answers are slow, and spins again once one is fast', () => {
    const stage = new Stage();
    const pollsForSlowAnswer = () => {
      stage.looks = 0;
      stage.fallAsleep();
      const { looks } = stage;
      stage.doorbell.ring();
      stage.idle.reset();
      return looks;
    };
    assert.deepEqual(Array.from({ length: 18 }, pollsForSlowAnswer), [51, 51, 51, 51, ...new Array(12).fill(2), 51, 2]);
    stage.next(stage.doorbell);
    stage.pass();
    stage.idle.reset();
    assert.equal(pollsForSlowAnswer(), 51);
  });

  it('does not sleep when the doorbell rang between the last poll and the sleep', () => {
    const stage = new Stage();
    stage.fallAsleep();
    stage.doorbell.ring();
    stage.next(stage.doorbell);
    stage.pass();
    stage.doorbell.ring();
    stage.next(stage.doorbell);
    assert.equal(stage.planned?.when, 'soon');
  });

  it('stops listening for a while when the doorbell rings only for other clients', () => {
    const stage = new Stage();
    for (let rings = 0; rings < 8; rings++) {
      stage.fallAsleep();
      assert.equal(stage.planned?.when, '16 ms');
      stage.doorbell.ring();
    }
    stage.next(stage.doorbell);
    assert.equal(stage.pass(), '1 ms');
    stage.fallAsleep();
    assert.equal(stage.planned?.when, '16 ms');
  });

  it('doubles its sleep up to 16 ms while the doorbell rings only for other clients', () => {
    const stage = new Stage();
    const sleepWithoutBell = () => {
      for (;;) {
        stage.fallAsleep();
        if (!stage.isListening) {
          return stage.pass();
        }
        stage.doorbell.ring();
      }
    };
    const times = Array.from({ length: 6 }, sleepWithoutBell);
    assert.deepEqual(times, ['1 ms', '2 ms', '4 ms', '8 ms', '16 ms', '16 ms']);
    stage.idle.reset();
    assert.equal(sleepWithoutBell(), '1 ms');
  });

  it('never ignores the doorbell for longer than the given sleep', () => {
    const stage = new Stage();
    const patience = { eagerTurns: 1, sleepMs: 2, keepAlive: false };
    const times = new Set<string>();
    for (let i = 0; i < 100; i++) {
      stage.next(stage.doorbell, patience);
      if (stage.isListening) {
        stage.doorbell.ring();
      } else {
        times.add(stage.pass());
      }
    }
    assert.deepEqual([...times], ['soon', '2 ms']);
  });

  it('leaves no timer and no listener when it is cancelled', () => {
    const stage = new Stage();
    stage.fallAsleep();
    const { looks } = stage;
    stage.next(stage.doorbell).cancel();
    assert.deepEqual([stage.planned, stage.isListening], [undefined, false]);
    stage.doorbell.ring();
    assert.equal(stage.looks, looks);
  });
});
