import type { Reply, Request } from '../report.ts';

/** The page's end of the worker. It has one request at a time. */
export class Simulator {
  readonly #onReply: (reply: Reply) => void;
  readonly #onError: (text: string) => void;
  #worker: Worker | undefined;
  #isLoaded = false;
  /** The time of the request that has no reply yet. */
  #askedMs: number | undefined;

  constructor(onReply: (reply: Reply) => void, onError: (text: string) => void) {
    this.#onReply = onReply;
    this.#onError = onError;
  }

  get isBusy(): boolean {
    return this.#askedMs !== undefined;
  }

  /** How long the open request has waited, unless the worker is still being loaded. */
  get silentMs(): number {
    return this.#askedMs === undefined || !this.#isLoaded ? 0 : performance.now() - this.#askedMs;
  }

  ask(request: Request): void {
    this.#worker ??= this.#start();
    this.#askedMs = performance.now();
    this.#worker.postMessage(request);
  }

  /** Ends the worker, whatever it does. The next request starts another one. */
  end(): void {
    this.#worker?.terminate();
    this.#worker = undefined;
    this.#askedMs = undefined;
    this.#isLoaded = false;
  }

  #start(): Worker {
    // Only a worker from a blob inherits the page's Content-Security-Policy, which keeps the edited code off the network.
    const script = `
      self.load = (name) => importScripts(new URL(name, ${JSON.stringify(new URL('.', location.href))}));
      load('worker.js');
      postMessage('loaded');`;
    const worker = new Worker(URL.createObjectURL(new Blob([script], { type: 'text/javascript' })));
    worker.onmessage = ({ data }: MessageEvent<Reply | 'loaded'>) => {
      if (worker !== this.#worker) {
        return;
      }
      this.#isLoaded = true;
      this.#askedMs = data === 'loaded' ? performance.now() : undefined;
      if (data !== 'loaded') {
        this.#onReply(data);
      }
    };
    worker.onerror = (event) => {
      event.preventDefault();
      this.#onError(event.message);
    };
    return worker;
  }
}
