/**
 * # console
 *
 * A web console for the components on this machine and on others. It shows the leaders of clusters,
 * lagging members, and problems.
 *
 *     Observer ──▶ Watcher ──▶ ConsoleServer ──▶ the page, in a browser
 *                     ▲              │
 *     other consoles ─┘              ├──▶ `aeron cluster-tool`, when an operator with the token says so
 *                                    └──▶ Inspector ──▶ LogReader: state and history, for readers and operators
 *
 *     view/    what server and page both know
 *     page/    what runs in the browser; `npm run bundle` makes one file of it
 *
 * It only reads files, and runs in its own process, so it does not slow down any component.
 */
export { type ConsoleOptions, ConsoleServer } from './console-server.ts';
export { JoinedConsole } from './joined-console.ts';
export type { LogReader, StateCopy } from './log-reader.ts';
export { listensOnLoopback } from './request-checks.ts';
export { Watcher } from './watcher.ts';
