// Runs build/*.test.js in UTC, with any shell. Arguments go to `node --test`.
import { spawnSync } from 'node:child_process';
import { readdirSync } from 'node:fs';

const tests = readdirSync('build').filter((name) => name.endsWith('.test.js'));
const words = ['--test', ...process.argv.slice(2), ...tests.map((name) => `build/${name}`)];
const { status } = spawnSync(process.execPath, words, { stdio: 'inherit', env: { ...process.env, TZ: 'UTC' } });
process.exitCode = status ?? 1;
