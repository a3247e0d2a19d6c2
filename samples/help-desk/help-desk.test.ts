import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { Rejection } from 'aeron-ts/kit';
import { mockCluster } from 'aeron-ts/kit/testing';
import { helpDesk, type Ticket } from './help-desk.ts';

/** Has 60 old tickets of the maximum length and an open one. Each of the errors interrupts one attempt after its first row. */
function deskWithBacklog(...errors: Error[]) {
  const archived = new Map<number, Ticket>();
  function archive(batch: Ticket[]): void {
    for (const ticket of batch) {
      if (ticket.revision > (archived.get(ticket.id)?.revision ?? 0)) archived.set(ticket.id, ticket);
      if (errors.length > 0) throw errors.shift();
    }
  }
  const desk = mockCluster(helpDesk, { effects: { archive } });
  const closed = Array.from({ length: 60 }, (_, index) =>
    desk.edit({ id: desk.open('').id, text: String(index).padEnd(500, '語'), isClosed: true }),
  );
  const open = desk.open('still open');
  desk.advance('30d');
  desk.startArchiving(undefined, { credential: 'operator:ada' });
  const work = async () => {
    for (let hours = 0; hours < 6; hours++) {
      desk.advance('1h');
      await desk.runEffects();
    }
  };
  return { desk, archived, closed, open, work };
}

describe('The help desk', () => {
  it('deletes nothing and queues one batch while there is no worker', () => {
    const { desk } = deskWithBacklog();
    desk.advance('5h');
    assert.deepEqual([desk.state.tickets.size, desk.effects.length], [61, 1]);
  });

  it('archives every old ticket although the database fails in the middle of batches', async () => {
    const { desk, archived, closed, open, work } = deskWithBacklog(new Error('timeout'), new Rejection('DISK_FULL'));
    await work();
    assert.deepEqual([[...archived.values()], [...desk.state.tickets]], [closed, [open]]);
    assert.equal(desk.open('a new id').id, 62);
  });

  it('keeps a ticket that changes while it is being archived, and archives it again later', async () => {
    const { desk, archived, work } = deskWithBacklog();
    desk.advance('1h');
    const edited = desk.edit({ id: 1, text: 'one more thing', isClosed: true });
    await work();
    assert.deepEqual([desk.ticket(1), archived.get(1)?.revision], [edited, 2]);
    desk.advance('30d');
    await work();
    assert.deepEqual([desk.ticket(1), archived.get(1)], [undefined, edited]);
  });
});
