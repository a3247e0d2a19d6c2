import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type { AnyService } from '../../../src/kit/definition/mod.ts';
import { KitService } from '../../../src/kit/host/mod.ts';
import { defineService } from '../../../src/kit/mod.ts';
import { SimulatedCluster, SimulatedWorld } from '../../../src/simulation/mod.ts';
import { IDLE_NS } from '../../idle-time.ts';
import { RawClient } from './raw-client.ts';

const SECOND_NS = 1_000_000_000;

const notes = defineService({
  name: 'notes',
  state: () => ({ texts: [] as string[] }),
  commands: {
    add: (state, text: string) => state.texts.push(text),
    clear: (state) => state.texts.splice(0).length,
  },
});

/** Members whose heaps are as full as the test says. */
class Members {
  /** The used share of the heap of all members. */
  share = 0.1;
  readonly world = new SimulatedWorld({ seed: 7, idleNs: IDLE_NS });
  readonly cluster: SimulatedCluster;
  #client: RawClient;
  #clients = 1;
  #sequence = 0;

  constructor() {
    const members = this;
    this.cluster = SimulatedCluster.launch(this.world, {
      memberCount: 3,
      newService: () =>
        new KitService(notes as unknown as AnyService, [], {
          runWithin: (_limitMs, task) => {
            task();
            return true;
          },
          lackOfMemory: () => 'none is free',
          openCopy: () => assert.fail('no query takes long'),
          heap: {
            get share() {
              return members.share;
            },
            collect() {},
          },
        }),
      consensusModule: { leaderHeartbeatTimeoutNs: 2 * SECOND_NS, startupCanvassTimeoutNs: 4 * SECOND_NS },
    });
    this.#client = new RawClient(this.world, this.cluster);
  }

  async open(): Promise<void> {
    this.#client = new RawClient(this.world, this.cluster, `10.0.1.${++this.#clients}`);
    this.#sequence = 0;
    await this.#client.open();
  }

  callLater(name: string, input?: unknown): Promise<string> {
    this.world.run(SECOND_NS / 2);
    return this.#client.call(++this.#sequence, [[name, input]], this.#sequence - 1);
  }

  /** Adds a text each half second, until the answer is as expected. */
  async addUntil(expected: RegExp): Promise<void> {
    let answer = '';
    for (let attempt = 0; attempt < 10 && !expected.test(answer); attempt++) {
      answer = await this.callLater('add', 'x'.repeat(100));
    }
    assert.match(answer, expected);
  }

  /** Restarts all members with heaps of another size. */
  restart(share: number): void {
    for (const member of this.cluster.members) {
      member.kill();
    }
    this.world.run(11 * SECOND_NS);
    this.share = share;
    for (const { id } of this.cluster.members) {
      this.cluster.start(id);
    }
  }
}

const ADDED = /\[\[0,\d+\]\]/;
const REFUSED = /MEMORY_FULL/;

describe('members whose memory is nearly full', () => {
  it('accept data again after all were restarted with more memory', async () => {
    const members = new Members();
    await members.open();
    await members.addUntil(ADDED);
    members.share = 0.95;
    await members.addUntil(REFUSED);
    members.restart(0.1);
    await members.open();
    await members.addUntil(ADDED);
  });

  it('accept data in the first call after a cleanup', async () => {
    const members = new Members();
    await members.open();
    await members.addUntil(ADDED);
    members.share = 0.95;
    await members.addUntil(REFUSED);
    await members.callLater('clear');
    members.share = 0.1;
    assert.match(await members.callLater('add', 'x'.repeat(100)), ADDED);
  });

  it('refuse data, whichever of them leads', async () => {
    const members = new Members();
    await members.open();
    await members.addUntil(ADDED);
    members.cluster.leader!.kill();
    members.world.run(5 * SECOND_NS);
    members.share = 0.95;
    await members.open();
    await members.addUntil(REFUSED);
  });
});
