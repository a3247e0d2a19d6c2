import { pathOfUrl, withSlashes } from '../../../agrona/internal.ts';
import { AeronError } from '../../../platform/mod.ts';
import { type AnyService, firstNewest, versionsOf } from '../../definition/mod.ts';
import { findOutlined, type Outline } from './outline.ts';

/**
 * Set while this thread loads the module of a service. That module must not start a member itself, which would load it again.
 */
export const thisThread = { isLoadingService: false };

/**
 * Loads a module, and returns the definition with this name that it exports. Without a name, it returns the first one.
 * It leaves out those that are `previous` of another one.
 * @param origin the words before the URL in errors, such as 'option module ='
 * @param outline selects one among several definitions, and refuses any other; see `findOutlined`
 * @throws AeronError CONFIGURATION
 */
export async function loadDefinition(
  module: string,
  name: string | undefined,
  origin: string,
  outline?: Outline,
): Promise<AnyService> {
  const exports = await load(module, origin);
  const objects = Object.values(exports).filter((each) => typeof each === 'object' && each !== null);
  const candidates = (objects as AnyService[]).filter(
    (each) => each.commands !== undefined && each.name === (name ?? each.name),
  );
  const service = firstNewest(candidates);
  if (service === undefined) {
    throw new AeronError(
      'CONFIGURATION',
      `${origin} ${module} does not export ${name === undefined ? 'a service' : `the service '${name}'`}, but: ` +
        `${Object.keys(exports).join(', ') || 'nothing'}; write export const ${name ?? 'ledger'} = defineService({ ... }) there`,
    );
  }
  return outline === undefined ? service : findOutlined(candidates.flatMap(versionsOf), outline, `${origin} ${module}`);
}

async function load(module: string, origin: string): Promise<Readonly<Record<string, unknown>>> {
  thisThread.isLoadingService = true;
  try {
    return await import(module);
  } catch (cause) {
    const reason = reasonOf(cause as Error, module);
    throw new AeronError('CONFIGURATION', `${origin} ${module} cannot be loaded: ${reason}`, { cause });
  } finally {
    thisThread.isLoadingService = false;
  }
}

/** Explains why a module could not be loaded, in more detail than Node.js. */
function reasonOf({ name, message, code }: Error & { readonly code?: string }, module: string): string {
  if (code === 'ERR_MODULE_NOT_FOUND' && withSlashes(message).includes(`'${pathOfUrl(module)}'`)) {
    return "there is no such file; write new URL('./service.ts', import.meta.url) for a file in the directory of your program";
  }
  return name === 'SyntaxError' ? `${message}; run it with \`node\` to see where` : message;
}
