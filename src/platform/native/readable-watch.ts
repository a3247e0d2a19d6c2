import { Socket } from 'node:net';
import { libc } from './libc.ts';

/** The handle behind a `net.Socket` for a pipe. */
interface Pipe {
  onread: () => void;
  open(descriptor: number): number;
  useUserBuffer(buffer: Uint8Array): void;
  readStart(): number;
  readStop(): number;
  unref(): void;
  close(): void;
}

type PipeClass = new (type: 0) => Pipe;

/** The handle is not a public interface, and misusing it aborts the process. Raise this after testing a new version. */
const NEWEST_NODE = 26;
const AF_UNIX = 1;
const SOCK_STREAM = 1;
const SOCK_CLOEXEC = 0x80000;
const F_DUPFD_CLOEXEC = 1030;
/** libuv never closes the standard streams. */
const LOWEST_DESCRIPTOR = 3;
const NO_ROOM = new Uint8Array(0);

let pipeClass: PipeClass | undefined;

/**
 * Lets the event loop itself watch a descriptor, on Linux. It does not keep the process alive.
 *
 * Node.js has no interface for that. But if a stream is readable and its buffer is empty, libuv reports ENOBUFS without
 * reading, and keeps watching. Node.js closes such a handle when its thread ends, whereas the poll handles of the FFI library
 * make `worker.terminate()` hang or abort.
 */
export class ReadableWatch {
  readonly #pipe: Pipe;
  #callback: (() => void) | undefined;
  #isWatching: boolean = false;

  private constructor(pipe: Pipe) {
    this.#pipe = pipe;
    pipe.useUserBuffer(NO_ROOM);
    pipe.onread = this.#onReadable;
    pipe.unref();
  }

  /** Returns undefined on Bun, Deno and untested versions of Node.js, and if the process has no descriptor left. */
  static open(descriptor: number): ReadableWatch | undefined {
    pipeClass ??= findPipeClass();
    const copy = pipeClass === undefined ? -1 : libc().fcntl(descriptor, F_DUPFD_CLOEXEC, 'int', LOWEST_DESCRIPTOR);
    if (copy < 0) {
      return undefined;
    }
    const pipe = new pipeClass!(0);
    if (pipe.open(copy) === 0) {
      return new ReadableWatch(pipe);
    }
    pipe.close();
    libc().close(copy);
    return undefined;
  }

  /** Calls back once. Setting it again before the next turn of the event loop takes no system call. */
  set(callback: () => void): boolean {
    this.#callback = callback;
    this.#isWatching ||= this.#pipe.readStart() === 0;
    return this.#isWatching;
  }

  close(): void {
    this.#isWatching = false;
    this.#pipe.close();
  }

  /** Must return nothing: Node.js would take a result for the next buffer. */
  readonly #onReadable = (): void => {
    const callback = this.#callback;
    this.#callback = undefined;
    if (callback === undefined) {
      this.#isWatching = false;
      this.#pipe.readStop();
    } else {
      callback();
    }
  };
}

/** `net.Socket` refuses other kinds of descriptors, so the class is taken from an unconnected socket. */
function findPipeClass(): PipeClass | undefined {
  const { versions } = process;
  if ('bun' in versions || 'deno' in versions || Number.parseInt(versions.node, 10) > NEWEST_NODE) {
    return undefined;
  }
  const fd = libc().socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0);
  try {
    const socket: Socket & { _handle?: Partial<Pipe> } = new Socket({ fd, readable: false, writable: false });
    const handle = socket._handle;
    socket.destroy();
    return handle?.useUserBuffer === undefined ? undefined : (handle.constructor as PipeClass);
  } catch {
    // A sandbox has refused the socket.
    libc().close(fd);
    return undefined;
  }
}
