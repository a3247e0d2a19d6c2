/**
 * Stores the deployment files that a released state generates, and two versions as its `up` installs them:
 *
 *     node build/test/earlier/store-up-main.js <commit> <a clone of that commit, built with `npm run bundle`>
 *
 * It needs root, and the programs of the Kubernetes tests.
 */
import { cpSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { Place } from '../robustness/place.ts';
import { EARLIER } from './states.ts';
import { kubernetesSite, systemdSite } from './up-sites.ts';

const [commit, checkout] = process.argv.slice(2);
if (commit === undefined || checkout === undefined) {
  throw new Error('needs a commit, and a built clone of it');
}
const load = (path: string) => import(pathToFileURL(join(checkout, 'build', path)).href);
const { Project } = await load('test/package/deployment/project.js');
const { Operation } = await load('src/deployment/operation.js');
const place = new Place();
try {
  const project = await Project.create(place, 'ledger');
  await project.addTarget();
  cpSync(project.pathOf('deploy'), join(EARLIER, commit, 'deploy'), { recursive: true });
  const { name, aeron } = JSON.parse(project.read('package.json'));
  writeFileSync(join(EARLIER, commit, 'data/up-project.json'), `${JSON.stringify({ name, aeron })}\n`);
  for (const [format, start] of Object.entries({ systemd: systemdSite, kubernetes: kubernetesSite })) {
    const site = await start(place, project.pathOf('deploy'));
    const file = join(EARLIER, commit, 'data', `up-${format}`);
    for (const edition of [1, 2]) {
      const parts = await site.open(await load('src/deployment/mod.js'), edition);
      await using runtime = parts.runtime;
      const operation = await Operation.begin(parts);
      await operation.installSource();
      await runtime.start(operation.instances[0], operation.version);
      await operation.finish(operation.instances);
      writeFileSync(`${file}.json`, `${JSON.stringify(operation.history.versions)}\n`);
    }
    site.save(`${file}.gz`);
  }
} finally {
  await place.clear();
}
