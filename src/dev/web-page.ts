import { randomUUID } from 'node:crypto';
import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { dirname, extname, join, relative } from 'node:path';
import { withSlashes } from '../agrona/internal.ts';
import { runEsbuild } from '../operations/internal.ts';
import type { DevProject } from './project.ts';

const REVISION_PATH = '/.aeron/revision';
const ASSET_TYPES = {
  '.svg': 'image/svg+xml',
  '.png': 'image/png',
  '.jpg': 'image/jpeg',
  '.webp': 'image/webp',
  '.ico': 'image/x-icon',
  '.woff2': 'font/woff2',
};
const CONTENT_TYPES: Readonly<Record<string, string>> = {
  ...ASSET_TYPES,
  '.html': 'text/html; charset=utf-8',
  '.css': 'text/css; charset=utf-8',
  '.js': 'text/javascript; charset=utf-8',
  '.map': 'application/json',
};

/** The folder `web` next to the service: its static files, and its module `main` bundled as /main.js. */
export class WebPage {
  #files = new Map<string, Uint8Array>();
  #revision = '';

  get exists(): boolean {
    return this.#files.has('/index.html');
  }

  async build(project: DevProject, onFile: (path: string) => void): Promise<void> {
    const directory = join(dirname(project.entry), 'web');
    const files = new Map<string, Uint8Array>();
    onFile(directory);
    if (existsSync(join(directory, 'index.html'))) {
      for (const entry of readdirSync(directory, { recursive: true, encoding: 'utf8' })) {
        const name = withSlashes(entry);
        const path = join(directory, name);
        if (extname(name) in CONTENT_TYPES && !/(^|\/)(\.|node_modules\/)/.test(name) && statSync(path).isFile()) {
          onFile(path);
          files.set(`/${name}`, readFileSync(path));
        }
      }
      const main = project.findModule('web/main', onFile);
      const { outputFiles } = await runEsbuild(project.root, onFile, {
        entryPoints: main === undefined ? [] : [main],
        outdir: directory,
        allowOverwrite: true, // Nothing is written.
        format: 'esm',
        target: 'es2025',
        jsx: 'automatic',
        sourcemap: true,
        loader: Object.fromEntries(Object.keys(ASSET_TYPES).map((extension) => [extension, 'dataurl'])),
      });
      for (const { path, contents } of outputFiles) {
        files.set(`/${withSlashes(relative(directory, path))}`, contents);
      }
    }
    this.#files = files;
    this.#revision = randomUUID();
  }

  answer(pathname: string): Response | undefined {
    if (pathname === REVISION_PATH) {
      return new Response(this.#revision, { headers: { 'Cache-Control': 'no-store' } });
    }
    const wanted = pathname.replace(/\/$/, '/index.html');
    const [name, content] = [...this.#files].find(([each]) => encodeURI(each) === wanted) ?? [];
    if (name === undefined) {
      return undefined;
    }
    const body = name.endsWith('.html') ? new TextDecoder().decode(content) + this.#reloadScript() : content;
    return new Response(body, {
      headers: { 'Content-Type': CONTENT_TYPES[extname(name)]!, 'Cache-Control': 'no-store' },
    });
  }

  /** Polls, because an event stream in each tab would use up the browser's six connections. */
  #reloadScript(): string {
    return `<script>setInterval(async () => {
  const response = document.hidden ? undefined : await fetch('${REVISION_PATH}').catch(() => {});
  if (response?.ok && (await response.text()) !== '${this.#revision}') location.reload();
}, 500);</script>`;
  }
}
