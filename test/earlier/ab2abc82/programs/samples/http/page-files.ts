import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';

const html = `<!doctype html>
<html lang="en">
<meta name="viewport" content="width=device-width">
<link rel="icon" href="data:,">
<title>Bank</title>
<h1>ada has <span id="balance">0</span> coins</h1>
<button>Deposit a coin</button>
<p>Deposits under way: <output id="open">0</output></p>
<p role="alert"></p>
<script type="module" src="/page.js"></script>
</html>
`;

/** The script of the page. With a bundler, it would import `httpClient<typeof bank>` from aeron-ts/kit/browser, in TypeScript. */
const script = `import { fromJson, httpClient, toJson } from '/kit-browser.js';

const bank = httpClient('/api');
const show = (selector, text) => (document.querySelector(selector).textContent = text);
const openKeys = () => Object.keys(localStorage).filter((key) => key.startsWith('deposit-'));

// A deposit is written down before it is sent, so that the next page can finish it if this one is closed.
document.querySelector('button').onclick = () => {
  const key = 'deposit-' + crypto.randomUUID();
  localStorage.setItem(key, toJson({ input: { account: 'ada', amount: 1n }, since: Date.now() }));
  send(key);
};
openKeys().forEach(send);

async function send(idempotencyKey) {
  show('#open', openKeys().length);
  const { input, since } = fromJson(localStorage.getItem(idempotencyKey));
  // The service remembers a key for an hour. After that, it would apply the deposit again.
  if (Date.now() - since > 50 * 60_000) {
    show('[role=alert]', 'An old deposit may not have been made. Please check the balance.');
  } else {
    try {
      await bank.deposit(input, { idempotencyKey });
    } catch (error) {
      const isOpen = error.outcome !== undefined;
      show('[role=alert]', error.message + (isOpen ? '. Load the page again to repeat the deposit.' : ''));
      if (isOpen) return;
    }
  }
  localStorage.removeItem(idempotencyKey);
  show('#open', openKeys().length);
}

for await (const { account, balance } of bank.follow('balances', { after: 0, onGap() {} })) {
  if (account === 'ada') show('#balance', balance);
}
`;

const client = readFileSync(createRequire(import.meta.url).resolve('aeron-ts/kit/browser'), 'utf8');

/** The files of a page that deposits coins, by their paths. */
export const pageFiles: ReadonlyMap<string, { readonly type: string; readonly text: string }> = new Map([
  ['/', { type: 'text/html', text: html }],
  ['/page.js', { type: 'text/javascript', text: script }],
  ['/kit-browser.js', { type: 'text/javascript', text: client }],
]);
