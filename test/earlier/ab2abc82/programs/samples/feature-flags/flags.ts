import { defineService, Rejection, topic } from 'aeron-ts/kit';
import { z } from 'zod';

/** The limits of the number and the size of flags let all of them fit into one message. */
const MAX_FLAGS = 200;
const name = z.string().regex(/^[\w.-]{1,50}$/);
const rule = z.object({
  /** The share of all users who have the feature. */
  percent: z.number().min(0).max(100),
  /** Users who have it in any case. */
  users: z.array(z.string().regex(/^[\w@.-]{1,40}$/)).max(10),
});

export interface Flag extends z.infer<typeof rule> {
  /** The number of the change that wrote this flag. */
  version: number;
}

export type Flags = Map<string, Flag>;

/** Feature flags. Each change is sent to all programs, which decide from their own copies. */
export const flagStore = defineService({
  name: 'flags',
  state: () => ({ flags: new Map<string, Flag>(), changes: 0 }),
  commands: {
    /** Writes a flag, or removes it if the rule is null. `version` is the one that the editor saw: 0 for a new flag. */
    set: {
      access: 'client',
      input: z.object({ name, version: z.int(), rule: rule.nullable(), by: z.string().min(1).max(100) }),
      handle(state, { name, version, rule }, ctx) {
        const current = state.flags.get(name);
        if (version !== (current?.version ?? 0)) throw new Rejection('CHANGED', { current });
        state.changes++;
        if (rule === null) state.flags.delete(name);
        else state.flags.set(name, { ...rule, version: state.changes });
        if (state.flags.size > MAX_FLAGS) throw new Rejection('TOO_MANY_FLAGS', { max: MAX_FLAGS });
        ctx.publish('flags', state.flags);
        return { version: rule === null ? 0 : state.changes };
      },
    },
  },
  queries: { all: { access: 'client', handle: (state): Flags => state.flags } },
  // Each message has all flags, so a reader that has missed some needs only the last one.
  topics: { flags: topic<Flags>({ access: 'client', history: 1 }) },
});
