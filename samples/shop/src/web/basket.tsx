import { useCommand } from 'aeron-ts/kit/react';
import { useEffect, useState } from 'react';
import type { Seat } from '../shop.ts';
import { client, messageOf, money } from './client.ts';

export function Basket({ holds, seats }: { holds: { seat: string; until: number }[]; seats: Seat[] }) {
  const buy = useCommand(client, 'buy');
  const [card, setCard] = useState('accepted');
  const priceOf = (seat: string) => seats.find(({ id }) => id === seat)?.price ?? 0;
  return (
    <section className="card">
      <h2>Your seats</h2>
      {holds.length === 0 ? (
        <p className="hint">Choose a seat. We hold it while you pay.</p>
      ) : (
        <>
          <ul className="lines">
            {holds.map(({ seat, until }) => (
              <li key={seat}>
                <b>{seat}</b>
                <Countdown until={until} />
                {money(priceOf(seat))}
              </li>
            ))}
          </ul>
          <label>
            Test card
            <select value={card} onChange={({ target }) => setCard(target.value)}>
              <option value="accepted">Accepted</option>
              <option value="declined">Declined</option>
            </select>
          </label>
          <button type="button" className="primary" disabled={buy.isPending} onClick={() => buy.run({ card })}>
            Pay {money(holds.reduce((sum, { seat }) => sum + priceOf(seat), 0))}
          </button>
        </>
      )}
      {buy.error && <p role="alert">{messageOf(buy.error)}</p>}
    </section>
  );
}

function Countdown({ until }: { until: number }) {
  const [now, setNow] = useState(Date.now);
  useEffect(() => {
    const timer = setInterval(() => setNow(Date.now()), 1000);
    return () => clearInterval(timer);
  }, []);
  const seconds = Math.max(0, Math.round((until - now) / 1000));
  return (
    <span className="hint">
      held for {Math.floor(seconds / 60)}:{String(seconds % 60).padStart(2, '0')}
    </span>
  );
}
