// node store-tolerated.mjs <checkout> <directory> <port> <answers.json>, with 0.4.0 and then with 0.7.0.
// The snapshot has format 9 and the strictness of 0.4.0. The log after it has the calls that this tolerates, and the same calls
// with `strictness: 7`, which refuses them, and with `strictness: 6`.
import { deploy, end, isContinued, snapshot, start } from './released-member.mjs';

const source = (option = '') => ({
  before: `const documents = table((row) => row, { key: 'id' });
const prices = table((row) => Object.assign(row, { cents: row.cents * 100 }), { key: 'id' });
const text = 'x'.repeat(1_000_000);`,
  state: 'documents, prices',
  parts: `${option}
  limits: { maxStateLength: 30_000_000 },
  commands: {
    note: (s, text) => s.seen.push(text),
    readDeclaration: (s) => s.seen.push(documents.size),
    changeRow(s) {
      s.seen.push(s.prices.insert({ id: 0, cents: 2 }).cents);
      s.prices.delete(0); // A deploy refuses a stored row that its schema would change.
    },
    readLongRange(s) {
      for (let id = 0; id < 17; id++) s.documents.insert({ id, text });
      s.seen.push(s.documents.range().length);
      for (let id = 0; id < 17; id++) s.documents.delete(id);
    },
    growForAMoment(s) {
      for (let id = 0; id < 40; id++) s.documents.insert({ id, text });
      s.seen.push(s.documents.size);
      for (let id = 0; id < 40; id++) s.documents.delete(id);
    },
  },`,
});

const client = await start(source());
await client.readDeclaration();
if (!isContinued) {
  await end();
}
await deploy(source('topics: {},'));
await snapshot();
for (const option of [undefined, 'strictness: 7,', 'strictness: 6,']) {
  if (option !== undefined) {
    await deploy(source(option));
  }
  await client.note(option ?? 'kept');
  for (const name of ['readDeclaration', 'changeRow', 'readLongRange', 'growForAMoment']) {
    await client[name]().catch(({ code }) => client.note(code));
  }
}
await end();
