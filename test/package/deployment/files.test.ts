import assert from 'node:assert/strict';
import { existsSync, readdirSync, renameSync, rmSync } from 'node:fs';
import { after, before, describe, it } from 'node:test';
import { ownPorts } from '../../ports.ts';
import { Place } from '../../robustness/place.ts';
import { ControlPlane, KUBERNETES_PROGRAMS } from './control-plane.ts';
import { eventually } from './https.ts';
import { outputOf, without } from './programs.ts';
import { Project, STEPS, TEMPLATES } from './project.ts';
import { writeScript } from './world.ts';

describe('The deployment files of the templates', () => {
  const place = new Place();
  const projects: Project[] = [];
  const shop = () => projects[TEMPLATES.indexOf('shop')]!;
  before(async () => {
    projects.push(...(await Promise.all(TEMPLATES.map((template) => Project.create(place, template)))));
    await Promise.all(projects.map((project) => project.addTarget()));
  });
  after(() => place.clear());

  it('take six commands, and cover every process', () => {
    assert.equal(STEPS.length, 6);
    assert.doesNotMatch(STEPS.join(), /[&;|]/);
    assert.deepEqual(
      projects.map((it) =>
        readdirSync(it.pathOf('deploy/production/systemd'))
          .join()
          .replace(/\w+-|\.service/g, ''),
      ),
      ['backup,gateway,member@', 'backup,gateway,member@,worker', 'backup,member@'],
    );
  });

  it('pass systemd-analyze verify without a warning', { skip: without('systemd-analyze') }, async () => {
    for (const project of projects) {
      assert.equal(
        await outputOf(project.start('systemd-analyze verify --recursive-errors=no deploy/production/systemd/*')),
        '',
      );
    }
  });

  it('pass docker-compose config without a warning', { skip: without('docker-compose') }, async () => {
    for (const project of projects) {
      const command = "docker-compose --file deploy/production/compose.yaml --profile '*' config --quiet";
      assert.equal(await outputOf(project.start(command)), '');
    }
  });

  it('pass strict validation and the restricted pod security standard', {
    skip: without(...KUBERNETES_PROGRAMS),
  }, async (test) => {
    const own = new Place();
    test.after(() => own.clear());
    const plane = new ControlPlane(own);
    await plane.start();
    await outputOf(plane.run(`kubectl apply -f ${shop().pathOf('deploy/production/kubernetes/namespace.yaml')}`));
    await outputOf(plane.run('kubectl label namespace tickets-production pod-security.kubernetes.io/warn=restricted'));
    const validate = (path: string) =>
      plane.run(`kubectl apply --dry-run=server --validate=strict --warnings-as-errors -f ${path}`);
    for (const project of projects) {
      assert.match(await outputOf(validate(project.pathOf('deploy/production/kubernetes'))), /statefulset/);
    }
    shop().write(
      'typo.yaml',
      shop().read('deploy/production/kubernetes/processes.yaml').replace('minReady', 'minRedy'),
    );
    await validate(shop().pathOf('typo.yaml')).line(/unknown field "spec.minRedySeconds"/);
  });

  it('refuse mistakes before they contact a machine', async () => {
    const project = shop();
    const tools = place.makeDirectory(project.pathOf('tools'));
    for (const program of ['ssh', 'docker', 'kubectl']) {
      writeScript(`${tools}/${program}`, 'touch contacted; exit 1');
    }
    const refuses = async (command: string, reason: RegExp) => {
      const script = project.start(`deploy/production/${command}`, {
        PATH: `${tools}:${process.env['PATH']}`,
        IMAGE: 'a:1',
      });
      assert.equal(await script.exit(), 1);
      assert.match(script.output, reason);
    };
    await refuses('up', /usage: .* systemd\|compose\|kubernetes/);
    await refuses('up kubernetes', /IMAGE='a:1' must be a repository without a tag/);
    await refuses('up systemd', /line 2 of credentials\/env\/production\/backup.env needs a value/);
    project.write('credentials/env/production/backup.env', 'AWS_REGION="quoted"');
    await refuses('up compose', /line 1 of .* without quotes/);
    project.write('credentials/env/production/backup.env', '\uFEFFAWS_REGION=eu-central-1 \r\n \r\n');
    await refuses('restore systemd --yes --from prod', /has no target 'prod' \(--from\)/);
    await refuses('restore systemd --yes --until 64 --before-migration', /not both/);
    await refuses('restore systemd --yes --key credentials/backup/upload.key', /is an upload key/);
    await refuses('restore systemd', /stops tickets-production on a b c.*nothing was changed/s);
    await refuses('restore systemd --yes --until', /needs --until/);
    await refuses('restore systemd --yes --until 2h', /--until 2h must mean the same on every machine/);
    await refuses('restore systemd --yes --until 2026-12-24T17:30', /must mean the same/);
    await refuses('restore systemd --yes --key absent', /there is no .*absent; name your copy/);
    project.write('package.json', project.read('package.json').replace('c:9000', 'd:9000'));
    await refuses('up systemd', /is out of date. Run: npx aeron target add production/);
    await project.addTarget();
    assert(!existsSync(project.pathOf('contacted')));
  });

  it('follow changes of the target, and keep secrets and edits', async () => {
    const project = shop();
    const secrets = () =>
      ['gateway.key', 'env/production/gateway.env'].map((file) => project.read(`credentials/${file}`));
    const add = (flags = '') => outputOf(project.start(`aeron target add production ${flags}`));
    const [earlier, nginx] = [secrets(), 'deploy/production/nginx.conf'];
    project.write(nginx, project.read(nginx).replace('1h', '2h'));
    renameSync(project.pathOf('credentials/backup/restore.key'), project.pathOf('safe.key'));
    assert.doesNotMatch(await add(), /WARNING/);
    assert.match(await add('--origin https://new.example'), /WARNING: deploy\/production\/nginx.conf is out of date/);
    assert.match(project.read(nginx), /2h/);
    assert.match(project.read('deploy/production/compose.yaml'), /ORIGIN: "https:\/\/new.example"/);
    rmSync(project.pathOf(nginx));
    await add();
    assert.match(project.read(nginx), /server_name new.example/);
    assert.deepEqual(secrets(), earlier);
  });

  it('are not written for invalid processes, or for a renamed project', async (test) => {
    const project = shop();
    const manifest = project.read('package.json');
    test.after(() => project.write('package.json', manifest));
    for (const [from, to, reason] of [
      ['"tickets"', '"seats"', /'seats-production' would be a new, empty cluster/],
      ['worker.ts', 'worker.ts > log', /aeron.processes.worker .* no shell syntax/],
      ['"worker":', '"backup":', /needs another name/],
      ['"member":', '"server":', /needs "member"/],
      ['"secrets"', '"secret"', /unknown field 'secret'/],
      ['"role": "worker"', '"role": "client"', /worker.key has the role worker/],
    ] as const) {
      project.write('package.json', manifest.replace(from, to));
      const command = project.start('aeron target add production');
      assert.equal(await command.exit(), 1);
      assert.match(command.output, reason);
    }
  });

  it('are not written for a target with the backup prefix of another one', async () => {
    const add = (prefix: string) => shop().start(`aeron target add staging d:9000 --backup s3://backups/${prefix}`);
    await add('tickets/').line(/is the backup of target 'production'; give 'staging' another prefix/);
    assert(!existsSync(shop().pathOf('deploy/staging')));
    assert.match(await outputOf(add('tickets-staging')), /Wrote deploy\/staging/);
  });

  it('get a new key in place of a revoked one, and say so', async () => {
    await outputOf(shop().start('aeron credentials revoke backup'));
    assert.match(await shop().addTarget(), /Created a new backup.key in place of the revoked one/);
    assert(existsSync(shop().pathOf('credentials/backup.key')));
  });

  it('get no new backup keys in a clone that lacks them', async () => {
    rmSync(shop().pathOf('credentials/backup'), { recursive: true });
    assert.match(await shop().addTarget(), /credentials\/backup has no keys. Copy them/);
    assert(!existsSync(shop().pathOf('credentials/backup')));
    await outputOf(shop().start('aeron credentials backup-keys'));
    assert.doesNotMatch(await shop().addTarget(), /WARNING/);
  });

  for (const template of ['ledger', 'shop'] as const) {
    it(`come with an npm start for the ${template}, whose processes all end with npm`, async () => {
      const project = projects[TEMPLATES.indexOf(template)]!;
      const variables = { MEMBERS: `127.0.0.1:${ownPorts() + 100}`, PORT: `${ownPorts() + 110}` };
      if (template === 'shop') {
        rmSync(project.pathOf('credentials'), { recursive: true });
      }
      const npm = project.start('npm start', variables);
      await npm.line(/member 0 has started/);
      if (template === 'shop') {
        await npm.line(/the worker has started/);
        await eventually(async () => assert((await fetch(`http://127.0.0.1:${variables.PORT}/api/readyz`)).ok));
      }
      // They share its output, for whose end this waits.
      await assert.doesNotReject(npm.kill('SIGTERM'));
    });
  }
});
