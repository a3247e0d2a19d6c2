import { AeronError } from '../../../agrona/internal.ts';
import { contradicts, fatal, isAnswered, type Verifier } from './verifier.ts';

/** Ends the replay of a backup at the first digest for which a restored member would refuse to serve. Writes no files. */
export function backupVerifier(service: string): Verifier {
  return {
    onLeaderDigest(window, leader) {
      if (isAnswered({ window, leader }) && contradicts(window, leader)) {
        throw fatal(
          new AeronError(
            'ANSWERS_CHANGED',
            `members would refuse to serve this backup (ANSWERS_CHANGED) with this code of service '${service}': a call between log positions ` +
              `${window.from} and ${leader.position} has other results or changes than when clients were answered. Use the ` +
              'code that wrote the log',
          ),
        );
      }
    },
  };
}
