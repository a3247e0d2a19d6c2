import { SemanticVersion } from '../../../agrona/internal.ts';
import type { ClusterTimeUnit } from '../../codecs/mod.ts';
import { ClusterError, timeUnitName, timeUnitOf } from '../../protocol/mod.ts';
import type { ConsensusModuleContext } from '../context.ts';

/**
 * Checks whether this member can use a log or a snapshot that another application, or another version of it, has
 * written.
 */
export class Compatibility {
  readonly #context: ConsensusModuleContext;

  constructor(context: ConsensusModuleContext) {
    this.#context = context;
  }

  /** Returns undefined when `appVersionValidator` accepts the version of the application. */
  appVersionError(appVersion: number, origin: 'log' | 'snapshot'): ClusterError | undefined {
    const { appVersionValidator, appVersion: own } = this.#context;
    if (appVersionValidator(own, appVersion)) {
      return undefined;
    }
    return new ClusterError(
      'APP_VERSION',
      `incompatible version: ${SemanticVersion.format(own)} (appVersion) ${origin}=${SemanticVersion.format(appVersion)}`,
    );
  }

  /** Returns undefined when the timestamps are in the unit of `clusterClock`. */
  timeUnitError(timeUnit: ClusterTimeUnit, origin: 'log' | 'snapshot'): ClusterError | undefined {
    const { clock } = this.#context;
    if (timeUnitOf(timeUnit) === clock.timeUnit) {
      return undefined;
    }
    const what = origin === 'log' ? 'timestamp units' : 'time unit';
    return new ClusterError(
      'TIME_UNIT',
      `incompatible ${what}: ${timeUnitName(clock.timeUnit)} (clusterClock) ${origin}=${timeUnitName(timeUnit)}`,
    );
  }
}
