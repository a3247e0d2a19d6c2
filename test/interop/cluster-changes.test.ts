import { afterEach, describe, it } from 'node:test';
import { MixedCluster } from './mixed-cluster.ts';
import { Stage } from './stage.ts';

describe('a leader beside members of Java', () => {
  const stage = new Stage();
  afterEach(() => stage.clear());

  it('hands over to them, and says what they cannot do', { timeout: 300_000 }, async () => {
    const cluster = new MixedCluster(stage, ['typescript', 'java', 'java']);
    try {
      cluster.start();
      await cluster.connect();
      await cluster.handOver();
    } catch (error) {
      throw new Error(`${error}\n${cluster.describe()}`, { cause: error });
    }
  });

  it('gets another member and loses it again, by restarts that a command checks', { timeout: 600_000 }, async () => {
    const cluster = new MixedCluster(stage, ['java', 'typescript', 'java', 'java']);
    try {
      cluster.start(3);
      await cluster.changeByRestarts(3, 4);
      await cluster.changeByRestarts(4, 3);
    } catch (error) {
      throw new Error(`${error}\n${cluster.describe()}`, { cause: error });
    }
  });
});
