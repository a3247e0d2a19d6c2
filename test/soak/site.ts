import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { buildRelease } from 'aeron-ts/admin';
import { ROOT } from '../../scripts/run.ts';
import { CredentialFolder } from '../../src/operations/credential-folder.ts';

/** How long any step may take on a busy machine. */
export const PATIENCE_MS = 180_000;

/** What the processes of a run share. */
interface Site {
  readonly members: readonly string[];
  readonly keys: CredentialFolder;
  readonly firstRelease: string;
}

export function siteIn(dir: string): Site {
  return {
    members: [0, 1, 2].map((id) => `member-${id}:9000`),
    keys: new CredentialFolder(join(dir, 'credentials')),
    firstRelease: join(dir, 'first.release'),
  };
}

export async function buildTill(dir: string, fee: number): Promise<Uint8Array> {
  const source = join(dir, 'release.ts');
  const till = JSON.stringify(join(ROOT, 'test', 'soak', 'till.ts'));
  writeFileSync(source, `import { defineTill } from ${till};\nexport const till = defineTill(${fee});\n`);
  return (await buildRelease(source)).release.bytes;
}
