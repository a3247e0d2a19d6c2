import assert from 'node:assert/strict';
import { it } from 'node:test';
import { loadStoreVariables } from '../../src/cli/targets/store-variables.ts';
import { parseTarget } from '../../src/cli/targets/target.ts';
import { Shell } from './shell.ts';

it("an access key in the shell overrides backup.env only if it is meant for the target's store", (context) => {
  const shell = new Shell(context);
  const target = parseTarget(shell.home, 'production', { members: ['a:9000'], backup: 's3://backups/shop' });
  const mine = { AWS_ACCESS_KEY_ID: 'mine', AWS_SECRET_ACCESS_KEY: 'my-secret', AWS_SESSION_TOKEN: 'my-session' };
  const key = { AWS_ACCESS_KEY_ID: 'deployed', AWS_SECRET_ACCESS_KEY: 'deployed-secret' };
  const [endpoint, tunnel] = [{ AWS_ENDPOINT_URL: 'https://s3.test' }, { AWS_ENDPOINT_URL_S3: 'https://tunnel.test' }];
  const both = { ...key, ...endpoint };
  shell.replace(process, { env: {} });
  for (const [inShell, inFile, expected] of [
    [mine, both, both],
    [tunnel, both, both],
    [mine, { AWS_ACCESS_KEY_ID: '', ...endpoint }, { ...mine, ...endpoint }],
    [mine, key, mine],
    [{ ...mine, ...tunnel }, both, { ...mine, ...tunnel }],
  ] as const) {
    process.env = { ...inShell };
    shell.write(
      'credentials/env/production/backup.env',
      Object.entries(inFile)
        .map((pair) => pair.join('='))
        .join('\n'),
    );
    loadStoreVariables(target, 's3://backups/shop');
    assert.deepEqual(process.env, expected);
  }
});
