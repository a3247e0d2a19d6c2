import type { AeronError } from '../../agrona/internal.ts';
import type { Cluster } from '../../cluster/service/mod.ts';
import type { AnyService } from '../definition/mod.ts';
import type { Copies } from './copies.ts';
import type { KnownMembers } from './divergence/known-members.ts';
import type { Heap } from './leader/heap-watch.ts';
import type { PageHolds } from './page-holds.ts';
import type { Role } from './roles.ts';
import type { ServiceThread } from './service-thread.ts';
import type { Switch } from './switch/switch.ts';

/** What the parts of a `KitService` share. */
export interface HostParts {
  /** The newest version. The one in use is that of `upgrade.core`. */
  readonly program: AnyService;
  readonly cluster: Cluster;
  readonly role: Role;
  readonly upgrade: Switch;
  readonly members: KnownMembers;
  readonly thread: ServiceThread | undefined;
  /** Set if `thread` is. */
  readonly copies: Copies | undefined;
  readonly holds: PageHolds;
  readonly heap: Heap | undefined;
  readonly report: (error: AeronError) => void;
}
