import assert from 'node:assert/strict';
import { once } from 'node:events';
import { SourceMap } from 'node:module';
import { WebSocket } from 'ws';
import { until } from '../robustness/place.ts';

// biome-ignore lint/suspicious/noExplicitAny: messages of the inspector protocol
type Json = any;

interface Script {
  readonly url: string;
  readonly map: Json;
  readonly thread: string | undefined;
  readonly scriptId: string;
}

/** A debugger, as far as the tests need one. Like an editor, it binds its breakpoints again in each new script. */
export class InspectorClient implements Disposable {
  readonly #socket: WebSocket;
  readonly #replies = new Map<number, (reply: Json) => void>();
  readonly #scripts: Script[] = [];
  readonly #breakpoints: Array<{ file: string; line: number }> = [];
  readonly #binding: Array<Promise<unknown>> = [];
  readonly #pauses: Array<{ frame: Json; thread: string | undefined }> = [];
  #pause!: { frame: Json; thread: string | undefined };
  #lastId = 0;

  private constructor(socket: WebSocket) {
    this.#socket = socket.on('error', () => {}).on('message', (data) => this.#receive(JSON.parse(String(data))));
  }

  /** @param withThreads whether it also attaches to the threads of the process, which Chromium does not */
  static async attach(port: number, withThreads = false): Promise<InspectorClient> {
    const [{ webSocketDebuggerUrl }] = (await (await fetch(`http://127.0.0.1:${port}/json`)).json()) as Json;
    const socket = new WebSocket(webSocketDebuggerUrl);
    const client = new InspectorClient(socket);
    await once(socket, 'open');
    await client.#enable(undefined);
    if (withThreads) {
      await client.#send('NodeWorker.enable', { waitForDebuggerOnStart: false });
    }
    return client;
  }

  /** @param line from 1 */
  async breakAt(file: string, line: number): Promise<void> {
    this.#breakpoints.push({ file, line });
    await until(`a script of ${file}`, () => this.#scripts.some((script) => sourceIndexOf(script, file) !== undefined));
    for (const script of this.#scripts) {
      this.#bind(script, file, line);
    }
    await this.bound();
  }

  /** Waits until the breakpoints are set in the scripts so far. */
  async bound(): Promise<void> {
    await this.#send('Runtime.getIsolateId', {});
    await Promise.all(this.#binding);
  }

  /** Waits for the next pause, and returns its place in the source. */
  async paused(): Promise<{ url: string; line: number; text: string | undefined }> {
    this.#pause = await until('a pause', () => this.#pauses.shift());
    const { scriptId, lineNumber, columnNumber } = this.#pause.frame.location;
    const { url, map } = this.#scripts.find(
      (each) => each.scriptId === scriptId && each.thread === this.#pause.thread,
    )!;
    if (map === undefined) {
      return { url, line: lineNumber + 1, text: undefined };
    }
    const { originalSource, originalLine } = new SourceMap(map).findEntry(lineNumber, columnNumber) as Json;
    const text = map.sourcesContent[map.sources.indexOf(originalSource)].split('\n')[originalLine];
    return { url: originalSource, line: originalLine + 1, text };
  }

  /** Returns the value of an expression, or the message of its error. */
  async evaluate(expression: string): Promise<unknown> {
    const { result } = await this.#evaluate(expression, true);
    return result.subtype === 'error' ? result.description : result.value;
  }

  /** Returns what a debugger shows for a variable without running code: 'sold: 1, seats: Map(2)'. */
  async preview(expression: string): Promise<string> {
    const { properties, entries } = (await this.#evaluate(expression, false)).result.preview;
    const parts =
      entries?.map(({ key }: Json) => key.description) ?? properties.map((each: Json) => `${each.name}: ${each.value}`);
    return parts.filter((part: string) => !part.startsWith('Symbol(')).join(', ');
  }

  async resume(): Promise<void> {
    await this.#send('Debugger.resume', {}, this.#pause.thread);
  }

  [Symbol.dispose](): void {
    this.#socket.terminate();
  }

  #evaluate(expression: string, returnByValue: boolean): Promise<Json> {
    const { frame, thread } = this.#pause;
    const params = { callFrameId: frame.callFrameId, expression, returnByValue, generatePreview: !returnByValue };
    return this.#send('Debugger.evaluateOnCallFrame', params, thread);
  }

  async #enable(thread: string | undefined): Promise<void> {
    await this.#send('Debugger.enable', {}, thread);
    await this.#send('Runtime.runIfWaitingForDebugger', {}, thread);
  }

  #bind(script: Script, file: string, line: number): void {
    const source = sourceIndexOf(script, file);
    if (source === undefined) {
      return;
    }
    const { map, scriptId, thread } = script;
    const location = map === undefined ? { lineNumber: line - 1 } : firstPlaceOf(map, source, line);
    this.#binding.push(this.#send('Debugger.setBreakpoint', { location: { scriptId, ...location } }, thread));
  }

  #send(method: string, params: object, thread?: string): Promise<Json> {
    const id = ++this.#lastId;
    const message = JSON.stringify({ id, method, params });
    if (thread === undefined) {
      this.#socket.send(message);
    } else {
      void this.#send('NodeWorker.sendMessageToWorker', { sessionId: thread, message });
    }
    return new Promise((resolve, reject) =>
      this.#replies.set(id, ({ result, error }) =>
        error ? reject(new Error(`${method}: ${error.message}`)) : resolve(result),
      ),
    );
  }

  #receive({ id, method, params, ...reply }: Json, thread?: string): void {
    this.#replies.get(id)?.(reply);
    if (method === 'NodeWorker.receivedMessageFromWorker') {
      this.#receive(JSON.parse(params.message), params.sessionId);
    } else if (method === 'NodeWorker.attachedToWorker') {
      void this.#enable(params.sessionId).catch(() => {});
    } else if (method === 'Debugger.paused') {
      this.#pauses.push({ frame: params.callFrames[0], thread });
    } else if (method === 'Debugger.scriptParsed') {
      const data = /^data:.*?,(.*)/.exec(params.sourceMapURL ?? '')?.[1];
      const script = { ...params, thread, map: data && JSON.parse(Buffer.from(data, 'base64').toString()) };
      this.#scripts.push(script);
      for (const { file, line } of this.#breakpoints) {
        this.#bind(script, file, line);
      }
    }
  }
}

function sourceIndexOf({ url, map }: Script, file: string): number | undefined {
  const index = ((map?.sources ?? [url]) as string[]).findIndex((source) => source.endsWith(file));
  return index < 0 ? undefined : index;
}

function firstPlaceOf(map: Json, source: number, line: number): object {
  const parsed = new SourceMap(map);
  for (let lineNumber = 0; lineNumber < map.mappings.split(';').length; lineNumber++) {
    for (let columnNumber = 0; columnNumber < 20_000; columnNumber++) {
      const entry = parsed.findEntry(lineNumber, columnNumber) as Json;
      if (entry.originalSource === map.sources[source] && entry.originalLine === line - 1) {
        return { lineNumber: entry.generatedLine, columnNumber: entry.generatedColumn };
      }
    }
  }
  assert.fail(`line ${line} has no code`);
}
