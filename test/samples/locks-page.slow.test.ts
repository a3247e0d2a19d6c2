import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { get, type IncomingMessage } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { runInNewContext } from 'node:vm';
import { ROOT } from '../../scripts/run.ts';
import { Child } from '../interop/child.ts';
import { ownPorts } from '../ports.ts';

const PORT = ownPorts() + 10;

describe('The page of the lock service', () => {
  const directory = mkdtempSync(join(tmpdir(), 'aeron-locks-'));
  const children: Child[] = [];
  const start = (program: string, ...words: string[]): Child => {
    const file = join(ROOT, 'samples', 'locks', program);
    const child = new Child(
      program,
      process.execPath,
      [file, ...words],
      { MEMBERS: `localhost:${ownPorts()}` },
      directory,
    );
    children.push(child);
    return child;
  };
  before(async () => {
    await start('member-main.ts').line(/^member 0 has started$/);
    await start('page-main.ts', String(PORT)).line(/^open http:/);
  });
  after(async () => {
    await Promise.all(children.reverse().map((child) => child.ended || child.kill('SIGTERM')));
    rmSync(directory, { recursive: true, force: true });
  });

  it('shows who holds a lock, and the data that is written under it', async () => {
    const page = new Page(await text(await request('/page.js')));
    const changes = await request('/changes');
    const worker = start('worker-main.ts', 'ada', '1');
    const seen = new Set<string>();
    let events = '';
    let isFreed = false;
    for await (const chunk of changes) {
      events += chunk;
      for (let end = events.indexOf('\n\n'); end >= 0; end = events.indexOf('\n\n')) {
        page.receive(events.slice(0, end));
        events = events.slice(end + 2);
        seen.add(
          page
            .rows('#locks')
            .map(([lock, owner]) => `${lock} of ${owner}`)
            .join(),
        );
        // Not after the chunk: it may also tell that the lock was taken again.
        isFreed ||= page.rows('#entries').length > 0 && page.rows('#locks').length === 0;
      }
      if (isFreed) break;
    }
    assert.deepEqual([...seen], ['', 'counter of ada']);
    assert.equal(await worker.exit(), 0, worker.output);
    assert.match(worker.output, /^the counter is at \d+$/m);
  });

  it('loads nothing from other hosts, and refuses requests of other sites', async () => {
    const { headers } = await request('/');
    assert.match(String(headers['content-security-policy']), /^default-src 'none'; script-src 'self'; /);
    assert.equal((await request('/', 'evil.example')).statusCode, 403);
    assert.equal((await request('/changes', `evil.example:${PORT}`)).statusCode, 403);
    assert.equal((await request('/../locks.js')).statusCode, 404);
  });
});

function request(path: string, host = `localhost:${PORT}`): Promise<IncomingMessage> {
  return new Promise((resolve, reject) => {
    get({ host: '127.0.0.1', port: PORT, path, headers: { host } }, resolve).on('error', reject);
  });
}

async function text(response: IncomingMessage): Promise<string> {
  return Buffer.concat(await response.toArray()).toString();
}

/** The part of an element that the script of the page uses. */
class Element {
  textContent: unknown = '';
  children: Element[] = [];
  append(...children: Element[]): void {
    this.children.push(...children);
  }
  replaceChildren(...children: Element[]): void {
    this.children = children;
  }
}

/** Runs the script of the page. */
class Page {
  readonly #elements = new Map<string, Element>();
  readonly #listeners = new Map<string, (event: { data: string }) => void>();

  constructor(script: string) {
    const listeners = this.#listeners;
    class EventSource {
      addEventListener(name: string, listener: (event: { data: string }) => void): void {
        listeners.set(name, listener);
      }
    }
    const document = { querySelector: (id: string) => this.#element(id), createElement: () => new Element() };
    runInNewContext(script, { document, EventSource });
  }

  receive(event: string): void {
    const [, name, data] = /^event: (.*)\ndata: (.*)$/.exec(event)!;
    this.#listeners.get(name!)!({ data: data! });
  }

  rows(table: string): string[][] {
    return this.#element(table).children.map(({ children }) => children.map((cell) => String(cell.textContent)));
  }

  #element(id: string): Element {
    const element = this.#elements.get(id) ?? new Element();
    this.#elements.set(id, element);
    return element;
  }
}
