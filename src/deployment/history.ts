const KEPT_VERSIONS = 5;

export interface DeployedVersion {
  readonly id: string;
  /** When its deployment succeeded. */
  readonly timeMs: number;
  readonly processes: readonly string[];
}

/** What the runtime stores for later runs. */
export interface History {
  /** Rises with each change, because an unreachable machine keeps an earlier copy. */
  readonly serial: number;
  /** Newest first. */
  readonly versions: readonly DeployedVersion[];
  /** Only aeron-ts 0.7.0 reads this. Without it, its `up` would let empty members found a cluster. */
  readonly needsPermits?: true;
  /** A restore that has begun to replace the members' data, and has not ended. */
  readonly restore?: { readonly wish: string; readonly version: string; readonly hasSwapped: boolean } | undefined;
}

export function latestOf(records: readonly string[]): History {
  const copies = records.map((record): History => JSON.parse(record));
  return copies.sort((a, b) => b.serial - a.serial)[0] ?? { serial: 0, versions: [] };
}

export function withVersion({ versions }: History, version: DeployedVersion): History['versions'] {
  return versions[0]?.id === version.id ? versions : [version, ...versions].slice(0, KEPT_VERSIONS);
}

/** Returns the part of a version's id that stands for its configuration, keys and variables. */
export function settingsOf(id: string): string | undefined {
  return id.split('-')[1];
}

export function programOf(id: string): string | undefined {
  return id.split('-')[0];
}
