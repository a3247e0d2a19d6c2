import { SECOND_NS } from '../../../../src/agrona/internal.ts';
import { type SimulatedHost, SimulatedWorld } from '../../../../src/platform/simulated/mod.ts';
import { ARCHIVE_DIRECTORY, CLUSTER_DIRECTORY } from '../../../../src/simulation/member-components.ts';
import { SimulatedCluster } from '../../../../src/simulation/simulated-cluster.ts';
import { copyMember } from './copy-member.ts';

/** With more terms than most runs have, the foreign log counts as the newest one. */
const TERMS = 6;
const DIRECTORIES = [CLUSTER_DIRECTORY, ARCHIVE_DIRECTORY];

/** The directories of a member of another cluster, which has run in a world of its own. */
export class ForeignVolume {
  readonly #source: SimulatedHost;

  constructor(seed: number) {
    const world = new SimulatedWorld({ seed: seed + 1 });
    const newService = () => ({ onStart() {}, onSessionMessage() {}, onTakeSnapshot() {} });
    const cluster = SimulatedCluster.launch(world, { memberCount: 1, newService });
    const member = cluster.members[0]!;
    for (let term = 1; term <= TERMS; term++) {
      world.runUntil(() => member.isLeader, 60 * SECOND_NS);
      member.stop();
      if (term < TERMS) {
        cluster.start(0);
      }
    }
    this.#source = member.host;
  }

  /** Puts the volume in the place of the directories of a dead member. Returns a function that brings those back. */
  mount(host: SimulatedHost): () => void {
    move(host, '', '.own');
    copyMember(this.#source, host);
    return () => move(host, '.own', '');
  }
}

function move(host: SimulatedHost, fromSuffix: string, toSuffix: string): void {
  const operator = host.process('operator');
  const { files } = operator.platform;
  for (const directory of DIRECTORIES) {
    files.removeTree(directory + toSuffix);
    files.rename(directory + fromSuffix, directory + toSuffix);
  }
  files.syncDirectory('/');
  operator.kill();
}
