#!/usr/bin/env node
import { OLDEST_WORKING_NODE } from './package-info.ts';

// Everything else is loaded after this check, because an old Node.js may fail to load it.
const isNode = !('bun' in process.versions || 'deno' in process.versions);
if (isNode && Number.parseInt(process.versions.node, 10) < OLDEST_WORKING_NODE) {
  console.error(`aeron: Node.js ${process.versions.node} is too old; install Node.js ${OLDEST_WORKING_NODE} or later`);
  process.exit(1);
}

try {
  const { runCommandLine } = await import('./run-command-line.ts');
  process.exitCode = await runCommandLine(process.argv.slice(2));
} catch (error) {
  // Node.js opens the modules of a program concurrently. If the limit of open files is too low, the start
  // fails here or in a thread.
  if (!/\bEMFILE\b/.test(String(error))) {
    throw error;
  }
  console.error(`aeron: ${(error as Error).message}; raise \`ulimit -n\``);
  process.exitCode = 1;
}
