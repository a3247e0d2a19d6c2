import assert from 'node:assert/strict';
import { outputOf } from './programs.ts';
import { testTarget } from './test-target.ts';

for (const [format, version] of [
  ['systemd', Number.parseInt(process.versions.node, 10)],
  ['compose', 26],
] as const) {
  testTarget("up compares an addon with the servers' Node.js", { format, processes: [] }, async (target) => {
    const { project } = target.surroundings.world;
    project.write('a.c', 'void node_register_module_v120(void) {}');
    await outputOf(project.start('cc -shared -fPIC -o build/a.node a.c'));
    project.write('build/addon.cjs', "require('./a.node');");
    target.surroundings.source.edit({ prologue: "import './addon.cjs';" });
    const output = await target.run('up', 1);
    assert.match(
      output,
      new RegExp(`would not start.*build/a.node for Node.js 21, but none for the servers' Node.js ${version}`),
    );
    assert.doesNotMatch(output, /Installing/);
  });
}
