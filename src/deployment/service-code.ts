import { messageOf } from '../agrona/internal.ts';
import { nameOfRelease } from '../kit/host/mod.ts';
import { COMPARISON_MS, waitUntil } from '../operations/internal.ts';
import type { Manifest } from './artifact/manifest.ts';
import type { Operation } from './operation.ts';
import { failure } from './program.ts';
import type { Instance } from './runtime.ts';
import type { CodeStatus, Review } from './tasks/code.ts';

const POLL_MS = 500;

/** The code of a kit service, which changes at one log position instead of at a restart. Other services are never asked. */
export class ServiceCode {
  readonly #operation: Operation;
  readonly #manifest: Manifest;
  #initial: CodeStatus | undefined;
  #review: Review = { isChange: false };

  private constructor(operation: Operation, manifest: Manifest) {
    this.#operation = operation;
    this.#manifest = manifest;
  }

  static async of(operation: Operation): Promise<ServiceCode> {
    return new ServiceCode(operation, await operation.call('manifest'));
  }

  get isRelease(): boolean {
    return this.#manifest.release !== undefined;
  }

  /**
   * Tries a changed release on a copy of the state, and asks what `aeron deploy` asks. With nobody to ask, the rules of an image apply.
   * @param earlier a ready member that still has another version
   */
  async review(earlier: Instance | undefined, compare: boolean): Promise<void> {
    const { runtime, operator } = this.#operation;
    const { isKit, release } = this.#manifest;
    try {
      this.#initial = isKit ? await this.#status() : undefined;
    } catch (cause) {
      throw failure(
        `${messageOf(cause)}\nIf the service needs this version in order to work, stop all members first.`,
        { cause },
      );
    }
    if (release === undefined || this.#initial!.runsOwn) {
      return;
    }
    const bytes = earlier && ((await runtime.readFile(earlier, release)) ?? Buffer.of());
    this.#review = await this.#operation.call('review', { earlier: bytes?.toString('base64'), compare });
    const { loss, hasDifferences } = this.#review;
    if (loss !== undefined && !(await operator.ask('Lose this data?'))) {
      throw failure(
        `the migration loses data. Correct it, or if that is intended, add ${loss.declaration} to the definition, or --yes to this command`,
      );
    }
    if (
      hasDifferences &&
      (await operator.ask('Past calls keep their results. Use this code for new calls?')) === false
    ) {
      throw failure('the new code was not confirmed');
    }
  }

  /** @throws if the members have diverged */
  async compareMembers(): Promise<void> {
    if (this.#manifest.isKit) {
      await this.#operation.operator.clock.sleep(COMPARISON_MS);
      await this.#status();
    }
  }

  /**
   * Makes the reviewed release active, and says what answers calls.
   * @param isOnAll whether all members have the version. They then switch by themselves, unless the migration needs consent.
   */
  async activate(isOnAll: boolean): Promise<void> {
    if (!this.#manifest.isKit) {
      return;
    }
    const { waiter } = this.#operation;
    let status!: CodeStatus;
    const poll = async (): Promise<string | undefined> => {
      status = await this.#status();
      const isAwaited = isOnAll && !status.runsOwn && status.upgrade?.stage !== 'stuck';
      return isAwaited ? status.upgrade?.reason : undefined;
    };
    await waitUntil(waiter, poll, POLL_MS);
    if (this.#review.isChange && !status.runsOwn) {
      await this.#operation.call('deploy', this.#review.loss?.paths ?? []);
      status = await this.#status();
    }
    const { service, version, active, runsOwn, upgrade } = status;
    const running = `${active ? `${nameOfRelease(active.hash)}, ` : ''}version ${version}`;
    if (!runsOwn && (this.#review.isChange || (isOnAll && upgrade !== undefined))) {
      throw failure(
        `service '${service}' runs ${running}: ${upgrade?.reason ?? 'a deploy has replaced the new release'}`,
      );
    }
    waiter.report(`Service '${service}' runs ${running}.`);
    if (active !== undefined && !runsOwn) {
      waiter.report(
        `That is the code from a deploy, a rollback or a restore, and not that of version ${this.#operation.version}. It stays ` +
          'until the next deploy, or an `up` with changed service code.',
      );
    }
  }

  /** Whether other code answers than at the review. */
  async hasSwitched(): Promise<boolean> {
    if (this.#initial === undefined) {
      return false;
    }
    const { active, version } = await this.#operation.call('status');
    return active?.hash !== this.#initial.active?.hash || version !== this.#initial.version;
  }

  async #status(): Promise<CodeStatus> {
    const status = await this.#operation.call('status');
    if (status.divergence !== undefined) {
      throw failure(`the members have diverged (see docs/operate/divergence.md): ${status.divergence}`);
    }
    return status;
  }
}
