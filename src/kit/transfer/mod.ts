/**
 * # kit/transfer
 *
 * Rows of tables as text, for `aeron export` and `aeron import`. It does no I/O.
 *
 *     export   kit/history replays a log ─▶ table-text.ts ─▶ cli/transfer writes the file
 *     import   cli/transfer reads the file ─▶ cells.ts ─▶ the log ─▶ kit/host/machine/imports.ts
 */
export { adviceFor, type DecimalMark, isRounded, nameIn, readingsOf } from './cells.ts';
export { type TextChunk, type TextOptions, tableText, unknownTable } from './table-text.ts';
