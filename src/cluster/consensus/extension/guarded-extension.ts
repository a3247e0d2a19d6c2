import {
  AgentTerminationError,
  type ErrorHandler,
  messageOf,
  rethrowingErrorHandler,
} from '../../../agrona/internal.ts';
import { ClusterError } from '../../protocol/mod.ts';
import type { ConsensusModuleExtension } from './consensus-module-extension.ts';

type Callbacks = Required<ConsensusModuleExtension>;
type Name = keyof Callbacks;

/** An extension with all callbacks. One that is missing or has failed returns undefined. */
export type GuardedExtension = {
  readonly [N in Name]: (...parameters: Parameters<Callbacks[N]>) => ReturnType<Callbacks[N]> | undefined;
};

/**
 * Wraps the callbacks so that their errors are reported as EXTENSION_FAILED. `onStart` and `onTakeSnapshot` throw that error
 * instead, because their callers must not continue.
 * @throws ClusterError CONFIGURATION
 */
export function guardExtension(extension: ConsensusModuleExtension, report: ErrorHandler): GuardedExtension {
  if (typeof extension !== 'object' || extension === null || extension instanceof Promise) {
    throw new ClusterError('CONFIGURATION', `the extension must be an object with callbacks, not ${String(extension)}`);
  }
  if (extension.onLogExtensionMessage && !(extension.onTakeSnapshot && extension.onStart)) {
    throw new ClusterError(
      'CONFIGURATION',
      'an extension with onLogExtensionMessage also needs onTakeSnapshot and onStart, or a snapshot would lose its state',
    );
  }
  const guard = <N extends Name>(name: N, onError = report) => {
    const callback = extension[name];
    return (...parameters: Parameters<Callbacks[N]>): ReturnType<Callbacks[N]> | undefined => {
      try {
        const result = callback && Reflect.apply(callback, extension, parameters);
        if (result instanceof Promise) {
          result.catch(() => {});
          throw new Error('it returned a promise, but must be synchronous');
        }
        return result;
      } catch (cause) {
        if (cause instanceof AgentTerminationError) {
          throw cause;
        }
        onError(
          new ClusterError('EXTENSION_FAILED', `${name} of the extension failed: ${messageOf(cause)}`, { cause }),
        );
        return undefined;
      }
    };
  };
  return {
    onStart: guard('onStart', rethrowingErrorHandler),
    onTakeSnapshot: guard('onTakeSnapshot', rethrowingErrorHandler),
    onIngressExtensionMessage: guard('onIngressExtensionMessage'),
    onLogExtensionMessage: guard('onLogExtensionMessage'),
    onSessionOpened: guard('onSessionOpened'),
    onSessionClosed: guard('onSessionClosed'),
    onNewLeadershipTerm: guard('onNewLeadershipTerm'),
    onElectionComplete: guard('onElectionComplete'),
    onPrepareForNewLeadership: guard('onPrepareForNewLeadership'),
    doWork: guard('doWork'),
    consensusWork: guard('consensusWork'),
    slowTickWork: guard('slowTickWork'),
    close: guard('close'),
  };
}
