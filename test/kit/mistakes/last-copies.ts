import assert from 'node:assert/strict';
import { NodeStateFile } from '../../../src/cluster/files/mod.ts';
import { type NoteSite, onMachineOf } from './note-site.ts';

/** Checks that no member deletes the last copy of an acknowledged note. It reads their disks, and trusts no report. */
export class LastCopies {
  /** The notes that faults have destroyed, or left only with a minority that cannot know that they were committed. */
  readonly excused = new Set<string>();
  readonly #site: NoteSite;

  constructor(site: NoteSite) {
    this.#site = site;
  }

  check(): void {
    const disks = this.#site.cluster.members.map((member) => this.#site.notesOn(member));
    const lost = this.#owed.filter((note) => !disks.some(({ live, aside }) => live.has(note) || aside.has(note)));
    assert.deepEqual(lost, [], 'a member has deleted the last copy of an acknowledged note');
  }

  /** Runs a fault that may destroy data. No time may pass in it. */
  around(fault: () => void): void {
    const site = this.#site;
    const { members } = site.cluster;
    this.check();
    fault();
    const disks = members.map((member) => ({
      ...site.notesOn(member),
      committed: onMachineOf(member, (platform, { clusterDir }) =>
        NodeStateFile.commitPositionIn(platform, clusterDir),
      ),
    }));
    for (const note of this.#owed) {
      const holders = disks.filter(({ live }) => live.has(note));
      const isKnown = holders.some(({ committed = 0 }) => committed >= site.acknowledged.get(note)!);
      if (!(isKnown || 2 * holders.length > members.length || disks.some(({ aside }) => aside.has(note)))) {
        this.excused.add(note);
      }
    }
  }

  get #owed(): string[] {
    return [...this.#site.acknowledged.keys()].filter((note) => !this.excused.has(note));
  }
}
