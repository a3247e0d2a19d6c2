import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { type Explanation, explain, readMaterial } from '../../../src/observe/mod.ts';
import { SITUATIONS } from './situations.ts';
import { EVENT_LOG, Stage } from './stage.ts';

const DIRECTORIES = ['/dev/shm/aeron', '/archive', '/cluster'];

interface Expected {
  readonly leadership: string;
  readonly sentence: RegExp;
  /** What else is said, by cause. */
  readonly also?: readonly string[];
  /** The causes that event logs alone show. */
  readonly fromLogs: readonly string[];
}

const EXPECTED: Readonly<Record<keyof typeof SITUATIONS, Expected>> = {
  'quorum lost': {
    leadership: 'There is no leader; member 0 looks for one.',
    sentence: /^No leader can be elected: 2 of 3 members have to agree, but only member 0 can be reached\.$/,
    also: ['ended member', 'ended member', 'election'],
    fromLogs: ['quorum lost', 'election'],
  },
  'split vote': {
    leadership: 'There is no leader; members 0, 1 and 2 look for one.',
    sentence: /^The votes were split: members 0, 1 and 2 were candidates for term 0 at the same time/,
    also: ['no leader'],
    fromLogs: ['split vote'],
  },
  'one-way link': {
    leadership: 'Member 0 leads.',
    sentence: /^Messages from member 0 do not reach member 1, but those in the other direction arrive\.$/,
    also: ['election'],
    fromLogs: ['one-way link', 'election'],
  },
  'wrong members string': {
    leadership: 'Member 0 leads.',
    sentence:
      /^Member 2 sends to 10\.0\.1\.1:9003 and 10\.0\.1\.2:9003, where no member listens, and nothing to members 0 and 1\.$/,
    // Logs only show that it is not heard.
    fromLogs: ['one-way link'],
  },
  'slow disk': {
    leadership: 'Member 0 leads.',
    sentence: /^The disk of member 0 is slow: a single write of its archive took 1500ms\.$/,
    fromLogs: [],
  },
  'version mismatch': {
    leadership: 'Member 0 leads.',
    sentence: /^Member 2 cannot join: its application has version 2\.0\.0, and the log is of version 0\.0\.1\.$/,
    fromLogs: [],
  },
  'purged log': {
    leadership: 'Member 0 leads.',
    sentence: /^A member cannot catch up: it needs the log from position 256, which was purged up to 262144\.$/,
    fromLogs: [],
  },
  'full disk': {
    leadership: 'Member 0 leads.',
    sentence: /^Member 1 has no space left on its disk\.$/,
    also: ['election', 'filling disk'],
    fromLogs: ['full disk', 'election'],
  },
  'paused process': {
    leadership: 'Member 1 leads.',
    sentence:
      /^Member 0 is suspended or blocked: process \d+ exists, but has sent no heartbeat since 2026-01-01 00:00:01/,
    also: ['election'],
    fromLogs: ['election'],
  },
  'client with wrong egress': {
    leadership: 'Member 0 leads.',
    sentence: /^Session 1 was never opened: member 0 could not connect to the response channel of its client\.$/,
    fromLogs: ['client with wrong egress'],
  },
};

function explainFrom(members: Stage['members'], paths: readonly string[]): Explanation {
  return explain(members.map(({ host }) => readMaterial(host.process('reader').platform, paths)));
}

describe('aeron explain, for simulated members, names the cause of', () => {
  for (const [name, begin] of Object.entries(SITUATIONS)) {
    it(name, async () => {
      const { also = [], fromLogs, leadership, sentence } = EXPECTED[name as keyof typeof SITUATIONS];
      const stage = await begin();
      const all = explainFrom(stage.members, [...DIRECTORIES, EVENT_LOG]);
      assert.equal(all.leadership, leadership);
      assert.deepEqual(
        all.findings
          .map(({ cause }) => cause)
          .filter((cause) => cause !== 'recent errors')
          .toSorted(),
        [name, ...also].toSorted(),
      );
      const finding = all.findings.find(({ cause }) => cause === name)!;
      assert.match(finding.sentence, sentence);
      assert(finding.evidence.length > 0);
      assert.deepEqual(all.unknown, []);

      const logged = explainFrom(stage.members, [EVENT_LOG]);
      assert.equal(logged.leadership, leadership);
      assert.deepEqual(
        logged.findings.map(({ cause }) => cause),
        fromLogs,
      );
      assert.match(logged.unknown.join(), /^There are no files of members 0, 1 and 2/);

      const isLeaderless = leadership.startsWith('There is no leader');
      for (const member of stage.members) {
        const seen = explainFrom([member], DIRECTORIES).leadership;
        assert.doesNotMatch(seen, isLeaderless ? / leads|There is a leader/ : /There is no leader/);
      }
    });
  }

  it('a busy service, while it works and afterwards, and does not call the disk or the process slow', async () => {
    const stage = new Stage();
    await stage.leader();
    const client = await stage.client();
    const { scheduler } = stage.world.host('observer', { addresses: ['10.0.0.50'] }).process('observer').platform;
    const during: Explanation[] = [];
    for (const seconds of [4, 15]) {
      scheduler.after(seconds * 1000, () => during.push(explainFrom(stage.members, DIRECTORIES)));
    }
    client.send('work 20').catch(() => {});
    await stage.pass(40);
    const [after4s, after15s, afterwards] = [...during, explainFrom(stage.members, DIRECTORIES)].map(({ findings }) =>
      // The others have begun to elect another leader, and then run the same.
      findings.filter(({ cause }) => cause !== 'unfinished election').map(({ sentence }) => sentence),
    );
    const busyFor = (time: string, who: string) =>
      `Service 0 has been busy with onSessionMessage for ${time} on ${who}: everything else in its thread waits.`;
    // The leader is blocked before it announces the commit, so the others apply the call after they have replaced it.
    assert.deepEqual(after4s, [busyFor('4.0 s', 'member 0')]);
    assert.deepEqual(after15s, [busyFor('15 s', 'members 0, 1 and 2')]);
    assert.deepEqual(afterwards!.slice(1), ['Member 0 is unhealthy.']);
    assert.match(afterwards![0]!, /^Service 0 has taken up to 2\d s for onSessionMessage on members 0, 1 and 2: /);
    await stage.pass(35);
    assert.deepEqual(
      explainFrom(stage.members, DIRECTORIES).findings.map(({ cause }) => cause),
      ['slow service'],
    );
  });

  it('a pause that is over', async () => {
    const stage = await SITUATIONS['paused process']();
    stage.members[0]!.resume();
    await stage.pass(5);
    for (const paths of [[...DIRECTORIES, EVENT_LOG], [EVENT_LOG]]) {
      assert.deepEqual(
        explainFrom(stage.members, paths).findings.map(({ sentence }) => sentence),
        [
          'Member 0 was suspended or blocked while it was the leader of term 0, so the others elected a new one.',
          'Members 1 and 2 started an election after term 0, which member 0 led: there was no heartbeat of the leader for leaderHeartbeatTimeoutNs.',
          'Member 0 started an election after term 0, which member 0 led: other members had started a newer term.',
        ],
      );
    }
  });
});
