import { ClusterAdmin, restore } from 'aeron-ts/admin';

const admin = new ClusterAdmin({ members: ['a:9000', 'b:9000', 'c:9000'], credentials: 'credentials/operator.key' });
await admin.backup({ to: 'backups', keep: { count: 30 } });
await restore({ from: 'backups', to: 'laptop/ledger-0', memberCount: 1 });
