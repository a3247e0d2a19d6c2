// TZ=America/New_York node store-math.mjs <checkout> <directory> <port> <answers.json>
// Leaves a log with digests of `Math` and of dates, and the version of Node.js that has computed them.
import { end, start } from './released-member.mjs';

const client = await start({
  before: `import { createHash } from 'node:crypto';
const NAMES = 'acos acosh asin asinh atan atan2 atanh cbrt cos cosh exp expm1 hypot log log10 log1p log2 pow sin sinh sqrt tan tanh'.split(' ');`,
  parts: `commands: {
    note: (s, text) => s.seen.push(text),
    mix(s, _, ctx) {
      const hash = createHash('sha256');
      const number = () => (ctx.random() * 11e8 - 1e8) / [1e7, 1e8, 1e9][Math.floor(3 * ctx.random())];
      for (let i = 0; i < 1000; i++) {
        const [x, y, date] = [number(), number(), new Date(new Date(2e12 * ctx.random()).toISOString().slice(0, 19))];
        hash.update([...NAMES.map((name) => Math[name](x, y)), x ** Math.round(y), String(date), date.getDay(),
          date.setHours(2, 30), +new Date(date.getFullYear(), date.getMonth(), 1)].join());
      }
      s.seen.push(hash.digest('hex').slice(0, 16));
    },
  },`,
});
await client.note(process.version);
for (let i = 0; i < 20; i++) {
  await client.mix();
}
await end();
