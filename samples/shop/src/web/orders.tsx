import { usePages } from 'aeron-ts/kit/react';
import { client, messageOf, money } from './client.ts';

export function Orders() {
  const { data: orders, error, hasMore, isLoadingMore, loadMore } = usePages(client, 'myOrders');
  return (
    <section className="card">
      <h2>Your orders</h2>
      {error && <p role="alert">{messageOf(error)}</p>}
      {orders?.length === 0 && <p className="hint">No orders yet.</p>}
      <ul className="lines" aria-live="polite">
        {orders?.map(({ id, seats, amount, status }) => (
          <li key={id} className="order">
            <b>{seats.join(', ')}</b>
            <span className="hint">{money(amount)}</span>
            <span className={`status ${status}`}>{status}</span>
          </li>
        ))}
      </ul>
      {hasMore && (
        <button type="button" disabled={isLoadingMore} onClick={loadMore}>
          Show older orders
        </button>
      )}
    </section>
  );
}
