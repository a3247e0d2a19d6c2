const html = `<!doctype html>
<html lang="en">
  <head>
    <meta charset="utf-8">
    <meta name="viewport" content="width=device-width">
    <title>Locks and configuration</title>
    <link rel="stylesheet" href="/page.css">
    <script type="module" src="/page.js"></script>
  </head>
  <body>
    <h1>Locks and configuration</h1>
    <p id="connection" role="status">connecting</p>
    <table>
      <caption>Locks</caption>
      <thead><tr><th scope="col">lock</th><th scope="col">owner</th><th scope="col">token</th><th scope="col">until</th></tr></thead>
      <tbody id="locks"></tbody>
    </table>
    <table>
      <caption>Configuration</caption>
      <thead><tr><th scope="col">key</th><th scope="col">value</th><th scope="col">version</th></tr></thead>
      <tbody id="entries"></tbody>
    </table>
  </body>
</html>
`;

const script = `const locks = new Map();
const entries = new Map();
const connection = document.querySelector('#connection');
const changes = new EventSource('/changes');

changes.addEventListener('open', () => { connection.textContent = 'connected'; });
changes.addEventListener('error', () => { connection.textContent = 'not connected, trying again'; });
changes.addEventListener('all', ({ data }) => {
  const all = JSON.parse(data);
  locks.clear();
  entries.clear();
  for (const [lock, holder] of all.locks) locks.set(lock, holder);
  for (const [key, entry] of all.entries) entries.set(key, entry);
  show();
});
changes.addEventListener('change', ({ data }) => {
  const { lock, holder, key, entry } = JSON.parse(data);
  if (key !== undefined) entries.set(key, entry);
  else if (holder === null) locks.delete(lock);
  else locks.set(lock, holder);
  show();
});

function show() {
  fill('#locks', locks, ({ owner, token, until }) => [owner, token, new Date(until).toLocaleTimeString()]);
  fill('#entries', entries, ({ value, version }) => [value ?? '(removed)', version]);
}

function fill(table, rows, cellsOf) {
  const sorted = [...rows].sort(([a], [b]) => (a < b ? -1 : 1));
  document.querySelector(table).replaceChildren(...sorted.map(([name, row]) => rowOf([name, ...cellsOf(row)])));
}

function rowOf(cells) {
  const row = document.createElement('tr');
  row.append(...cells.map((text) => {
    const cell = document.createElement('td');
    cell.textContent = text;
    return cell;
  }));
  return row;
}
`;

const style = `:root { color-scheme: light dark; font: 16px/1.5 system-ui, sans-serif; }
body { max-width: 44rem; margin: 2rem auto; padding: 0 1rem; }
h1 { font-size: 1.5rem; }
table { width: 100%; margin: 2rem 0; border-collapse: collapse; }
caption { text-align: left; font-weight: 600; }
th, td { padding: 0.25rem 1rem 0.25rem 0; border-bottom: 1px solid #8886; text-align: left; overflow-wrap: anywhere; }
th { font-weight: 400; opacity: 0.7; }
`;

/** What the browser loads, by path. */
export const pageFiles = new Map([
  ['/', { type: 'text/html', text: html }],
  ['/page.js', { type: 'text/javascript', text: script }],
  ['/page.css', { type: 'text/css', text: style }],
]);
