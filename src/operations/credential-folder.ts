import { randomBytes } from 'node:crypto';
import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { AeronError, CREDENTIAL_ROLES, printable } from '../agrona/internal.ts';
import { makePrivateDirectory, nativePlatform, writePrivateFile } from '../platform/native/internal.ts';
import {
  CREDENTIALS_FORMAT,
  Keyring,
  type MemberCredentials,
  parseCredentials,
  peerOf,
  readCredentials,
} from '../protocol/internal.ts';

const IGNORED = '\n*.key\n*.token\n*.secret\n';
const MEMBER = 'member';
/** Lower case only, because some file systems ignore case. */
const NAME = /^[a-z\d][a-z\d_.-]{0,39}$/;
const ISSUED_ROLES: readonly string[] = CREDENTIAL_ROLES.filter((role) => role !== MEMBER);

interface ListedCredential {
  readonly name: string;
  readonly role: string;
  /** 'rotating': an earlier key is still valid. 'not enforced': the members allow plain text. */
  readonly state: 'valid' | 'rotating' | 'revoked' | 'not enforced';
}

/**
 * The credentials of one cluster. `member.key` is the only record: the other files are derived from it after each change.
 * All methods throw AeronError CONFIGURATION or INVALID_CREDENTIALS.
 */
export class CredentialFolder {
  readonly #directory: string;

  constructor(directory: string) {
    this.#directory = directory;
  }

  pathOf(name: string): string {
    return join(this.#directory, `${name}.key`);
  }

  /** Creates the credentials 'member', 'operator' and 'client'. */
  init(allowPlaintext = false): void {
    nativePlatform(); // Refuses an unsupported machine before anything is written.
    makePrivateDirectory(this.#directory);
    if (existsSync(this.pathOf(MEMBER))) {
      throw refusal(
        `${this.pathOf(MEMBER)} exists already. To replace its secret, run: aeron credentials rotate member`,
      );
    }
    const issued = [newId('operator:operator'), newId('client:client')];
    this.#save({ format: CREDENTIALS_FORMAT, secrets: [newSecret()], issued, revoked: [], allowPlaintext });
  }

  list(): ListedCredential[] {
    const { secrets, issued, revoked, allowPlaintext } = this.#load();
    const stateOf = (keyCount: number) => (keyCount === 0 ? 'revoked' : keyCount === 1 ? 'valid' : 'rotating');
    const others = [...new Set([...issued, ...revoked].map(peerOf))].map(
      (peer): ListedCredential => ({
        name: nameOf(peer),
        role: peer.split(':')[0]!,
        state: stateOf(issued.filter((id) => peerOf(id) === peer).length),
      }),
    );
    return [
      { name: MEMBER, role: MEMBER, state: allowPlaintext ? 'not enforced' : stateOf(secrets.length) },
      ...others,
    ];
  }

  create(name: string, role = 'client'): void {
    if (!NAME.test(name)) {
      throw refusal(
        `the name '${printable(name)}' must have 1 to 40 lower-case letters, digits, dots, hyphens or underscores, such as checkout`,
      );
    }
    if (!ISSUED_ROLES.includes(role)) {
      throw refusal(
        `the role '${printable(role)}' must be one of ${ISSUED_ROLES.join(', ')}. All members share member.key`,
      );
    }
    this.#change((before) => {
      const { issued } = before;
      if (name === MEMBER || issued.some((id) => nameOf(id) === name)) {
        throw refusal(
          `the credential '${name}' exists already. To replace its key, run: aeron credentials rotate ${name}`,
        );
      }
      return { issued: [...issued, newId(`${role}:${name}`, before)] };
    });
  }

  /** Issues a new key; for 'member', new keys for everyone. The old ones stay valid until `retire`. */
  rotate(name: string): void {
    this.#change((before) => {
      const { secrets, issued } = before;
      if (name !== MEMBER) {
        return { issued: [...issued, newId(peerOf(idsOf(name, issued)[0]!), before)] };
      }
      if (secrets.length > 1) {
        throw refusal('the last rotation is not finished. Deploy its files, then run: aeron credentials retire member');
      }
      return { secrets: [newSecret(), ...secrets] };
    });
  }

  /** Invalidates all keys of a credential but its newest. */
  retire(name: string): void {
    this.#change((before) =>
      name === MEMBER
        ? { secrets: before.secrets.slice(0, 1) }
        : revoking(name, idsOf(name, before.issued).slice(0, -1), before),
    );
  }

  revoke(name: string): void {
    if (name === MEMBER) {
      throw refusal(
        'all members share one credential, so it cannot be revoked. Replace it: aeron credentials rotate member',
      );
    }
    this.#change((before) => revoking(name, idsOf(name, before.issued), before));
    rmSync(this.pathOf(name), { force: true });
  }

  /** Stops allowing plain text. */
  enforce(): void {
    this.#change(() => ({ allowPlaintext: false }));
  }

  #change(changesOf: (before: MemberCredentials) => Partial<MemberCredentials>): void {
    // Explains a missing folder, in which the lock cannot be created.
    this.#load();
    this.#locked(() => {
      const before = this.#load();
      this.#save({ ...before, ...changesOf(before) });
    });
  }

  /** Without the lock, one of two commands could undo the other's revocation. */
  #locked(action: () => void): void {
    const lock = nativePlatform().files.open(this.#directory, 'r');
    try {
      if (!lock.tryLock()) {
        throw refusal(`${this.#directory} cannot be locked. Wait for the other command, or use a local file system`);
      }
      action();
    } finally {
      lock.close();
    }
  }

  #load(): MemberCredentials {
    const path = this.pathOf(MEMBER);
    const credentials = existsSync(path) && parseCredentials(readCredentials(path, nativePlatform()), path);
    if (!credentials || !('secrets' in credentials)) {
      throw refusal(
        `there is no members' credential at ${path}. Name its folder with --dir, or run: aeron credentials init`,
      );
    }
    return credentials;
  }

  #save(credentials: MemberCredentials): void {
    const { cryptography, files } = nativePlatform();
    const keyring = new Keyring(credentials, cryptography!);
    // Also in a folder that was rebuilt from a copy of member.key.
    ignoreKeys(join(this.#directory, '.gitignore'));
    replace(this.pathOf(MEMBER), JSON.stringify(credentials));
    for (const [name, newestId] of new Map(credentials.issued.map((id) => [nameOf(id), id]))) {
      replace(this.pathOf(name), JSON.stringify(keyring.issue(newestId)));
    }
    replace(join(this.#directory, 'metrics.token'), keyring.metricsTokens[0]!);
    files.syncDirectory(this.#directory);
  }
}

function ignoreKeys(path: string): void {
  if (!existsSync(path) || !readFileSync(path, 'utf8').includes(IGNORED)) {
    writeFileSync(path, IGNORED, { flag: 'a' });
  }
}

/** Atomically, because running drivers read these files. */
function replace(path: string, line: string): void {
  const temporary = `${path}.secret`;
  rmSync(temporary, { force: true });
  writePrivateFile(temporary, `${line}\n`);
  nativePlatform().files.rename(temporary, path);
}

/** Also starts a new series, because this copy of member.key may not list all keys of the name. */
function revoking(
  name: string,
  ids: readonly string[],
  { issued, revoked, series = [] }: MemberCredentials,
): Partial<MemberCredentials> {
  return {
    issued: issued.filter((id) => !ids.includes(id)),
    revoked: [...revoked, ...ids],
    series: [...series.filter((each) => !each.startsWith(`${name}:`)), `${name}:${newSecret().slice(0, 7)}`],
  };
}

function idsOf(name: string, issued: readonly string[]): string[] {
  const ids = issued.filter((id) => nameOf(id) === name);
  if (ids.length === 0) {
    throw refusal(
      `there is no valid credential '${printable(name)}'. See: aeron credentials list. To revoke one from another copy of this folder, create it here first`,
    );
  }
  return ids;
}

function nameOf(id: string): string {
  return id.split(':')[1]!;
}

function newId(peer: string, { issued = [], series = [] }: Partial<MemberCredentials> = {}): string {
  const prefix = series.find((each) => each.startsWith(`${nameOf(peer)}:`))?.split(':')[1] ?? '';
  const id = `${peer}:${(prefix + newSecret()).slice(0, 12)}`;
  return issued.includes(id) ? newId(peer, { issued, series }) : id;
}

function newSecret(): string {
  return randomBytes(32).toString('hex');
}

function refusal(message: string): AeronError {
  return new AeronError('CONFIGURATION', message);
}
