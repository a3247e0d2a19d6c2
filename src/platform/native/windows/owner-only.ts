import { toNamespacedPath } from 'node:path';
import { NativeMemory } from '../native-memory.ts';
import { systemError } from '../system-error.ts';
import { errnoOf, INVALID_HANDLE, wideTextAt, win32 } from './win32.ts';

const CURRENT_PROCESS_TOKEN = -4;
const TOKEN_USER = 1;
const MAX_TOKEN_USER_LENGTH = 128;
const SDDL_REVISION = 1;
const GENERIC_WRITE = 0x4000_0000;
const SHARE_ALL = 7;
const CREATE_NEW = 1;
const FILE_ATTRIBUTE_NORMAL = 0x80;

/**
 * Creates an empty file or directory that only this user and the system can open. The ACL is there from the start, because a later
 * one would not affect the handles that others have opened meanwhile.
 * @throws PlatformError EEXIST, ...
 */
export function createForOwner(kind: 'file' | 'directory', path: string): void {
  const api = win32();
  const check = (isDone: boolean): void => {
    if (!isDone) {
      throw systemError('create', path, errnoOf());
    }
  };
  const token = new NativeMemory(MAX_TOKEN_USER_LENGTH);
  const result = new BigUint64Array(1);
  check(api.GetTokenInformation(CURRENT_PROCESS_TOKEN, TOKEN_USER, token.address, token.length, result) !== 0);
  check(api.ConvertSidToStringSidW(new BigUint64Array(token.arrayBuffer)[0]!, result) !== 0);
  const user = wideTextAt(result[0]!);
  api.LocalFree(result[0]!);

  // P: inherits nothing from the parent. OICI: files and directories inside inherit the entry. FA: full access.
  const inheritance = kind === 'directory' ? 'OICI' : '';
  const text = `O:${user}D:P(A;${inheritance};FA;;;${user})(A;${inheritance};FA;;;SY)`;
  check(api.ConvertStringSecurityDescriptorToSecurityDescriptorW(text, SDDL_REVISION, result, null) !== 0);
  // SECURITY_ATTRIBUTES { length; descriptor; whether child processes inherit the handle }
  const attributes = BigUint64Array.of(24n, result[0]!, 0n);
  const name = toNamespacedPath(path);
  try {
    if (kind === 'directory') {
      check(api.CreateDirectoryW(name, attributes) !== 0);
    } else {
      const file = api.CreateFileW(name, GENERIC_WRITE, SHARE_ALL, attributes, CREATE_NEW, FILE_ATTRIBUTE_NORMAL, 0);
      check(file !== INVALID_HANDLE);
      api.CloseHandle(file);
    }
  } finally {
    api.LocalFree(result[0]!);
  }
}
