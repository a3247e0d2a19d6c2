/**
 * # kit/transfer
 *
 * Rows of tables as text, for `aeron export` and `aeron import`. What a cell means is decided here alone. It does no I/O.
 *
 *     export   kit/history replays a log ─▶ table-text.ts ─▶ cli/transfer writes the file
 *     import   cli/transfer splits the file ─▶ conversion.ts ─▶ the log ─▶ kit/host/machine/row-choice.ts
 *
 *     conversion.ts   the rows of one file, and why one is refused, with names.ts, identity.ts and long-row.ts
 *     column.ts       the readings of a cell, with column-dates.ts, column-numbers.ts, nested-text.ts and mongo-values.ts
 *     null-marker.ts  the word that stands for a missing value in a file
 *     cells.ts        the spelling of an export
 */
export { headerCell, nameIn, plainCell } from './cells.ts';
export type { Cell } from './column.ts';
export { dateFormOf } from './column-dates.ts';
export type { DateForm } from './conventions.ts';
export { type Cells, Conversion, type ConversionOptions, type FileTraits } from './conversion.ts';
export { momentsIn } from './dates.ts';
export type { Json } from './json-value.ts';
export { LongRow } from './long-row.ts';
export { fieldsFor, fieldsIn, UNNAMED } from './names.ts';
export { parseJson } from './nested-text.ts';
export { csvLine, type TextChunk, type TextOptions, tableText, unknownTable } from './table-text.ts';
