import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, describe, it } from 'node:test';
import { parse } from 'acorn';
import { AERON_MAIN, ROOT } from '../../scripts/run.ts';

describe('The aeron command line', () => {
  const directory = mkdtempSync(join(tmpdir(), 'aeron-command-line-'));
  after(() => rmSync(directory, { recursive: true, force: true }));

  const aeronWith = (env: NodeJS.ProcessEnv, ...words: string[]) => {
    const main = join(ROOT, 'build', AERON_MAIN);
    return spawnSync(process.execPath, [main, ...words], { cwd: directory, env, encoding: 'utf8', timeout: 240_000 });
  };
  const aeron = (...words: string[]) => aeronWith(process.env, ...words);

  it('lists its commands, and prints their help texts', () => {
    const { status, stdout } = aeron('help');
    assert.equal(status, 0);
    const commands = [...stdout.matchAll(/^ {2}([\w-]+)/gm)].map(([, name]) => name!);
    assert.ok(commands.includes('media-driver') && commands.includes('cluster-tool'), stdout);
    for (const command of ['media-driver', 'cluster-tool']) {
      const help = aeron(command, '--help');
      assert.equal(help.status, 0, `${command}: ${help.stderr}`);
      assert.match(
        help.stdout,
        new RegExp(`^usage: aeron ${command}.*\nexample: aeron ${command}\\b.*\nexit code: 0: `, 's'),
      );
      assert.equal(help.stderr, '');
    }
  });

  it('fits its help on one screen, and says how to list the rest', () => {
    const { status, stdout } = aeron('--help');
    assert.equal(status, 0);
    assert(stdout.split('\n').length <= 24, stdout);
    assert.match(stdout, /^ {2}deploy .*`aeron help` lists all commands/ms);
    assert.equal(aeron().stdout, stdout);
  });

  it('lists the commands in groups, the ten most common first', () => {
    const [, first, ...others] = aeron('help').stdout.split('\n\n');
    assert.match(first!, /^Common commands:\n {2}new .*(\n {2}\w.*){9}$/);
    assert.match(others.find((group) => group.includes('  media-driver '))!, /^Run individual components/);
  });

  it('answers an unknown command with one line, which names the nearest one', () => {
    for (const [typed, line] of Object.entries({
      clustertool: "there is no command 'clustertool'; did you mean 'cluster-tool'?\n",
      hlep: "there is no command 'hlep'; did you mean 'help'?\n",
      xyzzy: "there is no command 'xyzzy'; `aeron help` lists the commands\n",
    })) {
      const { status, stdout, stderr } = aeron(typed);
      assert.deepEqual([status, stdout, stderr], [1, '', line]);
    }
  });

  it('tells a Node.js that is too old, before it loads a command', () => {
    const pretend = "Object.defineProperty(process.versions,'node',{value:'24.24.1'})";
    const env = { ...process.env, NODE_OPTIONS: `--import=data:text/javascript,${pretend}` };
    const { status, stderr } = aeronWith(env, 'help');
    assert.deepEqual([status, stderr], [1, 'aeron: Node.js 24.24.1 is too old; install Node.js 26 or later\n']);
    // Such a version parses the first file, and would also parse its static imports.
    const { body } = parse(readFileSync(join(ROOT, 'build/dist/aeron.js'), 'utf8'), {
      ecmaVersion: 2023,
      sourceType: 'module',
    });
    assert(body.every(({ type }) => type !== 'ImportDeclaration'));
  });

  it('prints help and version wherever these flags are', () => {
    const version = aeron('--version').stdout;
    assert.match(version, /^aeron-ts \d+\.\d+\.\d+\n$/);
    assert.equal(aeron('version').stdout, version);
    for (const command of ['media-driver', 'cluster-tool']) {
      const { stdout } = aeron(command, '--help');
      assert.match(stdout, /^usage: /i);
      assert.equal(aeron('help', command).stdout, stdout);
      assert.equal(aeron(command, 'help').stdout, stdout);
      assert.equal(aeron(command, '--version').stdout, version);
    }
  });

  it('refuses unknown flags, and suggests the one that was meant', () => {
    const dir = join(directory, 'aeron');
    for (const [words, meant] of Object.entries({
      [`media-driver --aeron.dir=${dir}`]: `there is no flag '--aeron.dir=${dir}'; did you mean '-Daeron.dir=${dir}'?`,
      'clustered-service-container --servce service.js': "there is no flag '--servce'; did you mean '--service'?",
      'archive -Xmx1g': "there is no flag '-Xmx1g'",
      'aeron-stat --watch=false': '--watch takes no value',
      'aeron-stat wacht=false': "unknown argument 'wacht=false'; did you mean 'watch'?",
      'aeron-stat /a/b': "unknown argument '/a/b'; name the directory of the driver with -Daeron.dir=/a/b",
      'driver-tool trminate': "unknown argument 'trminate'; did you mean 'terminate'?",
      'error-stat /a/b': "unknown argument '/a/b'; name the directory of the driver with -Daeron.dir=/a/b",
    })) {
      const { status, stdout, stderr } = aeron(...words.split(' '));
      assert.equal(status, 1);
      assert.equal(stdout, '');
      assert.equal(stderr.split('\n')[0], `aeron ${words.split(' ')[0]}: ${meant}`);
    }
  });

  it('names the flag, file or variable with an invalid value', () => {
    const file = join(directory, 'driver.properties');
    writeFileSync(file, 'aeron.term.buffer.length=7');
    const variables = { ...process.env, AERON_TERM_BUFFER_LENGTH: '5' };
    const originOf = (...words: string[]) =>
      /publicationTermBufferLength = '\d' \(from (.*?)\)/.exec(
        aeronWith(variables, 'media-driver', ...words).stderr,
      )?.[1];
    assert.equal(originOf('-Daeron.term.buffer.length=6', file), '-Daeron.term.buffer.length');
    assert.equal(originOf(file), file);
    assert.equal(originOf(), 'AERON_TERM_BUFFER_LENGTH');
  });

  it('accepts the properties file of a member for any component, and warns of unknown properties', () => {
    const file = join(directory, 'member.properties');
    writeFileSync(file, 'aeron.cluster.dir=cluster\naeron.archive.dir=archive\naeron.archive.dri=archive\n');
    const { status, stderr } = aeron('archive', file, '-Daeron.cluster.dir=cluster');
    assert.equal(status, 1);
    assert.deepEqual(stderr.trimEnd().split('\n'), [
      'WARNING: the archive has no property aeron.cluster.dir; is it aeron.archive.dir?',
      'WARNING: no component has the property aeron.archive.dri of a properties file; is it aeron.archive.dir?',
      'aeron archive: option controlChannel (aeron.archive.control.channel, AERON_ARCHIVE_CONTROL_CHANNEL) must be set, ' +
        "as in 'aeron:udp?endpoint=localhost:8010', or set controlChannelEnabled to false",
    ]);
  });
});
