// Makes build/dist. Unlike the command `rolldown`, this prints only warnings and errors.
import { chmodSync } from 'node:fs';
import { build } from 'rolldown';
import bundles from '../rolldown.config.js';

// In order, because the first one empties the directory.
for (const bundle of bundles) {
  await build(bundle);
}
chmodSync('build/dist/aeron.js', 0o755);
