/** The simulation takes actions, and reports what it looks like, at multiples of this time. */
export const TICK_MS = 5;
/** The end of every story. The page keeps all that has happened, so that it can go back in time. */
export const LAST_MS = 300_000;
export const MAX_ACTIONS = 500;
export const MAX_SOURCE_LENGTH = 20_000;
export const MAX_SEED = 999_999_999;
/** The number of the client among the machines. Members have their ids. */
export const CLIENT = 9;

const MEMBER_VERBS = ['kill', 'restart', 'pause', 'resume'] as const;
const LINK_VERBS = ['cut', 'slow', 'mend'] as const;

/** What the reader does to a member, or to the link between two machines. */
export type Deed =
  | { readonly verb: (typeof MEMBER_VERBS)[number]; readonly member: number }
  | { readonly verb: (typeof LINK_VERBS)[number]; readonly link: Link };

export type Action = Deed & { readonly atMs: number };

/** Two machines, the lower number first. */
export type Link = readonly [number, number];

/** All that decides a run: the same story is the same run, in every browser and in Node.js. */
export interface Story {
  readonly seed: number;
  readonly members: number;
  /** The actions, in the order of their times. */
  readonly actions: readonly Action[];
  /** The TypeScript module with the service and the workload. */
  readonly source: string;
}

/** A story, and the moment at which its page stands still. */
export interface Address {
  readonly story: Story;
  readonly atMs: number | undefined;
}

/** All links between the members and the client. */
export function linksOf(members: number): Link[] {
  const machines = [...Array.from({ length: members }, (_, id) => id), CLIENT];
  return machines.flatMap((a) => machines.filter((b) => a < b).map((b): Link => [a, b]));
}

export function nameOf(machine: number): string {
  return machine === CLIENT ? 'the client' : `member ${machine}`;
}

/**
 * Writes what follows the `#` of an address: 'seed=1&members=3&do=kill.0@2000,cut.1-2@3500&at=4000'.
 * @param example the source that an address need not contain
 */
export function formatAddress({ story, atMs }: Address, example: string): string {
  const { seed, members, actions, source } = story;
  return [
    `seed=${seed}`,
    `members=${members}`,
    ...(actions.length > 0 ? [`do=${actions.map(formatAction).join(',')}`] : []),
    ...(atMs === undefined ? [] : [`at=${atMs}`]),
    ...(source === example ? [] : [`code=${toBase64(source)}`]),
  ].join('&');
}

/**
 * Reads an address, or the part after its `#`.
 * @throws Error that says which part is wrong
 */
export function parseAddress(address: string, example: string): Address {
  const fields = new URLSearchParams(address.slice(address.indexOf('#') + 1));
  const members = fields.get('members') ?? '3';
  if (members !== '3' && members !== '5') {
    throw new Error(`members must be 3 or 5, not ${quoted(members)}`);
  }
  const [actions, at, code] = [fields.get('do'), fields.get('at'), fields.get('code')];
  return {
    story: {
      seed: wholeNumber('seed', fields.get('seed') ?? '1', MAX_SEED),
      members: Number(members),
      actions: actions ? parseActions(actions.split(','), Number(members)) : [],
      source: code === null ? example : parseSource(code),
    },
    atMs: at === null ? undefined : parseTime('at', at),
  };
}

/** The last tick that is not after a time. */
export function tickOf(timeMs: number): number {
  return Math.floor(timeMs / TICK_MS) * TICK_MS;
}

function formatAction(action: Action): string {
  return `${action.verb}.${'member' in action ? action.member : formatLink(action.link)}@${action.atMs}`;
}

function formatLink([a, b]: Link): string {
  return `${a}-${b === CLIENT ? 'client' : b}`;
}

function parseActions(texts: readonly string[], members: number): Action[] {
  if (texts.length > MAX_ACTIONS) {
    throw new Error(`do has ${texts.length} actions, and a story may have ${MAX_ACTIONS}`);
  }
  return texts.map((text) => parseAction(text, members)).sort((a, b) => a.atMs - b.atMs);
}

function parseAction(text: string, members: number): Action {
  const [, word, target = '', time = ''] = /^(\w+)\.([\w-]+)@(\d+)$/.exec(text) ?? [];
  const memberVerb = MEMBER_VERBS.find((verb) => verb === word);
  if (memberVerb !== undefined && /^\d$/.test(target) && Number(target) < members) {
    return { verb: memberVerb, member: Number(target), atMs: parseTime('the time of an action', time) };
  }
  const linkVerb = LINK_VERBS.find((verb) => verb === word);
  const link = linksOf(members).find((each) => formatLink(each) === target);
  if (linkVerb !== undefined && link !== undefined) {
    return { verb: linkVerb, link, atMs: parseTime('the time of an action', time) };
  }
  throw new Error(
    `${quoted(text)} is not an action for members 0 to ${members - 1}; actions look like kill.0@2000 ` +
      `(${MEMBER_VERBS.join(', ')}) and cut.0-1@2000 or cut.0-client@2000 (${LINK_VERBS.join(', ')})`,
  );
}

function parseTime(name: string, text: string): number {
  return tickOf(wholeNumber(name, text, LAST_MS));
}

function wholeNumber(name: string, text: string, max: number): number {
  if (!/^\d+$/.test(text) || Number(text) > max) {
    throw new Error(`${name} must be a whole number from 0 to ${max}, not ${quoted(text)}`);
  }
  return Number(text);
}

function parseSource(code: string): string {
  const source = fromBase64(code);
  if (source.length > MAX_SOURCE_LENGTH) {
    throw new Error(`code has ${source.length} characters, and may have ${MAX_SOURCE_LENGTH}`);
  }
  return source;
}

function toBase64(text: string): string {
  const bytes = Array.from(new TextEncoder().encode(text), (byte) => String.fromCharCode(byte));
  return btoa(bytes.join('')).replaceAll('+', '-').replaceAll('/', '_').replaceAll('=', '');
}

function fromBase64(code: string): string {
  try {
    const bytes = atob(code.replaceAll('-', '+').replaceAll('_', '/'));
    return new TextDecoder('utf-8', { fatal: true }).decode(Uint8Array.from(bytes, (byte) => byte.charCodeAt(0)));
  } catch {
    throw new Error('code is damaged; perhaps only a part of the address was copied');
  }
}

function quoted(text: string): string {
  return `'${text.length > 40 ? `${text.slice(0, 40)}...` : text}'`;
}
