import { AtomicBuffer } from '../../../src/agrona/mod.ts';
import {
  ControlResponsePoller,
  RecordingEventsAdapter,
  type RecordingEventsListener,
} from '../../../src/archive/client/mod.ts';
import { MessageHeaderDecoder } from '../../../src/archive/codecs/mod.ts';
import { ControlRequests } from '../../../src/archive/server/control/control-requests.ts';
import {
  ControlledFragmentAction,
  type ControlledFragmentHandler,
  type FragmentHandler,
  type Header,
  type Image,
  type Subscription,
} from '../../../src/client/mod.ts';
import { EgressDecoder } from '../../../src/cluster/client/egress-decoder.ts';
import { IngressAdapter, type IngressListener } from '../../../src/cluster/consensus/clients/ingress-adapter.ts';
import { LogAdapter, type LogListener } from '../../../src/cluster/consensus/log/log-adapter.ts';
import { ConsensusAdapter, type ConsensusListener } from '../../../src/cluster/consensus/peers/consensus-adapter.ts';
import {
  ConsensusModuleAdapter,
  type ServiceListener,
} from '../../../src/cluster/consensus/services/consensus-module-adapter.ts';
import { type SnapshotListener, SnapshotLoader } from '../../../src/cluster/consensus/snapshots/snapshot-loader.ts';
import { FrameDescriptor } from '../../../src/protocol/mod.ts';
import { sbeBuffer } from '../../../src/sbe/mod.ts';
import type { Target } from '../target.ts';
import { fixtureMessages } from './fixtures.ts';

const HEADER = {
  flags: FrameDescriptor.UNFRAGMENTED,
  sessionId: 1,
  position: 4096,
  image: { sourceIdentity: 'a:1' },
} as unknown as Header;

/** Hears everything, and lets the reader go on. */
function listener<T extends object>(): T {
  return new Proxy({} as T, { get: () => () => ControlledFragmentAction.CONTINUE });
}

/** A subscription, or an image, that has one message, in a buffer that is larger. */
function streamOf<T extends Subscription | Image>(input: Uint8Array): T {
  const buffer = AtomicBuffer.allocate(64 + ((input.length + 7) & ~7));
  buffer.putBytes(32, AtomicBuffer.copyOf(input), 0, input.length);
  let isRead = false;
  const poll = (handler: FragmentHandler | ControlledFragmentHandler): number => {
    if (isRead) {
      return 0;
    }
    isRead = true;
    handler(buffer, 32, input.length, HEADER);
    return 1;
  };
  return { poll, controlledPoll: poll, boundedControlledPoll: poll, position: 0 } as unknown as T;
}

const examples = () => fixtureMessages('cluster');

const ingress: Target = {
  name: 'ingress',
  examples,
  read(input) {
    const adapter = new IngressAdapter(listener<IngressListener>(), 10, () => {});
    adapter.connect(streamOf<Subscription>(input), undefined);
    adapter.poll();
  },
};

const consensus: Target = {
  name: 'consensus-messages',
  examples,
  read(input) {
    new ConsensusAdapter(streamOf<Subscription>(input), listener<ConsensusListener>(), () => {}).poll();
  },
};

const services: Target = {
  name: 'messages-of-services',
  examples,
  read(input) {
    new ConsensusModuleAdapter(streamOf<Subscription>(input), listener<ServiceListener>(), () => {}).poll();
  },
};

const egress: Target = {
  name: 'egress',
  examples,
  read(input) {
    const { onFragment } = new EgressDecoder(1, {
      onMessage() {},
      onSessionEvent() {},
      onNewLeader() {},
      onAdminResponse() {},
    });
    streamOf<Subscription>(input).controlledPoll(onFragment, 1);
  },
};

const log: Target = {
  name: 'cluster-log',
  examples,
  read(input) {
    const adapter = new LogAdapter(listener<LogListener>(), 10);
    adapter.image = streamOf<Image>(input);
    adapter.poll(Number.MAX_SAFE_INTEGER);
  },
};

const snapshot: Target = {
  name: 'snapshots',
  examples,
  read(input) {
    const loader = new SnapshotLoader(streamOf<Image>(input), listener<SnapshotListener>());
    while (loader.poll() > 0) {}
  },
};

/** Any part of an archive, and any answer of it. */
function anything(): never {
  return new Proxy(() => {}, {
    get: (_, name) => (name === Symbol.toPrimitive ? () => 1 : anything()),
    apply: anything,
  }) as never;
}

const archiveRequests: Target = {
  name: 'archive-requests',
  examples: () => fixtureMessages('archive'),
  read(input) {
    const requests = new ControlRequests(anything());
    const message = sbeBuffer(input);
    const header = new MessageHeaderDecoder();
    try {
      header.wrap(message, 0);
      requests.decode(header.templateId(), header, message, anything())?.act(anything());
    } catch (error) {
      // The archive reports it when a message ends before its fields do.
      if (!(error instanceof RangeError)) {
        throw error;
      }
    }
  },
};

const archiveResponses: Target = {
  name: 'archive-responses',
  examples: () => fixtureMessages('archive'),
  read(input) {
    const subscription = () => streamOf<Subscription>(input);
    new ControlResponsePoller(subscription()).poll();
    new RecordingEventsAdapter(listener<RecordingEventsListener>(), subscription(), 1).poll();
  },
};

export const MESSAGE_TARGETS: readonly Target[] = [
  ingress,
  consensus,
  services,
  egress,
  log,
  snapshot,
  archiveRequests,
  archiveResponses,
];
