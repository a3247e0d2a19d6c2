import { useEffect, useState } from 'preact/hooks';

/** What a page shows, apart from its name. It is in the URL, so that it can be passed on and the back button works. */
export interface Parameters {
  /** The directory to read; by default the best one. */
  readonly in?: string | undefined;
  readonly path?: string | undefined;
  /** The moment of a state: a position of the log, or a time in milliseconds since 1970. */
  readonly position?: string | undefined;
  readonly time?: string | undefined;
  /** The id of the call to show, or of the one before which a history begins. */
  readonly call?: string | undefined;
  readonly before?: string | undefined;
}

/** Returns the page and the parameters in the URL, such as '#state?path=seats'. */
export function useRoute(): { readonly name: string; readonly parameters: Parameters } {
  const [hash, setHash] = useState(location.hash);
  useEffect(() => {
    const onChange = () => {
      setHash(location.hash);
      scrollTo(0, 0);
    };
    addEventListener('hashchange', onChange);
    return () => removeEventListener('hashchange', onChange);
  }, []);
  const [, name = '', query] = /^#([^?]*)\??(.*)$/s.exec(hash) ?? [];
  return { name, parameters: Object.fromEntries(new URLSearchParams(query)) };
}

export function linkTo(page: 'state' | 'history', parameters: Parameters): string {
  const given = Object.entries(parameters).filter(([, value]) => value !== undefined && value !== '');
  return given.length === 0 ? `#${page}` : `#${page}?${new URLSearchParams(given)}`;
}
