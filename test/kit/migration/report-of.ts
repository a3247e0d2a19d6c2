import type { AnyService } from '../../../src/kit/definition/mod.ts';
import { type MigrationReport, migratedCore, migrationReportOf, ServiceCore } from '../../../src/kit/host/mod.ts';
import { defineService } from '../../../src/kit/mod.ts';

export interface Migration {
  /** The initial state of version 1; by default, one with the same fields as the stored state. */
  readonly initial?: object;
  readonly stored: object;
  /** The initial state of version 2. */
  readonly next: object;
  // biome-ignore lint/suspicious/noExplicitAny: each test has its own state
  readonly step?: (old: any) => unknown;
  readonly hidden?: readonly string[];
  readonly drops?: readonly string[];
}

/** Runs a migration as a switch does, and returns its result with its report. */
export function migrate({ stored, initial, next, step, hidden = [], drops }: Migration): {
  readonly state: Record<string, unknown>;
  readonly report: MigrationReport;
} {
  const define = (state: object, parts: object): AnyService =>
    defineService({ name: 'test', state: () => state, commands: {}, ...parts }) as unknown as AnyService;
  const first = define(initial ?? Object.fromEntries(Object.keys(stored).map((field) => [field, null])), { hidden });
  const second = define(next, { version: 2, migrate: step ? { 1: step } : {}, drops: drops && { 1: drops } });
  const old = new ServiceCore(first, stored, () => {});
  const migrated = migratedCore(old, second, () => {});
  return { state: migrated.state.raw as Record<string, unknown>, report: migrationReportOf(old, migrated) };
}
