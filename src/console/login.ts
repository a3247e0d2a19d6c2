import { randomBytes } from 'node:crypto';
import type { IncomingMessage, ServerResponse } from 'node:http';
import { TLSSocket } from 'node:tls';
import { hasToken, isSecret } from './request-checks.ts';

export const LOGIN_PAGE = `<!doctype html>
<html lang="en">
<meta charset="utf-8">
<title>Log in to the Aeron console</title>
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta name="color-scheme" content="light dark">
<link rel="icon" href="data:,">
<script type="module" src="login.js"></script>
<form>
  <h1>Aeron console</h1>
  <label for="token">Token printed by <code>aeron console</code></label>
  <input id="token" type="password" required autofocus autocomplete="off">
  <button>Log in</button>
  <p role="alert"></p>
</form>
`;

/** It leaves the token where `page/token.ts` looks for it. */
export const LOGIN_SCRIPT = `const form = document.querySelector('form');
form.style.cssText = 'display: grid; gap: 12px; max-width: 22em; margin: 20vh auto; font: 16px system-ui';
async function logIn(token) {
  const response = await fetch('login', { method: 'POST', headers: { authorization: 'Bearer ' + token } });
  if (response.ok) {
    sessionStorage.setItem('token', token);
    location.reload();
  } else {
    form.lastElementChild.textContent = await response.text();
  }
}
function takeToken() {
  const given = /^#token=(.+)$/.exec(location.hash)?.[1];
  if (given !== undefined) {
    history.replaceState(null, '', location.pathname);
    logIn(given);
  }
}
form.addEventListener('submit', (event) => {
  event.preventDefault();
  logIn(form.elements.token.value.trim());
});
addEventListener('hashchange', takeToken);
takeToken();
`;

/**
 * Decides who may see statistics. Browsers exchange a token for a cookie, because `EventSource` cannot send headers. The cookie
 * grants nothing else, because browsers also send it to the other ports of the host.
 */
export class Login {
  readonly #tokens: readonly string[];
  readonly #secret = randomBytes(16).toString('hex');

  constructor(tokens: ReadonlyArray<string | undefined>) {
    this.#tokens = tokens.filter((token) => token !== undefined);
  }

  admits(request: IncomingMessage): boolean {
    const { headers } = request;
    return (
      this.#tokens.some((token) => hasToken(headers, token)) ||
      (headers.cookie ?? '').split(/; */).some((cookie) => isSecret(cookie, this.#cookieFor(request)))
    );
  }

  remember(request: IncomingMessage, response: ServerResponse): void {
    const secure = request.socket instanceof TLSSocket ? '; Secure' : '';
    response.writeHead(204, { 'set-cookie': `${this.#cookieFor(request)}; HttpOnly; SameSite=Lax${secure}` }).end();
  }

  /** Several consoles may be tunnelled to different ports of one host. */
  #cookieFor({ headers }: IncomingMessage): string {
    return `aeron-console${/:(\d+)$/.exec(headers.host ?? '')?.[1] ?? ''}=${this.#secret}`;
  }
}
