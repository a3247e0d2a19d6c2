import { afterEach, describe, it } from 'node:test';
import { MixedCluster } from './mixed-cluster.ts';
import { type Language, Stage } from './stage.ts';

async function killAndSwap(cluster: MixedCluster): Promise<void> {
  cluster.start();
  await cluster.connect();
  await cluster.add();
  await cluster.replaceLeaderByOther();
  await cluster.replaceLeaderByOther();
  await cluster.snapshot();
  await cluster.end();

  cluster.swapLanguages();
  cluster.start();
  await cluster.hasRecovered();
  await cluster.connect();
  await cluster.add();
  await cluster.replaceLeader();
  await cluster.snapshot();
  await cluster.end();
}

describe('three whole members of both languages', () => {
  let stage = new Stage();
  afterEach(async () => {
    await stage.clear();
    stage = new Stage();
  });

  const proportions: (readonly Language[])[] = [
    ['typescript', 'java', 'java'],
    ['java', 'typescript', 'typescript'],
  ];
  for (const languages of proportions) {
    it(`continue when leaders of either language die, and exchange their disks: ${languages.join(', ')}`, {
      timeout: 600_000,
    }, async () => {
      const cluster = new MixedCluster(stage, languages);
      try {
        await killAndSwap(cluster);
      } catch (error) {
        throw new Error(`${error}\n${cluster.describe()}`, { cause: error });
      }
    });
  }
});
