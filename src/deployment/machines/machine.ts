import { createReadStream } from 'node:fs';
import { failure } from '../program.ts';
import type { Deployment, Instance, InstanceState, TaskRun, Version } from '../runtime.ts';
import type { Manager } from './managers.ts';
import { quote, type Ssh } from './ssh.ts';

const ARCHITECTURES: Readonly<Record<string, string>> = { x86_64: 'x64', aarch64: 'arm64' };

export interface MachineContents {
  readonly architecture: string;
  /** Empty without Node.js, and undefined if the processes run in an image. */
  readonly nodeVersions: readonly number[] | undefined;
  readonly versions: readonly string[];
  readonly records: readonly string[];
  readonly obsolete: readonly Instance[];
}

/**
 * The files of a deployment on one machine:
 *
 *     /opt/<name>/versions/<id>                   the program and its configuration; complete once it has .installed
 *     /opt/<name>/versions/.started/<instance>    the id with which it starts
 *     /etc/<name>/versions/<id>                   keys and variables
 *     /opt/<name>/current, /etc/<name>/<process>  links to the last success, for people and nginx
 *     /opt/<name>/history.json
 *
 * Generated files name the links, and the installed copies name their own version instead.
 */
export class Machine {
  readonly ssh: Ssh;
  readonly instances: readonly Instance[];
  readonly #deployment: Deployment;
  readonly #manager: Manager;
  readonly #opt: string;
  readonly #etc: string;
  readonly #started: string;
  #contents: MachineContents | undefined;

  constructor(ssh: Ssh, deployment: Deployment, manager: Manager) {
    this.ssh = ssh;
    this.instances = deployment.instances.filter(({ machine }) => machine === ssh.host);
    this.#deployment = deployment;
    this.#manager = manager;
    this.#opt = `/opt/${deployment.name}`;
    this.#etc = `/etc/${deployment.name}`;
    this.#started = `${this.#opt}/versions/.started`;
  }

  async inspect(): Promise<MachineContents> {
    const [opt, { format, isInstalled }] = [this.#opt, this.#manager];
    const output = await this.ssh.read(
      'inspect',
      `shopt -s nullglob
      echo "machine $(uname -m)"
      [ ${format} != systemd ] || echo "node $(node --version 2> /dev/null)"
      [ ! -s ${opt}/format ] || echo "format $(< ${opt}/format)"
      [ ! -s ${opt}/history.json ] || echo "record $(< ${opt}/history.json)"
      for file in ${this.#started}/*; do echo "instance \${file##*/}"; done
      for folder in ${opt}/versions/*; do
        version=\${folder##*/}
        if [ -e "$folder/.installed" ] && ${isInstalled}; then echo "version $version"; fi
      done`,
    );
    const [before = format] = valuesIn(output, 'format');
    if (before !== format) {
      throw failure(
        `${this.#deployment.name} is installed with ${before} on ${this.ssh.host}; use that instead of ${format}`,
      );
    }
    const [machine = ''] = valuesIn(output, 'machine');
    const obsolete = [...new Set(valuesIn(output, 'instance'))]
      .filter((name) => /^[a-z]+$/.test(name) && !this.#processes.includes(name))
      .map((name) => ({ name, process: name, machine: this.ssh.host }));
    const [versions, records] = [valuesIn(output, 'version'), valuesIn(output, 'record')];
    const nodeVersions =
      valuesIn(output, 'node')[0]
        ?.match(/(?<=^v)\d+/)
        ?.map(Number) ?? (format === 'systemd' ? [] : undefined);
    this.#contents = { architecture: ARCHITECTURES[machine] ?? machine, nodeVersions, versions, records, obsolete };
    return this.#contents;
  }

  async install({ id, archive, configuration, secrets }: Version): Promise<void> {
    const contents = this.#contents!;
    if (contents.versions.includes(id)) {
      return;
    }
    const { name, target } = this.#deployment;
    const manager = this.#manager;
    const unpack = `${this.#select(id)}; rm -rf $folder; mkdir -p $folder ${this.#started}
      tar --no-same-owner -xzf - -C $folder`;
    await this.ssh.change('unpack', unpack, { input: createReadStream(archive) });
    const etc = `${this.#etc}/versions/${id}`;
    const script = [
      `${this.#select(id)}; cd $folder`,
      ...Object.entries(configuration)
        .filter(([path]) => /^(systemd\/|compose\.yaml$)/.test(path))
        .map(([path, text]) => write(`deploy/${target}/${path}`, this.#pin(text, id), 'root', 644)),
      manager.install,
      `install -d -m 700 -o ${manager.userOf('member')} /var/lib/${name}/data`,
      ...this.#processes.flatMap((process) => {
        const { keys, variables } = secrets[process]!;
        const lines = Object.entries(variables).map((pair) => `${pair.join('=')}\n`);
        return [
          ...Object.entries(keys).map(([file, key]) =>
            write(`${etc}/${process}/${file}`, key, manager.userOf(process)),
          ),
          write(`${etc}/${process}.env`, lines.join(''), 'root'),
        ];
      }),
      `echo ${manager.format} > ${this.#opt}/format; sync -f . ${etc}; touch .installed; sync .`,
    ];
    // With the braces, bash runs nothing of a script that a lost connection has cut short, perhaps within a path.
    await this.ssh.change('install', 'eval "$(cat)"', { input: ['{', ...script, '}'].join('\n') });
    this.#contents = { ...contents, versions: [...contents.versions, id] };
  }

  async state(instance: Instance): Promise<InstanceState> {
    const { probe } = instance;
    const request = `exec 3<> /dev/tcp/127.0.0.1/${probe?.port} && printf 'GET ${probe?.path} HTTP/1.0\\r\\nHost: localhost\\r\\n\\r\\n' >&3 && grep -q '^HTTP/1.1 200' <&3`;
    const output = await this.ssh.read(
      `state ${instance.name}`,
      `${this.#selectStarted(instance)}
      [ -z "$version" ] || echo "version $version"
      [ ! -e ${this.#started}/${instance.name}.new ] || echo 'is switching'
      if id=$(${this.#manager.runId(instance)}); then
        echo "run $id"
        if ${probe ? `timeout 5 bash -c ${quote(request)} 2> /dev/null` : 'true'}; then echo 'is ready'; fi
      fi`,
    );
    const [[version], [runId], facts] = [valuesIn(output, 'version'), valuesIn(output, 'run'), valuesIn(output, 'is')];
    return { version, runId, isReady: facts.includes('ready'), isSwitching: facts.includes('switching') };
  }

  start(instance: Instance, version: string): Promise<void> {
    const file = `${this.#started}/${instance.name}`;
    const steps = `${this.#select(version)}; cd $folder
      echo $version > ${file}.new; sync ${file}.new
      ${this.#manager.start(instance)}
      mv ${file}.new ${file}`;
    // Writing to a lost connection would end these between the stop and the start.
    const script = `output=$(bash -euc ${quote(steps)} 2>&1) || { echo "$output" >&2; exit 1; }`;
    return this.ssh.change(`start ${instance.name}`, script);
  }

  stop(instance: Instance): Promise<void> {
    return this.ssh.change(`stop ${instance.name}`, this.#manager.stop(instance));
  }

  logs(instance: Instance): Promise<string> {
    return this.ssh.read(`logs ${instance.name}`, this.#manager.logs(instance));
  }

  async readFile(member: Instance, path: string): Promise<Buffer | undefined> {
    const file = `$folder/${quote(path)}`;
    const output = await this.ssh.read('read', `${this.#selectStarted(member)}\n[ ! -f ${file} ] || base64 ${file}`);
    return output === '' ? undefined : Buffer.from(output, 'base64');
  }

  run({ version, name, input, member = this.instances[0]!, onLine }: TaskRun): Promise<void> {
    const script = `${this.#select(version)}\n${this.#manager.task(member)}`;
    return this.ssh.change(name, script, { input, holdsInput: true, onLine });
  }

  writeRecord(record: string): Promise<void> {
    const file = `${this.#opt}/history.json`;
    const script = `${write(`${file}.new`, record, 'root', 644)}\nsync ${file}.new; mv ${file}.new ${file}; sync ${this.#opt}`;
    return this.ssh.change('record', script);
  }

  finish(version: string, kept: readonly string[]): Promise<void> {
    const [opt, etc, manager] = [this.#opt, this.#etc, this.#manager];
    const isKept = `[[ ${quote(` ${kept.join(' ')} `)} = *" $version "* ]]`;
    const script = [
      ...this.#contents!.obsolete.flatMap((instance) => [
        manager.stop(instance),
        manager.remove(instance),
        `rm -rf ${etc}/${instance.name} ${this.#started}/${instance.name}{.new,}`,
      ]),
      `${this.#select(version)}
      ln -sfn $folder ${opt}/current
      for process in ${this.#processes.join(' ')}; do
        [ -d ${etc}/versions/$version/$process ] || continue
        mkdir -p ${etc}/$process
        ln -sf ${etc}/versions/$version/$process/*.key ${etc}/$process/
      done
      for folder in ${opt}/versions/*; do
        version=\${folder##*/}
        ${isKept} || { rm -f "$folder/.installed"; ${manager.uninstall}; rm -rf "${etc}/versions/$version" "$folder"; }
      done`,
    ];
    return this.ssh.change('finish', script.join('\n'));
  }

  get #processes(): string[] {
    return [...new Set(this.instances.map(({ process }) => process))];
  }

  #select(version: string): string {
    if (!/^\w[\w-]*$/.test(version)) {
      throw failure(`${JSON.stringify(version)} is not the id of a version; check ${this.#opt} on the machines`);
    }
    return `version=${version} folder=${this.#opt}/versions/${version}`;
  }

  #selectStarted({ name }: Instance): string {
    return `version=$(cat ${this.#started}/${name} 2> /dev/null || true)
      folder=${this.#opt}/versions/$version`;
  }

  #pin(text: string, id: string): string {
    const { name, instances } = this.#deployment;
    const processes = instances.map(({ process }) => process).join('|');
    return text
      .replaceAll(`${this.#opt}/current`, `${this.#opt}/versions/${id}`)
      .replace(new RegExp(`${this.#etc}/(?=(${processes})(/\\w+\\.key|\\.env|:))`, 'g'), `$&versions/${id}/`)
      .replace(new RegExp(`image: *["']?${name}(?![\\w:/.-])`, 'g'), `$&:${id}`);
  }
}

function valuesIn(output: string, key: string): string[] {
  return output.split('\n').flatMap((line) => (line.startsWith(`${key} `) ? line.slice(key.length + 1) : []));
}

/** `echo` is part of bash, so the content is in no list of arguments. */
function write(path: string, content: string | Buffer, owner: string, mode: 600 | 644 = 600): string {
  const file = quote(path);
  return `install -D -m ${mode} -o ${owner} /dev/null ${file}; echo ${Buffer.from(content).toString('base64')} | base64 -d > ${file}`;
}
