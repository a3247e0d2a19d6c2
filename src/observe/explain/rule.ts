import type { Observation, ServiceView } from '../observation.ts';
import type { Evidence } from './event-log.ts';
import type { Facts, MemberFacts } from './facts.ts';

/** How long a single event, such as a slow run, counts as a current problem. */
export const RECENT_MS = 600_000;
/** The same for a message that is repeated at least once a minute while its cause lasts. */
export const REPEAT_MS = 90_000;

export const TARGET_ADVICE = 'For a secured cluster, write `--target <name>` instead of the addresses of the members.';

/** An error stops a component or the cluster from working, and a warning degrades it. What is past only explains history. */
type Severity = 'error' | 'warning' | 'past';
type Topic = 'cluster' | 'service' | 'archive' | 'errors';

/** A conclusion about a cluster or a machine, with its evidence. */
export interface Finding {
  readonly sentence: string;
  /** What the operator should do. */
  readonly advice: string;
  readonly evidence: readonly Evidence[];
  /** The members that have the problem, if it can make them unhealthy. */
  readonly memberIds?: readonly number[];
  /** By default, that of the rule. */
  readonly severity?: Severity | undefined;
  /** Whether normal operation can cause it, such as a planned shutdown. A script that checks the machine must not fail for that. */
  readonly isNote?: boolean | undefined;
}

/** A finding with the properties of its rule. */
export interface NamedFinding extends Finding {
  readonly cause: string;
  readonly severity: Severity;
  readonly topic: Topic;
  readonly isNote: boolean;
}

/** A rule that detects one kind of problem. */
export interface Rule {
  /** The cause that the rule detects, in a few words. */
  readonly cause: string;
  readonly severity: Severity;
  /** 'cluster' by default. */
  readonly topic?: Topic;
  readonly isNote?: boolean;
  /** @param found the current findings of the preceding rules in this cluster */
  readonly inCluster?: (facts: Facts, found: readonly NamedFinding[]) => readonly Finding[];
  readonly onMachine?: (observation: Observation) => readonly Finding[];
}

/** Lists members: 'member 0', 'members 0 and 2'. */
export function nameMembers(members: readonly Pick<MemberFacts, 'id'>[]): string {
  const ids = members.map(({ id }) => id).toSorted((a, b) => a - b);
  return `${ids.length === 1 ? 'member' : 'members'} ${joinWords(ids.map(String))}`;
}

export function joinWords(words: readonly string[]): string {
  return words.length < 2 ? words.join('') : `${words.slice(0, -1).join(', ')} and ${words.at(-1)}`;
}

export function capitalize(text: string): string {
  return text.charAt(0).toUpperCase() + text.slice(1);
}

/** Returns the quoted name of a service of aeron-ts/kit, and the id of any other. */
export function serviceName({ report, serviceId }: ServiceView): string {
  return report === undefined ? `${serviceId}` : `'${report.name}'`;
}
