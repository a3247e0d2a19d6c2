import { randomBytes } from 'node:crypto';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { fileDecoder } from '../../agrona/internal.ts';
import { CredentialFolder } from '../../operations/internal.ts';
import { makePrivateDirectory, writePrivateFile } from '../../platform/native/internal.ts';
import { UsageError } from '../arguments.ts';
import type { Plan, Process } from './plan.ts';
import { variableLinesOf } from './variables.ts';

const STORE_VARIABLES = `AWS_ACCESS_KEY_ID=
AWS_SECRET_ACCESS_KEY=
AWS_REGION=
# For the role of the machine or pod, delete both key lines, and run: npm install @aws-sdk/credential-provider-node
# For a store other than Amazon S3:
# AWS_ENDPOINT_URL=https://s3.example.com
# Behind a proxy:
# HTTPS_PROXY=http://proxy.example.com:3128
`;

/** Creates the key and the file of variables of each process, unless they exist. Returns what the user has left to do. */
export function createSecrets(root: string, plan: Plan): string[] {
  const keys = new CredentialFolder(resolve(root, plan.keyFolder));
  if (!existsSync(keys.pathOf('member'))) {
    return [
      `There is no ${plan.keyFolder}/member.key. Copy the cluster's credentials there, or for a new cluster run ` +
        `\`aeron credentials init --dir ${plan.keyFolder}\`. Then add the target again.`,
    ];
  }
  const folder = resolve(root, plan.variableFolder);
  makePrivateDirectory(folder);
  writeFileSync(join(folder, '.gitignore'), '*\n');
  return plan.processes.flatMap((process) => {
    const notes = createKey(keys, process);
    const lines = variableLinesOf(writeVariables(join(folder, `${process.name}.env`), process));
    const blanks = lines.filter(({ name, value }) => name !== '' && value === '').map(({ name }) => name);
    return blanks.length === 0
      ? notes
      : [...notes, `Fill in ${blanks.join(', ')} in ${plan.variableFolder}/${process.name}.env.`];
  });
}

function createKey(keys: CredentialFolder, { name, role }: Process): string[] {
  const named = keys.list().filter((each) => each.name === name);
  const existing = named.find((each) => each.state !== 'revoked');
  if (existing === undefined) {
    keys.create(name, role);
    return named.length === 0 ? [] : [`Created a new ${name}.key in place of the revoked one. Deploy to install it.`];
  }
  if (existing.role !== role) {
    throw new UsageError(
      `${keys.pathOf(name)} has the role ${existing.role}, but the process '${name}' needs ${role}. ` +
        `Run \`aeron credentials revoke ${name}\`, and add the target again`,
    );
  }
  return [];
}

function writeVariables(path: string, { name, secrets }: Process): string {
  const initial = `# Variables of the ${name}, as NAME=value without quotes.\n${name === 'backup' ? STORE_VARIABLES : ''}`;
  const before = existsSync(path) ? fileDecoder(path)(readFileSync(path)) : initial;
  const added = secrets
    .filter((secret) => !variableLinesOf(before).some((line) => line.name === secret))
    .map((secret) => `${secret}=${randomBytes(32).toString('hex')}\n`);
  const text = `${before.trimEnd().replace(/\r\n?/g, '\n')}\n${added.join('')}`;
  if (!existsSync(path)) {
    writePrivateFile(path, text);
  } else if (!readFileSync(path).equals(Buffer.from(text))) {
    // Also to drop a byte order mark.
    writeFileSync(path, text);
  }
  return text;
}
