/**
 * # operations/temporary
 *
 * Temporary copies of data, which have the hidden fields too. Every command loads this module, so it loads native code only to
 * create a copy, or to check one that it has found.
 *
 *     the work ends or fails    `finally` deletes the copy       remove-at-end.ts
 *     process.exit(), a crash   a listener does
 *     the terminal closes       a listener of the command does
 *     the process is killed     the next command does            temporary-directory.ts
 */

export { removeAtEnd, removeOnHangUp } from './remove-at-end.ts';
export { removeAbandonedCopies, withTemporaryDirectory } from './temporary-directory.ts';
