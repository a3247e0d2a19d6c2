import { ClusterAdmin } from '../../operations/internal.ts';
import { type AdminLine, adminOptionsOf } from '../admin-options.ts';
import { UsageError } from '../arguments.ts';
import { note } from '../output/history-output.ts';
import { printSwitch } from '../output/release-output.ts';

/** `aeron rollback <members>`. */
export async function rollback(line: AdminLine<{ to: string; 'dry-run': boolean }>): Promise<number> {
  if (line.words.length !== 1) {
    throw new UsageError('needs the members of the cluster, as in: aeron rollback a:9000,b:9000,c:9000 --to 3fa9c2');
  }
  const { to, 'dry-run': dryRun } = line.flags;
  const admin = new ClusterAdmin(await adminOptionsOf(line));
  printSwitch(await admin.rollback({ to, dryRun, onProgress: note }), dryRun);
  return 0;
}
