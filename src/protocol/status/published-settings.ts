import { AtomicBuffer } from '../../agrona/internal.ts';

/*
 * Components publish the settings that `aeron doctor` examines in the key of their error counter, after upstream's fields. The
 * key lives as long as the component, and its unused bytes are 0, so Java's components and earlier releases have a count of 0.
 *
 *      0                8        12       16
 *     +----------------+--------+--------+------------------+
 *     | upstream's ids | count  | unused | float64 values … |
 *     +----------------+--------+--------+------------------+
 */
const COUNT_OFFSET = 8;
const VALUES_OFFSET = 16;

/** The order of the values. Only append. */
const SETTINGS = {
  archive: ['fileSyncLevel'],
  service: ['determinismGuard'],
  consensusModule: [
    'fileSyncLevel',
    'snapshotLogLength',
    'snapshotIntervalNs',
    'retentionSeconds',
    'purgeLog',
    'maxConcurrentSessions',
    'leaderHeartbeatTimeoutNs',
  ],
} as const;

type Component = keyof typeof SETTINGS;

/** Booleans are read back as 0 and 1. */
export type PublishedSettings<C extends Component> = Readonly<Record<(typeof SETTINGS)[C][number], number | boolean>>;

/** Returns a counter key whose first eight bytes the caller fills in. */
export function keyWithSettings<C extends Component>(component: C, settings: PublishedSettings<C>): AtomicBuffer {
  const names: readonly (keyof PublishedSettings<C>)[] = SETTINGS[component];
  const key = AtomicBuffer.allocate(VALUES_OFFSET + 8 * names.length);
  key.putInt32(COUNT_OFFSET, names.length);
  for (const [i, name] of names.entries()) {
    key.view.setFloat64(VALUES_OFFSET + 8 * i, Number(settings[name]), true);
  }
  return key;
}

/** Returns undefined if the component has not published them. */
export function settingsInKey<C extends Component>(component: C, key: AtomicBuffer): PublishedSettings<C> | undefined {
  const names: readonly string[] = SETTINGS[component];
  const entries = names.map((name, i) => [name, key.view.getFloat64(VALUES_OFFSET + 8 * i, true)]);
  return key.getInt32(COUNT_OFFSET) < names.length ? undefined : Object.fromEntries(entries);
}
