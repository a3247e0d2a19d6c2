import { buildRelease, ClusterAdmin } from 'aeron-ts/admin';

const admin = new ClusterAdmin({ members: 'a:9000,b:9000,c:9000', credentials: 'credentials/operator.key' });
const { release } = await buildRelease('src/ledger.ts');
await admin.deploy(release.bytes, { confirm: ({ differentCallCount, rowProblems }) => differentCallCount === 0 && !rowProblems?.length });
