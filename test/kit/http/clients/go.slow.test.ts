import { copyFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { it } from 'node:test';
import { skipWithout } from '../../../../scripts/client-generators.ts';
import { Gateways, PROGRAMS, SERVICES } from './gateways.ts';

it('generated Go clients buy seats and transfer money, with exact amounts', {
  skip: skipWithout('go'),
}, async (test) => {
  const gateways = await Gateways.start(test);
  for (const name of SERVICES) {
    await gateways.generate(name, 'go', '-o', name, '--package-name', name, '-p', 'withGoMod=false');
  }
  writeFileSync(join(gateways.directory, 'go.mod'), 'module story\n\ngo 1.27\n');
  copyFileSync(join(PROGRAMS, 'story.go'), join(gateways.directory, 'story.go'));
  await gateways.assertStory('go', ['run', 'story.go']);
});
