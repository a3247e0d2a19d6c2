import { PlatformError } from '../mod.ts';
import type { FileNode } from './file-node.ts';

/** What the rules need of a directory. */
interface DirectoryNode {
  readonly kind: 'directory';
  readonly entries: ReadonlyMap<string, Node>;
}

type Node = FileNode | DirectoryNode;

const FORBIDDEN_NAME = /[<>:"|?*\\\p{Cc}]|[. ]$|^(con|prn|aux|nul|com[1-9]|lpt[1-9])(\.|$)/iu;

type OnRefusal = (error: PlatformError) => void;

let enforcement: OnRefusal | undefined;

/**
 * Gives Windows' file rules to all hosts that this thread creates, until the returned function is called.
 * @param onRefusal also sees the errors that callers catch
 */
export function enforceWindowsFileRules(onRefusal: OnRefusal = () => {}): () => void {
  const before = enforcement;
  enforcement = onRefusal;
  return () => {
    enforcement = before;
  };
}

/**
 * What Windows refuses and Linux allows, for files that are opened with all sharing flags, as libuv does. The sources are Microsoft's
 * pages on DeleteFile, SetEndOfFile, FILE_DISPOSITION_INFORMATION_EX and FILE_RENAME_INFORMATION.
 *
 * The checks draw no random numbers and take no time, so a run without refusals is the same as one without rules.
 * They throw PlatformError EPERM, unless they say otherwise.
 */
export class WindowsFileRules {
  readonly #isTemporary: boolean;
  readonly #onRefusal: OnRefusal;
  /** Files that were deleted while open. Without POSIX semantics, as in Node.js 20, their names stay taken until they are closed. */
  #pending = new WeakMap<DirectoryNode, Map<string, FileNode>>();

  /** @param isTemporary whether this stands for the volume of %TEMP%, where the native platform moves mapped files aside to delete them */
  static ifEnforced(isTemporary: boolean): WindowsFileRules | undefined {
    return enforcement && new WindowsFileRules(enforcement, isTemporary);
  }

  private constructor(onRefusal: OnRefusal, isTemporary: boolean) {
    this.#isTemporary = isTemporary;
    this.#onRefusal = onRefusal;
  }

  /** @throws PlatformError EINVAL for a forbidden name */
  checkName(path: string, directory: DirectoryNode, name: string): void {
    if (FORBIDDEN_NAME.test(name)) {
      this.#refuse('create', path, 'its name is forbidden', 'EINVAL');
    }
    if (this.#pendingIn(directory).includes(name)) {
      this.#refuse('create', path, 'a deleted file of this name is still open');
    }
    const lowerCase = name.toLowerCase();
    if ([...directory.entries.keys()].some((other) => other !== name && other.toLowerCase() === lowerCase)) {
      this.#refuse('create', path, 'another name differs only in case');
    }
  }

  /** @throws PlatformError ENOTEMPTY for a directory */
  beforeRemove(path: string, directory: DirectoryNode, name: string, node: Node): void {
    if (node.kind === 'directory') {
      if (this.#isInUse(node)) {
        this.#refuse('remove', path, 'a deleted file in it is still open', 'ENOTEMPTY');
      }
    } else if (node.isMapped) {
      if (!this.#isTemporary) {
        this.#refuse('remove', path, 'it is mapped');
      }
    } else if (this.#isInUse(node)) {
      this.#pending.set(directory, (this.#pending.get(directory) ?? new Map()).set(name, node));
    }
  }

  checkRename(from: string, source: Node, to: string, target: Node | undefined): void {
    if (source.kind === 'directory' && this.#isInUse(source)) {
      this.#refuse('rename', from, 'a file below it is open or mapped');
    }
    if (target?.kind === 'directory') {
      this.#refuse('replace', to, 'it is a directory');
    }
    if (target !== undefined && this.#isInUse(target)) {
      this.#refuse('replace', to, 'it is open or mapped');
    }
  }

  checkTruncate(path: string, file: FileNode, length: number): void {
    if (length < file.length && file.isMapped) {
      this.#refuse('truncate', path, 'it is mapped');
    }
  }

  checkSync(path: string, isWritable: boolean): void {
    if (!isWritable) {
      this.#refuse('sync', path, 'it is open for reading only');
    }
  }

  /** A crash may bring deleted files back. */
  onCrash(): void {
    this.#pending = new WeakMap();
  }

  #isInUse(node: Node): boolean {
    // One reference is the name.
    return node.kind === 'file'
      ? node.references > 1
      : this.#pendingIn(node).length > 0 || [...node.entries.values()].some((each) => this.#isInUse(each));
  }

  #pendingIn(directory: DirectoryNode): string[] {
    const pending = [...(this.#pending.get(directory) ?? [])];
    return pending.filter(([, file]) => file.references > 0).map(([name]) => name);
  }

  #refuse(operation: string, path: string, reason: string, code: 'EPERM' | 'EINVAL' | 'ENOTEMPTY' = 'EPERM'): never {
    const error = new PlatformError(code, operation, `Windows cannot ${operation} ${path}: ${reason}`);
    this.#onRefusal(error);
    throw error;
  }
}
