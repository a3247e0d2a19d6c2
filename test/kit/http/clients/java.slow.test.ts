import { delimiter, join } from 'node:path';
import { it } from 'node:test';
import { openApiGenerator, skipWithout } from '../../../../scripts/client-generators.ts';
import { Gateways, PROGRAMS, SERVICES } from './gateways.ts';

it('generated Java clients buy seats and transfer money, with exact amounts', {
  skip: skipWithout('java'),
}, async (test) => {
  const gateways = await Gateways.start(test);
  for (const name of SERVICES) {
    const packages = `invokerPackage=${name},apiPackage=${name}.api,modelPackage=${name}.model`;
    await gateways.generate(name, 'java', '-o', '.', '-p', packages);
  }
  const classPath = ['-cp', ['classes', ...openApiGenerator().libraries].join(delimiter)];
  const sources = ['-sourcepath', 'src/main/java', join(PROGRAMS, 'Story.java')];
  await gateways.run('javac', ['-J-XX:TieredStopAtLevel=1', ...classPath, '-d', 'classes', ...sources]);
  await gateways.assertStory('java', [...classPath, 'Story']);
});
