import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type { Image } from '../../../src/client/mod.ts';
import type { Cluster } from '../../../src/cluster/mod.ts';
import type { AnyService } from '../../../src/kit/definition/mod.ts';
import { type CopyMessage, KitService, type ServiceThread, WHOLE_STATE } from '../../../src/kit/host/mod.ts';
import { defineService, table } from '../../../src/kit/mod.ts';
import { holdPages } from '../../../src/kit/table/mod.ts';
import { AeronError } from '../../../src/platform/mod.ts';
import { SimulatedCluster, SimulatedWorld } from '../../../src/simulation/mod.ts';
import { IDLE_NS } from '../../idle-time.ts';
import { RawClient } from './raw-client.ts';

const SECOND_NS = 1_000_000_000;
/** How long the mark file of a component that was killed keeps others from its directory. */
const MARK_FILE_TIMEOUT_NS = 11 * SECOND_NS;

const notes = defineService({
  name: 'notes',
  state: () => ({ texts: [] as string[] }),
  commands: { add: (state, text: string) => state.texts.push(text) },
}) as unknown as AnyService;

const ROWS = 250;
const sheets = table((row: { id: number; edits: number; text: string }) => row, {
  key: 'id',
  indexes: { byEdits: 'edits' },
});

/** Each call edits every page, so that a write that leaked into a snapshot would count twice after a restart. */
const book = defineService({
  name: 'book',
  state: () => ({ sheets, cover: '' }),
  commands: {
    add(state, text: string): number {
      state.cover += text === 'large cover' ? 'x'.repeat(600_000) : '';
      for (let id = state.sheets.size; id < ROWS; id++) {
        state.sheets.insert({ id, edits: 0, text: 'x'.repeat(id === 7 ? 60_000 : 2000) });
      }
      for (const { id, edits } of state.sheets.range()) {
        state.sheets.update(id, { edits: edits + 1 });
      }
      return state.sheets.byEdits.range().reduce((sum, { edits }) => sum + edits, 0) / ROWS;
    },
  },
}) as unknown as AnyService;

class Members {
  /** What copies of the service do: nothing yet, answer, or fail. */
  copies: 'wait' | 'answer' | 'fail' = 'wait';
  /** Whether there is memory for them. */
  hasRoom = true;
  /** The messages that were applied while a snapshot held pages. */
  overlaps: number = 0;
  /** How many were opened. */
  opened = 0;
  /** Which members have started from a snapshot. */
  readonly loaded = new Set<number>();
  readonly errors: string[] = [];
  readonly world = new SimulatedWorld({ seed: 3, idleNs: IDLE_NS });
  readonly cluster: SimulatedCluster;
  #clients = 0;
  #client!: RawClient;
  #sequence = 0;

  readonly #definition: AnyService;
  readonly #services: KitService[] = [];

  constructor(definition: AnyService = notes) {
    this.#definition = definition;
    this.cluster = SimulatedCluster.launch(this.world, {
      memberCount: 3,
      newService: (id) => this.#newService(id),
      onError: (_id, _component, error) => this.errors.push(String(error)),
      consensusModule: {
        snapshotsInBackground: true,
        leaderHeartbeatTimeoutNs: 2 * SECOND_NS,
        startupCanvassTimeoutNs: 4 * SECOND_NS,
      },
    });
  }

  /** Whether a snapshot of the leader has yet to write some of the present pages. */
  get holdsPages(): boolean {
    const pages = holdPages(this.#services[this.cluster.leader!.id]!.core.state.tables.values());
    return pages.filter((page) => --page.holders > 1).length > 0;
  }

  async open(): Promise<void> {
    this.#client = new RawClient(this.world, this.cluster, `10.0.1.${++this.#clients}`);
    this.#sequence = 0;
    await this.#client.open();
  }

  add(text: string): Promise<string> {
    return this.#client.call(++this.#sequence, [['add', text]], this.#sequence - 1);
  }

  async takeSnapshot(): Promise<void> {
    await this.until('a snapshot is requested', () => this.cluster.leader?.takeSnapshot() === true);
    this.world.run(SECOND_NS);
  }

  async until(what: string, condition: () => boolean): Promise<void> {
    assert(await this.world.settleUntil(condition, 60 * SECOND_NS), what);
  }

  async restart(): Promise<void> {
    for (const member of this.cluster.members) {
      member.kill();
    }
    this.world.run(MARK_FILE_TIMEOUT_NS);
    this.loaded.clear();
    for (const { id } of this.cluster.members) {
      this.cluster.start(id);
    }
    await this.open();
  }

  #newService(id: number): KitService {
    const members = this;
    const { loaded } = this;
    const thread: ServiceThread = {
      heap: { share: 0, collect() {} },
      runWithin: () => assert.fail('there is no query'),
      lackOfMemory: () => (members.hasRoom ? undefined : 'none is free'),
      openCopy: () => {
        this.opened++;
        let message: CopyMessage | undefined;
        return {
          position: 0,
          ask: ({ question }) => {
            assert.equal(question, WHOLE_STATE);
            message = { kind: 'answer', answer: service.answer(WHOLE_STATE), elapsedMs: 0, errors: [] };
          },
          take: () => {
            const failed: CopyMessage = { kind: 'failed', errors: [new AeronError('THREAD_ENDED', 'no memory')] };
            return this.copies === 'wait' ? undefined : this.copies === 'answer' ? message : failed;
          },
          close() {},
        };
      },
    };
    const service = new (class extends KitService {
      override onSessionMessage(...message: Parameters<KitService['onSessionMessage']>): void {
        members.overlaps += id === members.cluster.leader?.id && members.holdsPages ? 1 : 0;
        super.onSessionMessage(...message);
      }

      override onStart(cluster: Cluster, snapshot: Image | undefined): void {
        super.onStart(cluster, snapshot);
        if (snapshot !== undefined) {
          loaded.add(id);
        }
      }
    })(this.#definition, [], thread);
    this.#services[id] = service;
    return service;
  }
}

describe('members whose snapshots are taken by copies of the service', () => {
  it('answer calls meanwhile, and start again from the state at the position of the snapshot', async () => {
    const members = new Members();
    await members.open();
    await members.add('before');
    await members.takeSnapshot();
    assert.equal(members.opened, 3);
    assert.match(await members.add('meanwhile'), /\[\[0,2\]\]/);
    members.copies = 'answer';
    members.world.run(SECOND_NS);
    await members.restart();
    assert.match(await members.add('after'), /\[\[0,3\]\]/);
    assert.equal(members.loaded.size, 3);
    assert.deepEqual(members.errors, []);
  });

  it('take a snapshot again that was not complete when they were killed', async () => {
    const members = new Members();
    await members.open();
    await members.add('before');
    await members.takeSnapshot();
    await members.restart();
    assert.equal(members.loaded.size, 0);
    assert.equal(members.opened, 6);
    members.copies = 'answer';
    members.world.run(SECOND_NS);
    await members.restart();
    assert.match(await members.add('after'), /\[\[0,2\]\]/);
    assert.equal(members.loaded.size, 3);
  });

  it('take a snapshot themselves when the machine has no memory for a copy', async () => {
    const members = new Members();
    await members.open();
    members.hasRoom = false;
    await members.takeSnapshot();
    assert.equal(members.opened, 0);
    await members.restart();
    assert.equal(members.loaded.size, 3);
  });

  it('take the next one themselves when a copy has failed', async () => {
    const members = new Members();
    await members.open();
    members.copies = 'fail';
    await members.takeSnapshot();
    assert.match(members.errors.join('\n'), /could not take the snapshot at position \d+; .* itself.*no memory/);
    await members.takeSnapshot();
    assert.equal(members.opened, 3);
    await members.restart();
    assert.equal(members.loaded.size, 3);
  });
});

describe('members with tables', () => {
  const cases = [
    ['by themselves if the rest of the state is small', 'small cover', true, 0],
    ['with the rest of the state from a copy if that is large', 'large cover', true, 3],
    ['by themselves if there is no memory for a copy', 'large cover', false, 0],
  ] as const;
  for (const [how, text, hasRoom, opened] of cases) {
    it(`write the pages of one position while calls continue, ${how}`, async () => {
      const members = new Members(book);
      members.hasRoom = hasRoom;
      await members.open();
      await members.add(text);
      await members.until('a snapshot is requested', () => members.cluster.leader?.takeSnapshot() === true);
      await members.until('it has begun', () => members.holdsPages);
      await members.add('meanwhile');
      members.copies = 'answer';
      members.world.run(SECOND_NS);
      assert.deepEqual([members.opened, members.overlaps], [opened, 1]);
      await members.restart();
      assert.match(await members.add('after'), /\[\[0,3\]\]/);
      assert.deepEqual([members.loaded.size, members.errors], [3, []]);
    });
  }

  it('release the pages after a snapshot', async () => {
    const members = new Members(book);
    await members.open();
    await members.add('before');
    await members.takeSnapshot();
    assert.equal(members.holdsPages, false);
  });

  it('write the pages at a shutdown', async () => {
    const members = new Members(book);
    await members.open();
    await members.add('large cover');
    await members.until('a shutdown is requested', () => members.cluster.leader?.request('SHUTDOWN') === true);
    members.world.run(2 * SECOND_NS);
    await members.restart();
    assert.match(await members.add('after'), /\[\[0,2\]\]/);
    assert.deepEqual([members.loaded.size, members.opened], [3, 0]);
  });
});
