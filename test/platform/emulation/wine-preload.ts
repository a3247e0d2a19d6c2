import { readFileSync } from 'node:fs';
import { registerHooks } from 'node:module';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

/*
 * Lets the Node.js 22 of Wine stand in for Node.js 26: not every conda-forge mirror has 26 for Windows. Every process and thread loads
 * this first. It replaces the modules that wine.ts has lowered, and adds the missing built-ins that the package uses.
 */

/** Has each lowered module at its path from the root of the checkout, with '.js' appended. */
const LOWERED = join(__dirname, 'lowered');
const ROOT = readFileSync(join(__dirname, 'root.txt'), 'utf8');
const PATHS: ReadonlySet<string> = new Set(JSON.parse(readFileSync(join(__dirname, 'lowered.json'), 'utf8')));

registerHooks({
  load(url, context, nextLoad) {
    const path = url.startsWith('file:') ? fileURLToPath(url).replaceAll('\\', '/') : '';
    // Wine shows a project's link to the checkout as a folder.
    const relative = path.replace(`Z:${ROOT}/`, '').replace(/^.*\/node_modules\/aeron-ts\//, '');
    return PATHS.has(relative)
      ? { format: 'module', source: readFileSync(join(LOWERED, `${relative}.js`)), shortCircuit: true }
      : nextLoad(url, context);
  },
});

function add(target: object, name: string, value: unknown): void {
  Object.defineProperty(target, name, { value, writable: true, configurable: true });
}

add(process.versions, 'node', '26.0.0');
add(RegExp, 'escape', (text: string) => text.replace(/[$()*+.?[\\\]^{|}]/g, '\\$&'));
add(Uint8Array.prototype, 'toHex', function (this: Uint8Array) {
  return Buffer.from(this).toString('hex');
});
