import { readFileSync } from 'node:fs';
import { createServer, type IncomingMessage, type RequestListener, type Server, type ServerResponse } from 'node:http';
import { createRequire } from 'node:module';
import type { AddressInfo } from 'node:net';
import { hostname } from 'node:os';
import { dirname, join } from 'node:path';
import { Server as TlsServer } from 'node:tls';
import { gzip, gzipSync } from 'node:zlib';
import { AeronError } from '../agrona/internal.ts';
import { renderMetrics } from '../observe/mod.ts';
import { Inspector } from './inspector.ts';
import { LiveReaders } from './live-readers.ts';
import type { LogReader } from './log-reader.ts';
import { sourcesOf } from './log-sources.ts';
import { LOGIN_PAGE, LOGIN_SCRIPT, Login } from './login.ts';
import { ACTIONS, type Action, act } from './operator-action.ts';
import { questionIn } from './questions.ts';
import { complaintAbout, hasToken, listensOnLoopback, type OwnNames, searchDomains } from './request-checks.ts';
import type { ConsoleView } from './view/mod.ts';
import type { Watcher } from './watcher.ts';

const INTERVAL_MS = 1_000;
const MAX_CONNECTIONS = 256;
const MAX_BODY_LENGTH = 4_096;
/** A question has the paths of all values that are open in a tree. */
const MAX_QUESTION_LENGTH = 256 * 1024;
const WRONG_TOKEN = 'The token is wrong. `aeron console` has printed the right one when it started.';
const NO_LOGIN =
  'The token is missing or wrong. Use one that `aeron console` has printed, or give consoles and scrapers the same AERON_CONSOLE_TOKEN.';
/** The routes that programs use. */
const FOR_SCRAPERS = ['/observation', '/metrics'];

const PAGE = `<!doctype html>
<html lang="en">
<meta charset="utf-8">
<title>Aeron console</title>
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta name="color-scheme" content="light dark">
<link rel="icon" href="data:,">
<script type="module" src="page.js"></script>
<noscript>The console needs JavaScript. In a terminal, <code>aeron aeron-stat</code> shows counters.</noscript>
`;

/** Security headers: the page cannot load anything from other sites, and other sites cannot embed it. */
const HEADERS = {
  'content-security-policy':
    "default-src 'none'; script-src 'self'; style-src 'self'; connect-src 'self'; img-src data:; base-uri 'none'; " +
    "form-action 'none'; frame-ancestors 'none'; require-trusted-types-for 'script'; trusted-types 'none'",
  'cache-control': 'no-store',
  'cross-origin-opener-policy': 'same-origin',
  'cross-origin-resource-policy': 'same-origin',
  'referrer-policy': 'no-referrer',
  'x-content-type-options': 'nosniff',
};

export interface ConsoleOptions {
  readonly watcher: Watcher;
  /** The host name or address to listen on. */
  readonly host: string;
  /** The port to listen on; 0 for any free port. */
  readonly port: number;
  /** The secret of operators, who may tell clusters what to do, and see everything that readers see. */
  readonly token: string;
  /** The secret of readers, who may see the state and the history of services. */
  readonly readerToken?: string;
  /** The secret of other consoles and of Prometheus, which may see statistics. With it, a login is needed on loopback too. */
  readonly monitorToken?: string | undefined;
  /** Whether `/observation` and `/metrics` need no login, as in earlier releases. */
  readonly allowsScrapers?: boolean;
  /** Creates the server; by default one for plain HTTP. */
  readonly newServer?: (listener: RequestListener) => Server;
  /** The source of state and history. The console shows neither if it is missing. */
  readonly logReader?: LogReader;
}

type Answer = (request: IncomingMessage, response: ServerResponse) => void | Promise<void>;

/**
 * Serves the data of a `Watcher` over HTTP.
 *
 *     GET /              the page, and /page.js
 *     GET /live          every change, as server-sent events: patches of `view/patch.ts`
 *     GET /history       the last minutes
 *     GET /observation   what was seen on this machine, for other consoles and for scripts
 *     GET /metrics       the same, for Prometheus
 *     POST /login        exchanges a token for a cookie. Beyond loopback, the routes above need one of them.
 *     POST /action       { directory, action }, with the token: see `operator-action.ts`
 *     POST /inspect      a question about state or history, or SQL, with either token: see `view/inspection.ts`
 */
export class ConsoleServer {
  readonly #watcher: Watcher;
  readonly #token: string;
  readonly #readerToken: string | undefined;
  readonly #logReader: LogReader | undefined;
  readonly #inspector: Inspector | undefined;
  readonly #login: Login;
  readonly #openPaths: readonly string[];
  #needsLogin: boolean;
  readonly #names: OwnNames;
  readonly #server: Server;
  readonly #readers = new LiveReaders();
  readonly #package = dirname(createRequire(import.meta.url).resolve('aeron-ts/package.json'));
  readonly #script = gzipSync(readFileSync(join(this.#package, 'build', 'dist', 'console-page.js')), { level: 9 });
  readonly #answers: Readonly<Record<string, Answer>> = {
    'GET /': (request, response) => {
      response.setHeader('content-type', 'text/html; charset=utf-8').end(this.#admits(request) ? PAGE : LOGIN_PAGE);
    },
    'GET /login.js': (_, response) => {
      response.setHeader('content-type', 'text/javascript').end(LOGIN_SCRIPT);
    },
    'POST /login': (request, response) => this.#login.remember(request, response),
    'GET /page.js': (_, response) => {
      response.setHeader('content-type', 'text/javascript').setHeader('content-encoding', 'gzip').end(this.#script);
    },
    'GET /live': (request, response) => this.#live(request, response),
    'GET /history': (request, response) => sendJson(request, response, this.#watcher.history),
    'GET /observation': (request, response) => sendJson(request, response, this.#watcher.observation),
    'GET /metrics': (request, response) => this.#sendMetrics(request, response),
    'POST /action': (request, response) => this.#act(request, response),
    'POST /inspect': (request, response) => this.#inspect(request, response),
  };
  #view: ConsoleView;
  #timer: NodeJS.Timeout | undefined;
  #isActing = false;

  private constructor(options: ConsoleOptions) {
    const { watcher, host, token, readerToken, monitorToken, logReader, newServer = createServer } = options;
    this.#login = new Login([token, readerToken, monitorToken]);
    this.#needsLogin = monitorToken !== undefined;
    this.#openPaths = ['/', '/login.js', '/page.js', ...(options.allowsScrapers ? FOR_SCRAPERS : [])];
    this.#watcher = watcher;
    this.#names = { listen: host, domains: searchDomains() };
    this.#token = token;
    this.#readerToken = readerToken;
    this.#logReader = logReader;
    this.#inspector = logReader && new Inspector(logReader);
    this.#view = this.#look();
    this.#server = newServer((request, response) => {
      this.#answer(request, response).catch((error: Error) => refuse(response, 400, error.message));
    });
    this.#server.maxConnections = MAX_CONNECTIONS;
  }

  /**
   * Resolves when the server is listening.
   * @throws AeronError if it cannot, for example because the port is in use
   */
  static async start(options: ConsoleOptions): Promise<ConsoleServer> {
    const server = new ConsoleServer(options);
    await server.#listen(options.port);
    return server;
  }

  /** The URL of the page. */
  get url(): string {
    const { address, family, port } = this.#server.address() as AddressInfo;
    const isEverywhere = address === '0.0.0.0' || address === '::';
    const scheme = this.#server instanceof TlsServer ? 'https' : 'http';
    return `${scheme}://${isEverywhere ? hostname() : family === 'IPv6' ? `[${address}]` : address}:${port}/`;
  }

  get needsLogin(): boolean {
    return this.#needsLogin;
  }

  async close(): Promise<void> {
    clearInterval(this.#timer);
    const closed = new Promise((resolve) => this.#server.close(resolve));
    this.#server.closeAllConnections();
    await closed;
    await this.#inspector?.close();
  }

  #look(): ConsoleView {
    const view = this.#watcher.look();
    const { observation } = this.#watcher;
    return observation && this.#logReader ? { ...view, sources: sourcesOf(observation, this.#logReader) } : view;
  }

  async #listen(port: number): Promise<void> {
    await new Promise<void>((resolve, reject) => {
      this.#server.once('error', (error: NodeJS.ErrnoException) =>
        reject(listenError(error, this.#names.listen, port)),
      );
      this.#server.listen(port, this.#names.listen, resolve);
    });
    this.#needsLogin ||= !listensOnLoopback(this.#server);
    this.#timer = setInterval(() => {
      this.#view = this.#look();
      this.#readers.show(this.#view);
    }, INTERVAL_MS);
  }

  async #answer(request: IncomingMessage, response: ServerResponse): Promise<void> {
    for (const [name, value] of Object.entries(HEADERS)) {
      response.setHeader(name, value);
    }
    const complaint = complaintAbout(request.headers, this.#names);
    if (complaint !== undefined) {
      refuse(response, 403, complaint);
      return;
    }
    const path = (request.url ?? '').replace(/\?.*/s, '');
    // Node.js omits the body of responses to HEAD requests.
    const answer = this.#answers[`${request.method === 'HEAD' ? 'GET' : request.method} ${path}`];
    if (answer === undefined) {
      refuse(response, 404, `There is no ${request.method} ${path} here.`);
      return;
    }
    if (!this.#openPaths.includes(path) && !this.#admits(request)) {
      refuse(response.setHeader('www-authenticate', 'Bearer'), 401, NO_LOGIN);
      return;
    }
    await answer(request, response);
  }

  #admits(request: IncomingMessage): boolean {
    return !this.#needsLogin || this.#login.admits(request);
  }

  #live({ method }: IncomingMessage, response: ServerResponse): void {
    if (method === 'HEAD') {
      response.setHeader('content-type', 'text/event-stream').end();
      return;
    }
    if (!this.#readers.add(response, this.#view)) {
      refuse(response, 503, `${this.#readers.size} browsers watch already. Close a tab.`);
    }
  }

  #sendMetrics({ headers }: IncomingMessage, response: ServerResponse): void {
    const { observation } = this.#watcher;
    if (observation === undefined) {
      refuse(response, 503, 'This machine cannot be observed.');
      return;
    }
    const { contentType, text } = renderMetrics(observation, headers.accept);
    response.setHeader('content-type', contentType).end(text);
  }

  #isReader({ headers }: IncomingMessage): boolean {
    return this.#readerToken !== undefined && hasToken(headers, this.#readerToken);
  }

  async #inspect(request: IncomingMessage, response: ServerResponse): Promise<void> {
    if (!hasToken(request.headers, this.#token) && !this.#isReader(request)) {
      refuse(response, 401, WRONG_TOKEN);
      return;
    }
    const question = questionIn(await readBody(request, MAX_QUESTION_LENGTH));
    if (!this.#view.sources?.some(({ directory }) => directory === question.directory)) {
      refuse(
        response,
        404,
        `This console knows no log in '${question.directory}': name it when you start the console.`,
      );
      return;
    }
    await this.#inspector!.respond(question, response);
  }

  async #act(request: IncomingMessage, response: ServerResponse): Promise<void> {
    if (!hasToken(request.headers, this.#token)) {
      const isReader = this.#isReader(request);
      refuse(
        response,
        isReader ? 403 : 401,
        isReader ? 'This is the token of readers. Use that of operators.' : WRONG_TOKEN,
      );
      return;
    }
    const { directory, action } = await readBody(request, MAX_BODY_LENGTH);
    const member = this.#watcher.observation?.members.find((each) => each.directory === directory);
    if (member === undefined || !ACTIONS.includes(action as Action)) {
      refuse(response, 400, `'${action}' in '${directory}' is not possible: name a member of this machine.`);
      return;
    }
    if (this.#isActing) {
      refuse(response, 409, 'The cluster is still busy with the last request of this console. Try again later.');
      return;
    }
    this.#isActing = true;
    try {
      sendJson(request, response, await act(this.#package, member.directory, action as Action));
    } finally {
      this.#isActing = false;
    }
  }
}

function listenError(error: NodeJS.ErrnoException, host: string, port: number): Error {
  const place = `${host}:${port}`;
  const advice = 'choose another one with --listen address:port';
  switch (error.code) {
    case 'EADDRINUSE':
      return new AeronError('EADDRINUSE', `another program listens on ${place}; end it, or ${advice}`);
    case 'EADDRNOTAVAIL':
    case 'ENOTFOUND':
      return new AeronError('EADDRNOTAVAIL', `this machine has no address ${host}; ${advice}`);
    case 'EACCES':
      return new AeronError('EACCES', `this user may not listen on ${place}; ${advice}`);
    default:
      return error;
  }
}

async function readBody(request: IncomingMessage, maxLength: number): Promise<Readonly<Record<string, unknown>>> {
  const length = Number(request.headers['content-length'] ?? Number.POSITIVE_INFINITY);
  if (length > maxLength) {
    throw new Error(`A request says how long it is, and has ${maxLength} bytes at most.`);
  }
  let text = '';
  for await (const part of request.setEncoding('utf8')) {
    text += part;
  }
  return JSON.parse(text) ?? {};
}

function refuse(response: ServerResponse, status: number, text: string): void {
  if (response.headersSent) {
    response.destroy();
    return;
  }
  response.writeHead(status, { 'content-type': 'text/plain; charset=utf-8' }).end(`${text}\n`);
}

function sendJson({ headers }: IncomingMessage, response: ServerResponse, value: unknown): void {
  const text = JSON.stringify(value ?? null);
  response.setHeader('content-type', 'application/json');
  if (!/\bgzip\b/.test(String(headers['accept-encoding']))) {
    response.end(text);
    return;
  }
  response.setHeader('content-encoding', 'gzip');
  gzip(text, (_, compressed) => response.end(compressed));
}
