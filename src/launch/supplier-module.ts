import { AeronError, messageOf } from '../agrona/internal.ts';
import { moduleUrl } from '../threads/mod.ts';

/**
 * Loads a module whose default export is a supplier into this thread, because functions cannot be sent between threads.
 * @param subject the module's role in messages, such as 'the authenticator'
 * @param result what the supplier returns, such as 'an Authenticator'
 * @throws AeronError CONFIGURATION
 */
export async function loadSupplierModule<Exports extends { readonly default?: unknown }>(
  module: string,
  subject: string,
  result: string,
): Promise<Exports> {
  try {
    const exports: Exports = await import(moduleUrl(module));
    if (typeof exports.default !== 'function') {
      throw new Error(`its default export must be a function that returns ${result}`);
    }
    return exports;
  } catch (cause) {
    throw new AeronError('CONFIGURATION', `${subject} ${module} cannot be loaded: ${messageOf(cause)}`, { cause });
  }
}
