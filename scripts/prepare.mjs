// Builds the package. npm runs this after `npm ci`, before it packs, and in the clone that it makes to install from git; so do pnpm and
// Yarn. Bun runs it in node_modules, without the packages that the build needs: then a copy is built, which has them.
import { execSync } from 'node:child_process';
import { cpSync, existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

try {
  if (existsSync('node_modules/rolldown')) {
    execSync('npm run -s bundle', { stdio: 'inherit' });
  } else {
    buildCopy();
  }
} catch (error) {
  console.error(error.message);
  process.exitCode = 1;
}

function buildCopy() {
  const copy = mkdtempSync(join(tmpdir(), 'aeron-prepare-'));
  try {
    cpSync('.', copy, { recursive: true, verbatimSymlinks: true });
    execSync('npm ci --ignore-scripts && npm run -s bundle', { cwd: copy, stdio: ['ignore', 2, 2] });
    rmSync('build', { recursive: true, force: true });
    cpSync(join(copy, 'build'), 'build', { recursive: true });
  } finally {
    rmSync(copy, { recursive: true, force: true });
  }
}
