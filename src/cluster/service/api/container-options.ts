import { defineOptions, type GivenOptionsOf, Option, type OptionsOf } from '../../../agrona/internal.ts';
import type { ClusteredService } from './clustered-service.ts';
import { SERVICE_CONTEXT_OPTIONS } from './service-options.ts';

/** The options of `ClusteredServiceContainer.launch`. Upstream: `ClusteredServiceContainer.Context`. */
export const SERVICE_OPTIONS = defineOptions({
  clusteredService: Option.object<ClusteredService>({
    description:
      'The application: an object with `onSessionMessage`, and the other callbacks of `ClusteredService` that it ' +
      'needs.',
  }),
  ...SERVICE_CONTEXT_OPTIONS,
  maxReplayNs: Option.duration({
    property: 'aeron.cluster.service.max.replay',
    default: 0,
    description:
      'Lets a snapshot that `snapshotLogLength` asks for wait until the log is as long as the last snapshot, but only while the ' +
      'service has spent less than this time on that log, and the disk has room; 0 for never. Upstream has no such option.',
  }),
});

/** The options that a user gives to `ClusteredServiceContainer.launch`. */
export type GivenServiceOptions = GivenOptionsOf<typeof SERVICE_OPTIONS>;

/** The checked options of a container. */
export type ServiceOptions = OptionsOf<typeof SERVICE_OPTIONS>;
