import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { playgroundFiles, withBrotli } from './playground-files.ts';
import { servePlayground } from './playground-server.ts';

const USAGE = `usage: npm run playground -- [--port <port>]    serves the playground on this machine
       npm run playground -- --out <directory>  writes its static files`;
const USUAL_PORT = '8030';

process.exitCode = await main(process.argv.slice(2));

async function main(args: readonly string[]): Promise<number> {
  const [option, value = ''] = args.length === 0 ? ['--port', USUAL_PORT] : args;
  if (option === '--out' && args.length === 2) {
    const files = withBrotli(await playgroundFiles());
    mkdirSync(value, { recursive: true });
    for (const [name, bytes] of files) {
      writeFileSync(join(value, name), bytes);
    }
    return 0;
  }
  if (option !== '--port' || args.length > 2 || !/^\d+$/.test(value) || Number(value) > 65535) {
    console.error(`cannot use '${args.join(' ')}'\n${USAGE}`);
    return 2;
  }
  const files = withBrotli(await playgroundFiles());
  try {
    const { url } = await servePlayground(files, Number(value));
    console.log(`The playground is at ${url} until you press Ctrl-C.`);
    return 0;
  } catch (error) {
    console.error(`cannot listen at port ${value}: ${(error as Error).message}; choose another one with --port`);
    return 1;
  }
}
