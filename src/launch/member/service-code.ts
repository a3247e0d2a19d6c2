import { createHash } from 'node:crypto';
import { readFileSync, statSync } from 'node:fs';
import { createRequire } from 'node:module';
import { pathToFileURL } from 'node:url';

/** The files of aeron-ts, bundled or not. Its upgrade is no change of a service. */
const OWN_DIRECTORY = import.meta.url.replace(/(launch\/member\/)?[^/]*$/, '');
const DATA_REFERENCE = /\bURL\(\s*["'`]([\w./-]+)["'`]\s*,\s*import\.meta\.url/g;
/** A longer file counts by its length. */
const MAX_READ_LENGTH = 16 * 1024 * 1024;

/**
 * Loads a service, and identifies its code: the contents of the modules and JSON files that this has loaded, with those of packages,
 * and of the files that they name with `new URL('./file', import.meta.url)`. Paths and times do not count, so a rebuild or another
 * machine gives the same result. `program` is a hash of the modules alone.
 */
export async function identifyCode<Service>(
  module: string,
  load: () => Promise<Service>,
): Promise<{ readonly service: Service; readonly code: string; readonly program: number }> {
  const { cache } = createRequire(import.meta.url);
  const cached = new Set(Object.keys(cache));
  const urls = new Set([module]);
  const endWatch = await watchScripts(urls);
  const service = await load().finally(endWatch);
  for (const path of Object.keys(cache).filter((each) => !cached.has(each))) {
    urls.add(pathToFileURL(path).href);
  }
  const hashes = new Set<string>();
  const scripts = new Set([...urls].filter((url) => !url.endsWith('.json')));
  const scriptHashes = new Set<string>();
  for (const url of urls) {
    const content = url.startsWith('file:') ? contentOf(url) : url.startsWith('data:') ? url : undefined;
    if (content === undefined) {
      continue;
    }
    const hash = hashOf(content);
    hashes.add(hash);
    if (scripts.has(url)) {
      scriptHashes.add(hash);
    }
    for (const [, reference] of url.startsWith('file:') ? content.matchAll(DATA_REFERENCE) : []) {
      urls.add(new URL(reference!, url).href);
    }
  }
  const program = Number.parseInt(hashOf([...scriptHashes].sort().join()).slice(0, 8), 16) | 0;
  return { service, code: hashOf([...hashes].sort().join()).slice(0, 12), program };
}

/** Only the inspector lists ES modules on every version of Node.js. Returns a function that ends the watch. */
async function watchScripts(urls: Set<string>): Promise<() => void> {
  if (!process.features.inspector) {
    return () => {};
  }
  const { Session } = await import('node:inspector');
  const session = new Session();
  session.connect();
  session.post('Debugger.enable'); // Lists the scripts so far before it returns.
  session.post('Debugger.setSkipAllPauses', { skip: true });
  session.on('Debugger.scriptParsed', ({ params }) => urls.add(params.url));
  return () => session.disconnect();
}

function contentOf(url: string): string | undefined {
  try {
    const stat = url.startsWith(OWN_DIRECTORY) ? undefined : statSync(new URL(url));
    if (!stat?.isFile()) {
      return undefined;
    }
    return stat.size > MAX_READ_LENGTH ? `${stat.size}` : readFileSync(new URL(url), 'latin1');
  } catch {
    return undefined; // The service did not need it to load.
  }
}

function hashOf(text: string): string {
  return createHash('sha256').update(text).digest('hex');
}
