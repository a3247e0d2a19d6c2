const KEY = 'token';

/** Returns the token of this tab; '' if it has none. */
export function storedToken(): string {
  return sessionStorage.getItem(KEY) ?? '';
}

export function storeToken(token: string): void {
  sessionStorage.setItem(KEY, token);
}

/**
 * Reads the token from the URL that `aeron console` prints, after the '#'. Browsers do not send this part to the
 * server, and do not reload the page when it is removed.
 */
function takeToken(): void {
  const given = /^#token=(.+)$/.exec(location.hash)?.[1];
  if (given !== undefined) {
    storeToken(given);
    history.replaceState(null, '', location.pathname);
  }
}
takeToken();
addEventListener('hashchange', takeToken);
