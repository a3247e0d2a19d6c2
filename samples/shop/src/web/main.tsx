import { useQuery } from 'aeron-ts/kit/react';
import { StrictMode } from 'react';
import { createRoot } from 'react-dom/client';
import { Basket } from './basket.tsx';
import { client, messageOf } from './client.ts';
import { Login, Logout } from './login.tsx';
import { Orders } from './orders.tsx';
import { SeatMap } from './seat-map.tsx';
import './style.css';

function Shop({ user }: { user: string | undefined }) {
  const seats = useQuery(client, 'seats');
  const holds = useQuery(client, 'myHolds', undefined, { enabled: user !== undefined });
  const error = seats.error ?? holds.error;
  return (
    <>
      <header>
        <div>
          <p className="date">Friday · 20:00 · Main hall</p>
          <h1>The Quorum Quartet</h1>
        </div>
        {user !== undefined && <Logout user={user} />}
      </header>
      {error && <p role="alert">{messageOf(error)}</p>}
      <main>
        <SeatMap seats={seats.data} mine={holds.data?.map(({ seat }) => seat)} />
        <aside>
          {user === undefined ? (
            <Login />
          ) : (
            <>
              <Basket holds={holds.data ?? []} seats={seats.data ?? []} />
              <Orders />
            </>
          )}
        </aside>
      </main>
    </>
  );
}

const root = createRoot(document.getElementById('root')!);

async function render(): Promise<void> {
  const me: { id: string } | null = await (await fetch('/me')).json();
  root.render(
    <StrictMode>
      <Shop user={me?.id} />
    </StrictMode>,
  );
}

// A new connection has the current cookie, which another tab may have changed.
client.on('connected', () => render().catch(console.error));
void render();
