// TZ=Europe/Berlin node store-rules.mjs <checkout of 0.7.0> <directory> <port> <answers.json>
// Leaves a log with calls by release rules 1, 2 and 3. It ends with a release that has rules 1.
import { deploy, end, start } from './released-member.mjs';

const source = (edition) => ({
  parts: `commands: { note: (s) => s.seen.push([${edition}, new Date('2027-01-01T12:00').getUTCHours(), parseInt('17') ** 2]) },`,
});

const client = await start(source(0), '--rules', '1');
await client.note();
for (const rules of [2, 3, 1]) {
  await deploy(source(rules), '--rules', `${rules}`);
  await client.note();
}
await end();
