import assert from 'node:assert/strict';
import { examine } from '../../../src/cli/doctor/examine.ts';
import { runClusterTool } from '../../../src/cluster/tool/mod.ts';
import { findingsOf } from '../../../src/console/findings.ts';
import { explain, type Observation, readMaterial } from '../../../src/observe/mod.ts';
import type { SimulatedHost, SimulatedMember } from '../../../src/simulation/mod.ts';
import { HEALTHY } from '../../cli/doctor/healthy-facts.ts';
import { onHost } from '../../simulation/suites/standby/simulated-standby.ts';
import { EVENT_LOG, type Stage } from './stage.ts';

/** A simulated cluster as doctor, explain and the console see it, with all its members on one machine. */
export class DiagnosedCluster {
  readonly stage: Stage;
  readonly hosts: SimulatedHost[];
  readonly #cause: string;

  constructor(stage: Stage, cause: string) {
    this.stage = stage;
    this.hosts = stage.members.map(({ host }) => host);
    this.#cause = cause;
  }

  /** Waits until all three tools show the cause, with this sentence and this advice. */
  async shows(sentence: RegExp, advice: RegExp): Promise<void> {
    const find = () => this.findings().find((each) => each.cause === this.#cause && sentence.test(each.sentence));
    await this.#until(() => find() !== undefined);
    assert.match(find()!.advice, advice);
  }

  /** Returns what explain finds of the cause in the event logs, which the other tools do not read. */
  logged() {
    const materials = this.hosts.map((host) => onHost(host, (platform) => readMaterial(platform, [EVENT_LOG])));
    return explain(materials).findings.filter(({ cause }) => cause === this.#cause);
  }

  /** Waits until all members take part, and the tools show no more than the errors that were logged meanwhile. */
  recovers(): Promise<void> {
    return this.#until(
      () =>
        this.stage.members.every(({ electionState }) => electionState === 17) &&
        this.findings().every(({ cause }) => cause === 'recent errors' && cause !== this.#cause),
    );
  }

  restart(member: SimulatedMember): void {
    member.kill();
    this.stage.start(member.id);
  }

  tool({ host }: SimulatedMember, command: string): void {
    const lines: string[] = [];
    const out = (line: string) => void lines.push(line);
    assert.equal(
      onHost(host, (platform) => runClusterTool(platform, ['/cluster', command], { out, err: out })),
      0,
      lines.join('\n'),
    );
  }

  /** Returns the current findings, and checks that the three tools agree. */
  findings() {
    const observation = this.#observe();
    const { findings, unknown } = explain([{ observation, lines: [], problems: observation.problems }]);
    const doctor = examine({ ...HEALTHY, running: { ...HEALTHY.running, observation } });
    const texts = (list: readonly (readonly unknown[])[]) => list.map((parts) => parts.join(' ')).sort();
    assert.deepEqual(
      texts(findingsOf([{ observation }]).map(({ text, advice }) => [text, advice])),
      texts(doctor.map(({ what, advice }) => [what, advice])),
    );
    assert.deepEqual(
      texts(findings.filter(({ severity }) => severity !== 'past').map(({ sentence, advice }) => [sentence, advice])),
      texts(
        doctor
          .filter(({ what }) => !unknown.some((text) => text.includes(what)))
          .map(({ what, advice }) => [what, advice]),
      ),
    );
    return doctor.map(({ advice = '', cause, severity, what }) => ({ advice, cause, severity, sentence: what }));
  }

  async #until(condition: () => boolean): Promise<void> {
    for (let seconds = 0.1; !condition(); seconds *= 1.3) {
      if (seconds > 35) {
        assert.fail(
          [
            ...this.findings().map(({ cause, sentence }) => `${cause}: ${sentence}`),
            ...this.stage.members.map((member) => member.describe()),
          ].join('\n'),
        );
      }
      await this.stage.pass(seconds);
    }
  }

  #observe(): Observation {
    const all = this.hosts.map((host): Observation => {
      const { observation } = onHost(host, (platform) => readMaterial(platform, ['/archive', '/cluster']));
      return JSON.parse(
        JSON.stringify(observation, (key, value) => (/directory$/i.test(key) ? `/${host.name}${value}` : value)),
      );
    });
    return {
      ...all[0]!,
      archives: all.flatMap(({ archives }) => archives),
      drivers: all.flatMap(({ drivers }) => drivers),
      members: all.flatMap(({ members }) => members),
      problems: all.flatMap(({ problems }) => problems),
    };
  }
}
