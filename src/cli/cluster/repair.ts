import { repair as repairMember } from '../../operations/internal.ts';
import { type AdminLine, adminOptionsOf } from '../admin-options.ts';
import { UsageError } from '../arguments.ts';
import { confirmed } from '../confirm.ts';

/** `aeron repair <members> --dir <directory>`. */
export async function repair(line: AdminLine<{ dir: string; yes: boolean }>): Promise<number> {
  const { dir, yes } = line.flags;
  if (line.words.length !== 1 || dir === undefined || !line.words[0]!.includes(':')) {
    throw new UsageError(
      'needs the members, and the directory of the stopped one, as in: aeron repair a:9000,b:9000,c:9000 --dir data/bank-0',
    );
  }
  const options = await adminOptionsOf(line);
  const confirm = async (doubt: string): Promise<boolean> => {
    console.error(`WARNING: ${doubt}.`);
    const withoutTerminal = 'nothing was changed. To set the data aside anyway, add --yes';
    return yes === true || confirmed('Set the data aside anyway?', withoutTerminal, options.signal);
  };
  const old = await repairMember({ ...options, directory: dir, confirm });
  if (old === undefined) {
    console.error('Nothing was changed.');
    return 1;
  }
  const where = `The old data is in ${old.path}`;
  console.log(
    {
      contains: `The leader has all that this member had committed. ${where}; the member deletes it once it has the copy.`,
      unknown: `${where}. The member deletes it only if the copy proves to contain it; \`aeron doctor\` names it otherwise.`,
      lacks: `${where}. Keep it: it may have the only copy of calls.`,
    }[old.proof],
  );
  console.log('Start the member. It copies the data of the leader, and votes when it has caught up.');
  console.log('"Repair a member" in docs/operate/troubleshooting.md says how to check that.');
  return 0;
}
