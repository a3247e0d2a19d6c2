/**
 * # kit/projection
 *
 * Keeps a table in another database in step with a service.
 *
 *     no cursor, a gap or a restore ─▶ clear, write the pages of a query, store their cursor    one transaction
 *     otherwise                     ─▶ write the messages after the cursor, store the next one  one for each batch
 */
export type { ProjectionOptions, ProjectionPage, ProjectionStore, TableProjectionOptions } from './options.ts';
export { postgresStore, type SqlConnection } from './postgres-store.ts';
export { project } from './project.ts';
