import { useCommand } from 'aeron-ts/kit/react';
import type { Seat } from '../shop.ts';
import { client, messageOf, money } from './client.ts';

/** `mine` is undefined for a visitor, who can only look. */
export function SeatMap({ seats, mine }: { seats: Seat[] | undefined; mine: string[] | undefined }) {
  const hold = useCommand(client, 'hold');
  const release = useCommand(client, 'release');
  if (seats === undefined) return <section className="card hint">Loading seats…</section>;
  const rows = [...new Set(seats.map(({ row }) => row))].map((row) => seats.filter((seat) => seat.row === row));
  const error = hold.error ?? release.error;
  const button = ({ id, number, status }: Seat) => {
    const isMine = mine?.includes(id) === true;
    return (
      <button
        key={id}
        type="button"
        className={`seat ${isMine ? 'mine' : status}`}
        aria-label={`Seat ${id}`}
        aria-pressed={isMine}
        disabled={mine === undefined || (!isMine && status !== 'free')}
        onClick={() => (isMine ? release : hold).run({ seat: id })}
      >
        {number}
      </button>
    );
  };
  return (
    <section className="card" aria-busy={hold.isPending || release.isPending}>
      <div className="stage">Stage</div>
      <div className="rows">
        {rows.map((row) => (
          <div className="row" key={row[0].row}>
            <b>{row[0].row}</b>
            {row.map(button)}
            <span className="hint">{money(row[0].price)}</span>
          </div>
        ))}
      </div>
      <ul className="legend">
        <li>
          <i className="free" /> {seats.filter(({ status }) => status === 'free').length} free
        </li>
        <li>
          <i className="mine" /> Your choice
        </li>
        <li>
          <i className="held" /> On hold
        </li>
        <li>
          <i className="sold" /> Sold
        </li>
      </ul>
      {error && <p role="alert">{messageOf(error)}</p>}
    </section>
  );
}
