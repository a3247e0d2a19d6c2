/**
 * # dev
 *
 * The development server behind `aeron dev`. It runs a real, secured cluster and deploys each save as an operator would, so
 * development and production share one mechanism.
 *
 *     project.ts         where the service, its companions and the development data are
 *     source-watch.ts    reruns a build when a file that it read has changed
 *     member-processes   the members, each in a child process (dev-member.ts)
 *     dev-cluster.ts     the members, their data and the client that deploys
 *     dev-http.ts        the gateway, the project's own routes, and its web page (web-page.ts)
 *     dev-server.ts      connects these
 */
export { type DevEvent, DevServer, type RunningService } from './dev-server.ts';
export { findDevCluster, findServiceSource } from './project.ts';
