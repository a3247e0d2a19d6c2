import { useEffect, useState } from 'preact/hooks';
import { type ConsoleView, History, patched } from '../view/mod.ts';
import type { Parameters } from './route.ts';

const RETRY_MS = 2_000;
/** The time without data after which the console is considered unreachable. It sends something every second. */
const SILENCE_MS = 4_000;

/** The current view of the console, and its history. */
export interface Live {
  readonly view: ConsoleView;
  /** The previous view, for the computation of rates. */
  readonly before: ConsoleView;
  readonly history: History;
  /** How long the console has been unreachable, in milliseconds; 0 while it responds. */
  readonly silentMs: number;
}

export interface PageProps extends Live {
  readonly parameters: Parameters;
}

/** Subscribes to the console. Returns undefined until the first data has arrived. */
export function useLive(): Live | undefined {
  const [live, setLive] = useState<Live>();
  useEffect(() => {
    let source: EventSource | undefined;
    let heardMs = performance.now();
    let newest: Live | undefined;
    const show = (next: Live) => setLive((newest = next));

    const connect = async () => {
      try {
        const response = await fetch('history');
        if (response.status === 401) {
          location.reload(); // The console has restarted, and asks for a new login.
        }
        const history = new History(await response.json());
        source = new EventSource('live');
        source.onmessage = ({ data }) => {
          heardMs = performance.now();
          const before = newest?.view;
          const view = patched(before, JSON.parse(data)) as ConsoleView;
          history.add(view);
          show({ view, before: before ?? view, history, silentMs: 0 });
        };
        source.onerror = reconnect;
      } catch {
        reconnect();
      }
    };
    const reconnect = () => {
      source?.close();
      setTimeout(connect, RETRY_MS);
    };
    const timer = setInterval(() => {
      const silentMs = performance.now() - heardMs;
      if (newest !== undefined && silentMs > SILENCE_MS) {
        show({ ...newest, silentMs });
      }
    }, 1_000);
    void connect();
    return () => {
      clearInterval(timer);
      source?.close();
    };
  }, []);
  return live;
}
