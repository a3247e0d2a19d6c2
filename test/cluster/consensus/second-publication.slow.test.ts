import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { AtomicBuffer, SECOND_NS } from '../../../src/agrona/internal.ts';
import type { Publication } from '../../../src/client/mod.ts';
import { IngressSessionDecorator } from '../../../src/cluster/client/mod.ts';
import type { AeronCluster } from '../../../src/cluster/mod.ts';
import { issue, MEMBER } from '../../security/keys.ts';
import { TextService } from '../text-service.ts';
import { Site, type SiteClient } from './session-site.ts';

const newService = () => new TextService(() => {});

/** Sends a text in the name of a session, and gives the leader time to handle it. */
function say(sender: SiteClient, publication: Publication, session: AeronCluster, text: string): void {
  const message = AtomicBuffer.ofString(text);
  const decorator = new IngressSessionDecorator(session.clusterSessionId, session.leadershipTermId);
  sender.site.until(() => decorator.offer(publication, message, 0, message.capacity) > 0);
  sender.site.pass(SECOND_NS / 5);
}

describe("a session's second publication", () => {
  for (const isSecured of [false, true]) {
    it(`is accepted only from the driver of its client, ${isSecured ? 'with' : 'without'} transport security`, () => {
      const site = new Site({ newService }, isSecured ? MEMBER : undefined);
      const clientOf = (name: 'ada' | 'eve') => site.client(isSecured ? issue(`client:${name}`) : undefined);
      const ada = clientOf('ada');
      const strangers = [clientOf('eve'), clientOf('ada')];
      const round = () => {
        const second = ada.addPublication();
        say(ada, second, ada.session, 'add 1');
        for (const stranger of strangers) {
          say(stranger, stranger.addPublication(), ada.session, 'add 1000');
        }
        const neighbour = ada.openSession();
        say(ada, neighbour.ingressPublication!, ada.session, 'add 1000');
        neighbour.close();
        say(ada, ada.session.ingressPublication!, ada.session, 'add 1');
        second.close();
        site.pass(3 * SECOND_NS);
        say(ada, ada.session.ingressPublication!, ada.session, 'add 1');
      };
      round();
      site.leader.kill();
      site.settle();
      round();
      assert.deepEqual(
        ada.texts.filter((text) => text.startsWith('sum')),
        [1, 2, 3, 4, 5, 6].map((sum) => `sum ${sum}`),
      );
      assert.equal(site.errors.filter((text) => text.includes('session of another client')).length, 6);
    });
  }

  it('is refused with acceptSecondPublications: false', () => {
    const ada = new Site({ newService, memberCount: 1, consensusModule: { acceptSecondPublications: false } }).client();
    say(ada, ada.addPublication(), ada.session, 'add 1000');
    say(ada, ada.session.ingressPublication!, ada.session, 'add 1');
    assert.equal(ada.texts.at(-1), 'sum 1');
  });
});
