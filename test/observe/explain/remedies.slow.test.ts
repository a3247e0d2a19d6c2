import { describe, it } from 'node:test';
import { DiagnosedCluster } from './diagnosed-cluster.ts';
import { REMEDIES } from './remedies.ts';

describe('Doctor, explain and the console show the same finding until its advice is followed', () => {
  for (const [cause, begin, play] of REMEDIES) {
    it(cause, async () => {
      const stage = await begin();
      const cluster = new DiagnosedCluster(stage, cause);
      const [leader, second, third] = stage.members.toSorted((a, b) => Number(b.isLeader) - Number(a.isLeader));
      await play({ cluster, stage, members: [leader!, second!, third!] });
      await cluster.recovers();
      await stage.client();
    });
  }
});
