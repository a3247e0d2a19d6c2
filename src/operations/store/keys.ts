import { createHash, createPrivateKey, createPublicKey, hkdfSync, type KeyObject, randomUUID } from 'node:crypto';
import { createReadStream, existsSync } from 'node:fs';
import { link, rm } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { AeronError } from '../../agrona/internal.ts';
import { makePrivateDirectory, nativePlatform, writePrivateFile } from '../../platform/native/internal.ts';
import { readAtMost } from './object-store.ts';

/*
 *     restore.key   AGE-SECRET-KEY-1...
 *     upload.key    AERON-UPLOAD-KEY-1:<age recipient>:<Ed25519 seed>:<id>
 *
 * Everything is derived from the age identity, so that one line in a password manager is enough to verify and decrypt
 * backups, and to recreate upload.key. The id is a hash of both public keys, and the checksum of an upload key.
 */
const PATTERNS = { upload: /AERON-UPLOAD-KEY-1[:\w]*/g, restore: /AGE-SECRET-KEY-1\w*/g } as const;
const PKCS8_ED25519 = '302e020100300506032b657004220420';
const MAX_FILE_LENGTH = 64 * 1024;

type Kind = keyof typeof PATTERNS;

const ADVICE: Readonly<Record<Kind, string>> = {
  upload:
    'Backups need upload.key, which `aeron credentials backup-keys` creates. Name it with --key or AERON_BACKUP_KEY',
  restore:
    'A restore needs the restore.key that was created with the upload.key of the backup. Name it with --key or AERON_BACKUP_KEY',
};

interface BackupKey {
  /** The same for both keys of a pair. Not secret. */
  readonly id: string;
  readonly verifyingKey: KeyObject;
}

/** Encrypts, signs and verifies, but cannot decrypt. */
export interface UploadKey extends BackupKey {
  readonly recipient: string;
  readonly signingKey: KeyObject;
}

export interface RestoreKey extends BackupKey {
  readonly identity: string;
}

interface BackupKeyFiles {
  readonly uploadPath: string;
  readonly restorePath: string;
  /** Whether the pair is new. */
  readonly created: boolean;
}

/**
 * Creates a pair in `<directory>/backup` unless one of its files exists. Recreates a missing upload.key from restore.key.
 * @throws AeronError INVALID_BACKUP_KEY if the existing files are damaged, or are not a pair
 */
export async function createBackupKeys(directory: string): Promise<BackupKeyFiles> {
  const [uploadPath, restorePath] = [pathOf('upload', directory), pathOf('restore', directory)];
  makePrivateDirectory(dirname(uploadPath));
  await createFile(join(dirname(uploadPath), '.gitignore'), '*\n');
  const created = !existsSync(uploadPath) && (await createFile(restorePath, await newRestoreFile()));
  const pair = existsSync(restorePath) ? await derive((await readRestoreKey(restorePath)).identity) : undefined;
  if (pair !== undefined) {
    await createFile(
      uploadPath,
      `# aeron-ts upload key ${pair.id}. Writes backups, and cannot decrypt them.\n${pair.uploadLine}\n`,
    );
  }
  const { id } = await readUploadKey(uploadPath);
  if (pair !== undefined && pair.id !== id) {
    throw new AeronError(
      'INVALID_BACKUP_KEY',
      `${restorePath} (${pair.id}) cannot decrypt what ${uploadPath} (${id}) writes. Move the wrong one away, and run this command again`,
    );
  }
  return { uploadPath, restorePath, created };
}

export function describeBackupKeys({ uploadPath, restorePath, created }: BackupKeyFiles): string {
  return [
    created ? 'Created the backup keys.' : 'Kept the existing backup keys.',
    `Give ${uploadPath} to the machine that runs the backup. It cannot decrypt.`,
    existsSync(restorePath)
      ? `Save ${restorePath} away from the cluster, such as in a password manager. No backup can be restored without it.`
      : `${restorePath} is not here. Check that you have a copy: no backup can be restored without it.`,
  ].join('\n');
}

/**
 * @param source a path or a file's contents; by default AERON_BACKUP_KEY, then credentials/backup/upload.key
 * @throws AeronError INVALID_BACKUP_KEY
 */
export function readUploadKey(source?: string): Promise<UploadKey> {
  return readKey('upload', source, async (line) => {
    const [, recipient, seed, id] = /:(age1\w+):([\da-f]{64}):(\w+)$/.exec(line) ?? [];
    const key = seed === undefined ? undefined : uploadKeyOf(recipient!, seed);
    return key?.id === id ? key : undefined;
  });
}

/** Like `readUploadKey`. */
export function readRestoreKey(source?: string): Promise<RestoreKey> {
  return readKey('restore', source, async (identity) => {
    const pair = await derive(identity);
    return pair && { id: pair.id, verifyingKey: pair.verifyingKey, identity };
  });
}

/** @param parse returns undefined for a damaged key */
async function readKey<Key>(
  kind: Kind,
  given: string | undefined,
  parse: (line: string) => Promise<Key | undefined>,
): Promise<Key> {
  const source = given ?? (process.env['AERON_BACKUP_KEY'] || pathOf(kind, 'credentials'));
  const isContents = /(AERON-UPLOAD|AGE-SECRET)-KEY-/.test(source);
  // What is taken for a path may be an encoded key, or another secret.
  const mayBeSecret = isContents || (/[a-z\d+]{40}|[\n{]/i.test(source) && !existsSync(source));
  const name = mayBeSecret ? `the value of ${given === undefined ? 'AERON_BACKUP_KEY' : '--key'}` : source;
  const refuse = (problem: string): never => {
    throw new AeronError('INVALID_BACKUP_KEY', `${name} ${problem}. ${ADVICE[kind]}`);
  };
  const text = isContents
    ? source
    : await readText(source).catch(({ code }: NodeJS.ErrnoException) => refuse(`is not a readable file (${code})`));
  const [line, ...others] = new Set(text.match(PATTERNS[kind]));
  if (line === undefined) {
    return refuse(describeOtherFile(text));
  }
  if (others.length > 0) {
    return refuse(`contains ${others.length + 1} keys instead of one`);
  }
  return (await parse(line)) ?? refuse('is incomplete or mistyped');
}

/** Keys are ASCII, so dropping zeros decodes the UTF-16 that PowerShell writes. */
async function readText(path: string): Promise<string> {
  return (await readAtMost(createReadStream(path), MAX_FILE_LENGTH))?.toString('latin1').replaceAll('\0', '') ?? '';
}

function describeOtherFile(text: string): string {
  if (text.match(PATTERNS.upload)) {
    return 'is an upload key, which cannot decrypt';
  }
  if (text.match(PATTERNS.restore)) {
    return 'is a restore key, which should not be on the machine that runs the backup';
  }
  return /age-encryption\.org|BEGIN AGE ENCRYPTED/.test(text)
    ? 'is encrypted; decrypt it with `age -d` first'
    : 'contains no backup key';
}

async function newRestoreFile(): Promise<string> {
  const { generateX25519Identity } = await import('age-encryption');
  const identity = await generateX25519Identity();
  const { id } = (await derive(identity))!;
  return `# aeron-ts restore key ${id}. Decrypts backups, and cannot be recreated.\n${identity}\n`;
}

/** Returns undefined for an invalid identity, because the library's error would quote it. */
async function derive(identity: string): Promise<(BackupKey & { uploadLine: string }) | undefined> {
  const { identityToRecipient } = await import('age-encryption');
  const recipient = await identityToRecipient(identity).catch(() => undefined);
  if (recipient === undefined) {
    return undefined;
  }
  const seed = Buffer.from(hkdfSync('sha256', identity, '', 'aeron-ts manifest signing key 1', 32)).toString('hex');
  const { id, verifyingKey } = uploadKeyOf(recipient, seed);
  return { id, verifyingKey, uploadLine: `AERON-UPLOAD-KEY-1:${recipient}:${seed}:${id}` };
}

function uploadKeyOf(recipient: string, seed: string): UploadKey {
  const signingKey = createPrivateKey({ key: Buffer.from(PKCS8_ED25519 + seed, 'hex'), format: 'der', type: 'pkcs8' });
  const verifyingKey = createPublicKey(signingKey);
  const hash = createHash('sha256')
    .update(recipient)
    .update(verifyingKey.export({ format: 'der', type: 'spki' }));
  return { id: hash.digest('hex').slice(0, 16), recipient, signingKey, verifyingKey };
}

function pathOf(kind: Kind, directory: string): string {
  return join(directory, 'backup', `${kind}.key`);
}

/** Creates a file atomically and durably. Returns false if it exists. */
async function createFile(path: string, text: string): Promise<boolean> {
  if (existsSync(path)) {
    return false;
  }
  const temporary = `${path}.${randomUUID()}.secret`;
  try {
    writePrivateFile(temporary, text);
    await link(temporary, path);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'EEXIST') {
      return false;
    }
    throw error;
  } finally {
    await rm(temporary, { force: true });
  }
  nativePlatform().files.syncDirectory(dirname(path));
  return true;
}
