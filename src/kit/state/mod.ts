/**
 * # kit/state
 *
 * The transactional state of a service.
 *
 *     const tracked = new TrackedState({ accounts: new Map([['ada', 5n]]) });
 *     tracked.writable.accounts.set('ada', 6n);
 *     tracked.changes();  // Map { "state.accounts.get('ada')" => 6n }
 *     tracked.rollback(); // or commit()
 *
 * Handlers access the state through views, one for each object: proxies for plain objects and arrays, and replacements
 * for Maps and Sets. Views behave like the objects themselves, with these differences:
 *
 * - **At the end of a call, everything it has written is copied as plain data.** Later changes to the original do not
 *   affect the state. The state cannot contain functions, class instances, circular references, an object in two places,
 *   sparse arrays or symbol keys; writing or committing them throws NOT_PLAIN_DATA with the path.
 * - **Views end with the call.** Using a view later throws STALE_STATE. Only a pass over more than a hundred objects
 *   can get views of earlier calls again, for objects that have not changed, and a query frozen copies.
 * - `structuredClone` refuses views. `{ ...view }`, `[...view]` and `new Map(view)` copy them.
 * - Views cannot be frozen, and arrays cannot have other properties than their elements.
 * - Reading a property of a view takes 30 ns, the overhead of a proxy. To look up one object among thousands, use a Map.
 * - Assigning `array.filter(...)` copies the remaining elements, like everything that is written; `splice` does not.
 *
 * | file | what it has |
 * |---|---|
 * | `tracked-state.ts` | the public class |
 * | `transaction.ts` | transactions, with their undo log |
 * | `single-places.ts`, `row-copies.ts` | a commit's checks for objects in two places, and for changes to rows that were not written |
 * | `call-notes.ts` | what a call has changed, for `kit/history` |
 * | `reads.ts`, `read-index.ts` | what live queries have read, and which of them a commit affects |
 * | `kept-nodes.ts` | a cache of views for later calls |
 * | `entries-node.ts` | adding and deleting entries so that a rollback restores their order |
 * | `object-node.ts`, `array-node.ts`, `map-node.ts`, `set-node.ts`, `copy-node.ts` | a view for each kind of object |
 * | `view-mirror.ts` | what a debugger shows for a view |
 * | `array-reading.ts` | read-only array methods |
 * | `table-node.ts`, `span-index.ts`, `span-tree.ts` | transactions and live queries for `kit/table` |
 */
export { type CallNotes, NO_VALUE, type Places } from './call-notes.ts';
export { ReadIndex } from './read-index.ts';
export { Fields, Reads } from './reads.ts';
export { refuseSharedObjects } from './single-places.ts';
export { maxWrittenRows } from './table-node.ts';
export { TrackedState } from './tracked-state.ts';
