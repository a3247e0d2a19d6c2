import assert from 'node:assert/strict';
import { cpSync, existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, it } from 'node:test';
import { PREVIOUS_RELEASE } from '../../scripts/earlier-release.ts';
import { isEdited, readFiles } from '../../src/cli/deployment/generated-files.ts';
import { readConfiguration, readPlan, writeDeployment } from '../../src/cli/deployment/write-deployment.ts';
import * as current from '../../src/deployment/mod.ts';
import { Operation } from '../../src/deployment/operation.ts';
import { SourceProject } from '../dev/source-project.ts';
import { Hosts } from '../network/hosts.ts';
import { KUBERNETES_PROGRAMS } from '../package/deployment/control-plane.ts';
import { without } from '../package/deployment/programs.ts';
import { Place } from '../robustness/place.ts';
import { EARLIER, STATES } from './states.ts';
import { kubernetesSite, systemdSite } from './up-sites.ts';

for (const state of STATES.filter((each) => existsSync(join(EARLIER, each, 'data/up-systemd.gz')))) {
  describe(`A deployment of ${state}`, () => {
    for (const [format, start, skip] of [
      ['systemd', systemdSite, Hosts.obstacle ?? without('curl')],
      ['kubernetes', kubernetesSite, without(...KUBERNETES_PROGRAMS)],
    ] as const) {
      it(`with ${format} keeps its versions through an update, and can go back to the oldest`, {
        skip,
      }, async (test) => {
        const place = new Place();
        test.after(() => place.clear());
        const manifest = readFileSync(join(EARLIER, state, 'data/up-project.json'), 'utf8');
        using project = new SourceProject({ 'package.json': manifest });
        writeDeployment(project.directory, 'production', JSON.parse(manifest).aeron.targets.production);
        const site = await start(place, project.pathOf('deploy'));
        const file = join(EARLIER, state, 'data', `up-${format}`);
        const versions = JSON.parse(readFileSync(`${file}.json`, 'utf8'));
        const [second, first] = versions;
        site.load(`${file}.gz`);

        const parts = await site.open(current, 3);
        await using runtime = parts.runtime;
        const operation = await Operation.begin(parts);
        const gateway = operation.instances[0]!;
        assert.deepEqual(operation.history.versions, versions);
        assert.deepEqual(operation.inventory.versions.toSorted(), [first.id, second.id]);
        assert.equal((await runtime.state(gateway)).version, second.id);

        await operation.installSource();
        await runtime.start(gateway, operation.version);
        await operation.finish(operation.instances);
        assert.equal(await site.started(), 'program 3, key 3, variable-3');
        assert.deepEqual(operation.history.versions.slice(1), versions);

        await runtime.start(gateway, first.id);
        assert.equal(await site.started(), 'program 1, key 1, variable-1');
      });
    }
  });
}

it(`The deployment files of ${PREVIOUS_RELEASE} are accepted as they are, and 'target add' takes them over`, () => {
  const manifest = readFileSync(join(EARLIER, PREVIOUS_RELEASE, 'data/up-project.json'), 'utf8');
  using project = new SourceProject({ 'package.json': manifest });
  const root = project.directory;
  cpSync(join(EARLIER, PREVIOUS_RELEASE, 'deploy'), project.pathOf('deploy'), { recursive: true });
  const target = JSON.parse(manifest).aeron.targets.production;
  assert.deepEqual(Object.values(readFiles(project.pathOf('deploy/production'))).filter(isEdited), []);
  const plan = readPlan(root, 'production', target)!;
  assert.doesNotThrow(() => readConfiguration(root, plan, /^(systemd|compose|kubernetes|Dockerfile)/, () => {}));
  assert.doesNotMatch(writeDeployment(root, 'production', target).join('\n'), /WARNING/);
});
