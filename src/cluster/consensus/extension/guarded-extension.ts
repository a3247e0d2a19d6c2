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
 * @param onLogFailure called when a callback that applies a log entry has thrown
 * @throws ClusterError CONFIGURATION
 */
export function guardExtension(
  extension: ConsensusModuleExtension,
  report: ErrorHandler,
  onLogFailure: () => void,
): GuardedExtension {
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
  const reportLogFailure: ErrorHandler = (error) => {
    onLogFailure();
    report(error);
  };
  const onStart = guard('onStart', rethrowingErrorHandler);
  return {
    onStart(control, snapshot) {
      if (snapshot?.length && !(extension.onTakeSnapshot && extension.onStart)) {
        throw new ClusterError(
          'CONFIGURATION',
          'the snapshot has the state of an extension, but this one lacks onStart or onTakeSnapshot and would lose it; add both',
        );
      }
      onStart(control, snapshot);
    },
    onTakeSnapshot: guard('onTakeSnapshot', rethrowingErrorHandler),
    onIngressExtensionMessage: guard('onIngressExtensionMessage'),
    onLogExtensionMessage: extension.onLogExtensionMessage
      ? guard('onLogExtensionMessage', reportLogFailure)
      : refuseLogMessage,
    onSessionOpened: guard('onSessionOpened', reportLogFailure),
    onSessionClosed: guard('onSessionClosed', reportLogFailure),
    onNewLeadershipTerm: guard('onNewLeadershipTerm', reportLogFailure),
    onElectionComplete: guard('onElectionComplete'),
    onPrepareForNewLeadership: guard('onPrepareForNewLeadership'),
    doWork: guard('doWork'),
    consensusWork: guard('consensusWork'),
    slowTickWork: guard('slowTickWork'),
    close: guard('close'),
  };
}

/** Stops the member, because the next snapshot would lose a skipped message for good. */
function refuseLogMessage(_blockLength: number, _templateId: number, schemaId: number): never {
  throw new AgentTerminationError(
    `the log has a message with schemaId=${schemaId}, but the extension has no onLogExtensionMessage; add it and restart`,
  );
}
