import { up as bringUp } from '../../deployment/mod.ts';
import { type DeploymentLine, withDeployedTarget } from './deployed-target.ts';

/** `aeron up <format> --target <name>`. */
export function up(line: DeploymentLine<Record<'rollback' | 'no-compare', boolean>>): Promise<number> {
  return withDeployedTarget('up', line, async ({ name, backup }, parts) => {
    console.log(`Deploying ${name} to ${parts.runtime.location}.`);
    const skipped = await bringUp(parts, { rollback: line.flags.rollback, compare: !line.flags['no-compare'] });
    console.log(`${name} is running${backup === undefined ? '' : `, and is backed up to ${backup}`}.`);
    if (skipped.length > 0) {
      const advice = 'Run this again when all members are back, or replace a machine: see docs/operate/membership.md.';
      console.error(['WARNING: it is only partly updated.', ...skipped, advice].join('\n'));
    }
  });
}
