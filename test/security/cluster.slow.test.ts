import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { AtomicBuffer, DEFAULT_AUTHENTICATOR, encodePrincipal, SECOND_NS } from '../../src/agrona/internal.ts';
import {
  AdminResponseCode,
  MessageHeaderEncoder,
  RequestVoteEncoder,
  SessionCloseRequestEncoder,
} from '../../src/cluster/codecs/mod.ts';
import { ElectionState } from '../../src/cluster/protocol/mod.ts';
import { copyFromCluster } from '../../src/operations/backup/mod.ts';
import { MARKER } from './capture.ts';
import { FOREIGN, issue, MEMBER } from './keys.ts';
import { SecuredCluster } from './secured-cluster.ts';

const ADA = issue('client:ada');
const EVE = issue('client:eve');
const OPERATOR = issue('operator:ops');

/** Offers a message on a new stream. Returns whether the receiver has accepted the stream. */
function offer(
  site: SecuredCluster,
  { aeron, until }: ReturnType<SecuredCluster['host']>,
  endpoint: string,
  streamId: number,
  message = AtomicBuffer.allocate(64),
): boolean {
  const id = aeron.asyncAddExclusivePublication(`aeron:udp?endpoint=${endpoint}`, streamId);
  const publication = until(() => aeron.getExclusivePublication(id));
  const isSent = site.world.runUntil(() => publication.offer(message) > 0, SECOND_NS);
  site.world.run(SECOND_NS / 2);
  return isSent;
}

describe('A secured cluster', () => {
  it('sends no plain text and repeats no nonce under load, through a slow handler, a failover, a restart and a backup', async () => {
    const site = new SecuredCluster(MEMBER);
    const { cluster, capture } = site;
    const finish = site.load(await site.host(ADA).connect(), MARKER);
    await site.pass(1);
    const leader = cluster.leader!;
    const term = leader.leadershipTermId;
    leader.beBusy(2.5 * SECOND_NS);
    await site.pass(5);
    assert.deepEqual(
      cluster.members.map((each) => each.leadershipTermId),
      [term, term, term],
    );
    leader.kill();
    await site.pass(3);
    leader.removeMarkFiles();
    cluster.start(leader.id);
    site.awaitActive();
    const operator = site.host(OPERATOR);
    assert(operator.run(copyFromCluster(operator.asking, '/backup', undefined)).log.position > 0);
    await finish();
    assert(capture.standInCount > 100);
    assert.deepEqual([capture.markerCount, capture.plainCount, capture.repeatedNonces], [0, 0, 0]);
    assert.deepEqual(
      site.warnings.filter((text) => !text.includes('no service')),
      [],
    );
  });

  it('turns security on, rotates all keys and revokes a client, without a failed call', async () => {
    const site = new SecuredCluster(undefined);
    const { cluster, capture } = site;
    assert.equal(site.warnings.filter((text) => /member-0 .*without encryption/.test(text)).length, 1);
    const old = await site.host(undefined).connect();
    let finish = site.load(old, MARKER);
    for (const member of cluster.members) {
      member.stop();
      await site.pass(2);
      site.deploy(member.host.name, { ...MEMBER, allowPlaintext: true });
      cluster.start(member.id);
      await site.pass(2);
      site.awaitActive();
    }
    await finish();
    await site.settled(old.close());
    const { markerCount } = capture;
    assert(markerCount > 0, 'the capture sees plain text');

    const host = site.host(ADA);
    const client = await host.connect();
    const term = cluster.leader!.leadershipTermId;
    const deployToMembers = async (credentials: typeof MEMBER) => {
      for (const member of cluster.members) {
        site.deploy(member.host.name, credentials);
        await site.pass(1.2);
      }
    };
    finish = site.load(client, MARKER);
    await deployToMembers(MEMBER);
    const both = { ...MEMBER, secrets: [...FOREIGN.secrets, ...MEMBER.secrets] };
    site.deploy(host.address, issue('client:ada', both));
    await deployToMembers(both);
    await deployToMembers(FOREIGN);
    await finish();
    assert.deepEqual([cluster.leader!.leadershipTermId, capture.markerCount], [term, markerCount]);
    for (const stale of [undefined, ADA]) {
      await assert.rejects(site.host(stale).connect({ giveUpAfter: '1s' }), /AERON_CREDENTIALS/);
    }

    await deployToMembers({ ...FOREIGN, revoked: [ADA.id] });
    let isAnswered = false;
    client.note('late').then(
      () => {
        isAnswered = true;
      },
      () => {},
    );
    await site.pass(2);
    assert(!isAnswered);
    assert.match(site.warnings.join('\n'), /10\.0\.1\.2 .*client:ada, which was revoked/);
  });

  it('does not restart a member that has lost its credentials', async () => {
    const site = new SecuredCluster(MEMBER, 1);
    const member = site.cluster.leader!;
    member.kill();
    await site.pass(11);
    site.deploy(member.host.name, undefined);
    assert.throws(() => site.cluster.start(member.id), /last ran with credentials/);
  });

  it('goes on without a member that has no credentials, and tells both sides', async () => {
    const site = new SecuredCluster(MEMBER);
    const member = site.cluster.members.find(({ isLeader }) => !isLeader)!;
    member.stop();
    site.deploy(member.host.name, undefined);
    site.allowsUnsecured = true;
    site.cluster.start(member.id);
    await site.pass(3);
    assert.equal(await site.settled((await site.host(ADA).connect()).note(MARKER)), `1 ${MARKER}`);
    assert.deepEqual([member.electionState === ElectionState.CLOSED, site.capture.markerCount], [false, 0]);
    assert.match(site.warnings.join('\n'), new RegExp(`member-${member.id} .*this side has no credentials`));
    assert.match(site.warnings.join('\n'), new RegExp(`dropped plain text from 10.0.0.${member.id + 1}`));
  });

  it('keeps clients away from consensus and archive, and takes vote requests only from members', () => {
    const site = new SecuredCluster(MEMBER);
    const leader = site.cluster.leader!;
    const host = `10.0.0.${leader.id + 1}`;
    const down = site.cluster.members[(leader.id + 1) % 3]!;
    down.kill();
    site.world.run(11 * SECOND_NS);
    const request = AtomicBuffer.allocate(64);
    new RequestVoteEncoder()
      .wrapAndApplyHeader(request, 0, new MessageHeaderEncoder())
      .logLeadershipTermId(0)
      .logPosition(2 ** 20)
      .candidateTermId(9)
      .candidateMemberId(down.id);
    const outcomes = [EVE, OPERATOR, MEMBER].map((credentials) => {
      const sender = site.host(credentials);
      const term = leader.leadershipTermId;
      const reached = [offer(site, sender, `${host}:9001`, 10), offer(site, sender, `${host}:9003`, 108, request)];
      return [...reached, !leader.isLeader || leader.leadershipTermId !== term];
    });
    assert.deepEqual(outcomes, [
      [false, false, false],
      [true, true, false],
      [true, true, true],
    ]);
  });

  it('runs the admin request of an operator, and not that of a client', () => {
    const site = new SecuredCluster(MEMBER, 1);
    const codes = [EVE, OPERATOR].map((credentials) => {
      const host = site.host(credentials);
      let code: number | undefined;
      const session = host.openSession({
        egressListener: {
          onMessage() {},
          onAdminResponse: (_session, _id, _type, responseCode) => {
            code = responseCode;
          },
        },
      });
      session.sendAdminRequestToTakeASnapshot(1n);
      return host.until(() => {
        session.pollEgress();
        return code;
      });
    });
    assert.deepEqual(codes, [AdminResponseCode.UNAUTHORISED_ACCESS, AdminResponseCode.OK]);
  });

  it('lets only the same credential continue a session after a failover', () => {
    const site = new SecuredCluster(MEMBER);
    const { clusterSessionId } = site.host(ADA).openSession();
    site.world.run(SECOND_NS / 5);
    site.cluster.leader!.stop();
    site.awaitActive();
    site.world.run(SECOND_NS / 2);
    const leader = site.cluster.leader!;
    const request = AtomicBuffer.allocate(64);
    new SessionCloseRequestEncoder()
      .wrapAndApplyHeader(request, 0, new MessageHeaderEncoder())
      .leadershipTermId(leader.leadershipTermId!)
      .clusterSessionId(clusterSessionId);
    const refusals = [EVE, ADA].map((credentials) => {
      const host = site.host(credentials);
      assert(offer(site, host, `10.0.0.${leader.id + 1}:9002`, 101, request));
      return site.errors.some((text) => text.includes(host.address) && text.includes('session of another client'));
    });
    assert.deepEqual(refusals, [true, false]);
  });

  it('sends the answers of a session to no other credential, whatever channel its client names', () => {
    const site = new SecuredCluster(MEMBER, 1);
    const host = site.host(ADA);
    const session = host.openSession({ egressChannel: `aeron:udp?endpoint=${host.address}:0|admit=any` });
    site.deploy(host.address, EVE);
    site.world.run(3 * SECOND_NS);
    assert.match(site.warnings.join('\n'), /member-0 .*client:eve: the channel does not admit it/);
    session.close();
    assert.throws(() => site.host(EVE).openSession({ egressChannel: 'aeron:ipc', messageTimeoutNs: SECOND_NS }));
    assert.match(site.errors.join('\n'), /client:eve must use a UDP channel/);
  });

  it('tells handlers the credential, and asks a custom authenticator only about clients', async () => {
    const withPrincipal = (principal: Uint8Array) => ({
      authenticatorSupplier: (): typeof DEFAULT_AUTHENTICATOR => ({
        ...DEFAULT_AUTHENTICATOR,
        onConnectedSession: (session) => void session.authenticate(principal),
      }),
    });
    const site = new SecuredCluster(MEMBER, 1, withPrincipal(Uint8Array.of(7)));
    const who = async (peer: string) => site.settled((await site.host(issue(peer)).connect()).who(undefined));
    assert.deepEqual(await who('client:ada'), ['client', 'ada', 7]);
    assert.deepEqual(await who('operator:ops'), ['operator', 'ops']);
    const unsecured = new SecuredCluster(undefined, 1, withPrincipal(encodePrincipal('operator:ops')));
    await assert.rejects(unsecured.host(undefined).connect(), { code: 'AUTHENTICATION_REJECTED' });
  });
});
