// Makes build/dist. Unlike the command `rolldown`, this prints only warnings and errors.
import { chmodSync, mkdirSync } from 'node:fs';
import { build } from 'rolldown';
import bundles from '../rolldown.config.js';

mkdirSync('build/dist', { recursive: true }); // On Windows, rolldown warns if there is nothing to empty.
// In order, because the first one empties the directory.
for (const bundle of bundles) {
  await build({ ...bundle, checks: { bundlerTimings: false } });
}
chmodSync('build/dist/aeron.js', 0o755);
