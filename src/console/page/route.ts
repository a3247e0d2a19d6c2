import { useEffect, useState } from 'preact/hooks';

/** What a page shows, apart from its name. It is in the URL, so that it can be passed on and the back button works. */
export interface Parameters {
  /** The directory to read; by default the best one. */
  readonly in?: string | undefined;
  readonly path?: string | undefined;
  readonly sql?: string | undefined;
  /** The moment of a state: a position of the log, or a time in milliseconds since 1970. */
  readonly position?: string | undefined;
  readonly time?: string | undefined;
  /** The id of the call to show, or of the one before which a history begins. */
  readonly call?: string | undefined;
  readonly before?: string | undefined;
  /** In the grid of a table: the index, the number of rows before the page, and the text for each field from `find1` on. */
  readonly by?: string | undefined;
  readonly offset?: string | undefined;
  readonly [find: `find${number}`]: string | undefined;
}

/** Returns the page and the parameters in the URL, such as '#state?path=seats'. */
export function useRoute(): { readonly name: string; readonly parameters: Parameters } {
  const [hash, setHash] = useState(location.hash);
  useEffect(() => {
    const onChange = ({ oldURL }: HashChangeEvent) => {
      setHash(location.hash);
      if (placeIn(new URL(oldURL).hash) !== placeIn(location.hash)) {
        scrollTo(0, 0);
      }
    };
    addEventListener('hashchange', onChange);
    return () => removeEventListener('hashchange', onChange);
  }, []);
  return routeIn(hash);
}

function placeIn(hash: string): string {
  const { name, parameters } = routeIn(hash);
  return JSON.stringify([name, withoutGrid(parameters)]);
}

/** Returns the parameters that stay the same while a user pages through a table, or looks up its rows. */
export function withoutGrid({ in: directory, path, sql, position, time, call, before }: Parameters): Parameters {
  return { in: directory, path, sql, position, time, call, before };
}

function routeIn(hash: string): ReturnType<typeof useRoute> {
  const [, name = '', query] = /^#([^?]*)\??(.*)$/s.exec(hash) ?? [];
  return { name, parameters: Object.fromEntries(new URLSearchParams(query)) };
}

export function linkTo(page: 'state' | 'history' | 'sql', parameters: Parameters): string {
  const given = Object.entries(parameters).filter(([, value]) => value !== undefined && value !== '');
  return given.length === 0 ? `#${page}` : `#${page}?${new URLSearchParams(given)}`;
}
