import type { ServedMember } from '../launch/internal.ts';
import type { EffectsOf, Service } from './definition/mod.ts';
import type { ServeOptions } from './member/serve-options.ts';

/**
 * Starts a member of a cluster with a service: media driver, archive, consensus module and the service itself.
 *
 *     const member = await serve('build/ledger.release', {
 *       member: 0,
 *       members: ['a:9000', 'b:9000', 'c:9000'],
 *       dir: 'data',
 *     });
 *     await member.closed;
 *
 * The release comes from `aeron build --out build/ledger.release`. The cluster keeps the code that wrote its log, and
 * `aeron deploy` changes it without a restart: see docs/operate/updates.md. To run without a release, pass the definition
 * itself, with the option `module`: see docs/reference/code-changes.md.
 *
 * A single member is a valid cluster: `members: ['localhost:9000']`. SIGTERM and SIGINT shut the member down
 * gracefully. After a crash, start it again, and it recovers from its files.
 *
 * Resolves when this member has started, even if there is no quorum yet to elect a leader. The cluster is available
 * when a client emits `connected`. If the disk has no space for a file that the start needs, it logs that and waits.
 *
 * @throws AeronError CONFIGURATION, EADDRINUSE when another program uses its ports, EADDRNOTAVAIL when its address is not one of
 *   this machine, ACTIVE_MARK_FILE when another process runs the same member, STORAGE_SPACE; and as `ClusterNode.launch`
 */
export async function serve<Defined extends Service>(
  service: Defined | string | URL,
  options: Omit<ServeOptions, 'effects'> & { readonly effects?: NoInfer<Partial<EffectsOf<Defined>>> },
): Promise<ServedMember> {
  const { launchMember } = await import('./member/launch-member.ts');
  return launchMember(service, options);
}
