import { defaultPlatform } from '../../platform/mod.ts';
import { moduleOf } from './code.ts';
import { MemberLog } from './member-log.ts';
import type { LogDescription, Source } from './results.ts';

/**
 * Returns what a directory has, and which code would be loaded for it, without loading any.
 * @throws AeronError CONFIGURATION if it has no log; LOG_PURGED, DAMAGED_LOG
 */
export function describeLog(source: Source): LogDescription {
  const platform = defaultPlatform();
  using log = new MemberLog(platform, source.directory);
  return { module: moduleOf(source, platform), first: log.first, last: log.last, isCommitted: log.isCommitted };
}
