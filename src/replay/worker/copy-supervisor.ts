import { MessageChannel, type MessagePort, receiveMessageOnPort } from 'node:worker_threads';
import { Thread, threadFile } from '../../platform/native/internal.ts';
import type { FromSupervisor, Question, SupervisorData, ToCopy, ToSupervisor } from './copy-messages.ts';

let current: CopySupervisor | undefined;

/** The thread that runs the copies of this thread; see copy-supervisor-thread.ts. It does not keep the process alive. */
export class CopySupervisor {
  readonly #port: MessagePort;
  readonly #hasEnded = new Int32Array(new SharedArrayBuffer(4));
  readonly #inboxes = new Map<number, FromSupervisor['message'][]>();
  #lastId = 0;

  private constructor() {
    const { port1, port2 } = new MessageChannel();
    this.#port = port1;
    new Thread(threadFile('copy-supervisor-thread.js', import.meta.url), {
      workerData: { port: port2, hasEnded: this.#hasEnded } satisfies SupervisorData,
      transferList: [port2],
      name: 'copy-supervisor',
    }).unref();
  }

  static ofThisThread(): CopySupervisor {
    if (current === undefined || current.hasEnded) {
      current = new CopySupervisor();
    }
    return current;
  }

  /** Whether the thread has failed, and its copies with it. */
  get hasEnded(): boolean {
    return Atomics.load(this.#hasEnded, 0) !== 0;
  }

  /** Starts a copy and returns its id. */
  open(data: ToCopy): number {
    const id = ++this.#lastId;
    this.#send({ kind: 'open', id, data });
    this.#inboxes.set(id, []);
    return id;
  }

  ask(id: number, question: Question): void {
    this.#send({ kind: 'ask', id, question });
  }

  take(id: number): FromSupervisor['message'] | undefined {
    this.#receive();
    return this.#inboxes.get(id)?.shift();
  }

  close(id: number): void {
    this.#send({ kind: 'close', id });
    this.#inboxes.delete(id);
    this.#receive(); // An unread answer may hold a whole snapshot.
  }

  #send(request: ToSupervisor): void {
    this.#port.postMessage(request);
  }

  #receive(): void {
    for (let next = receiveMessageOnPort(this.#port); next !== undefined; next = receiveMessageOnPort(this.#port)) {
      const { id, message } = next.message as FromSupervisor;
      this.#inboxes.get(id)?.push(message);
    }
  }
}
