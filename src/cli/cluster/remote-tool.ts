import { type ChangeOptions, ClusterAdmin } from '../../operations/internal.ts';
import { type AdminLine, adminOptionsOf } from '../admin-options.ts';
import { UsageError } from '../arguments.ts';
import { printChange, printMembers } from '../output/change-output.ts';

const ACTIONS = ['snapshot', 'suspend', 'resume', 'shutdown', 'abort'] as const;

/** `aeron cluster-tool <members> <command>`: sends a cluster-wide command to the leader over the network. */
export async function remoteTool(line: AdminLine): Promise<number> {
  const request = line.words.slice(1).join(' ');
  const admin = new ClusterAdmin(await adminOptionsOf(line));
  if (request === 'list-members') {
    printMembers(await admin.status());
    return 0;
  }
  if (request === 'confirm-time') {
    return printChange((options) => admin.confirmTime(options));
  }
  const action = ACTIONS.find((name) => name === request);
  const [transfer, id] = /^transfer-leadership(?: (\d{1,9}))?$/.exec(request) ?? [];
  if (action === undefined && transfer === undefined) {
    throw new UsageError(
      `with member addresses, the command must be ${ACTIONS.join(', ')}, transfer-leadership [id], confirm-time or list-members, not ` +
        `'${request}'; the others need the cluster directory of a member`,
    );
  }
  const send = (options: ChangeOptions) =>
    action === undefined ? admin.transferLeadership(id ? Number(id) : undefined, options) : admin[action](options);
  return printChange(send);
}
