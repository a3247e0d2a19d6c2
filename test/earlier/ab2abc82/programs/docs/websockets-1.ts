import { createServer } from 'node:http';
import { connect } from 'aeron-ts/kit';
import { acceptSockets, handler, nodeListener } from 'aeron-ts/kit/http';

const client = await connect({ members: ['a:9000', 'b:9000', 'c:9000'] });
const handle = handler(client, { basePath: '/api', origins: ['https://bank.example'] });
const server = createServer(nodeListener(handle));
acceptSockets(server, handle);
server.listen(8080, 'localhost');
