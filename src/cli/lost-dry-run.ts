import { UsageError } from './arguments.ts';

/** With hyphens, or with the dashes into which editors turn them. */
const DRY_RUN = /^[-\u2013\u2014]+dry-run$/;

/**
 * Call it if a command has the flag `--dry-run`, and the parser has not found that. The command would then act for real.
 * @throws UsageError if the user has typed it nevertheless
 */
export function checkNoDryRunWasMeant(args: readonly string[], variables: NodeJS.ProcessEnv = process.env): void {
  const index = args.findIndex((arg) => DRY_RUN.test(arg));
  if (index >= 0) {
    const problem =
      args[index] !== '--dry-run'
        ? `'${args[index]}' is not a flag; type --dry-run with two hyphens`
        : args.slice(0, index).includes('--')
          ? "--dry-run is not a flag after '--'; put it before that"
          : `${args[index - 1]} has no value, and would take --dry-run for it; give it one`;
    throw new UsageError(problem);
  }
  if (variables['npm_config_dry_run'] === 'true' && variables['npm_command']?.startsWith('run')) {
    throw new UsageError('npm has taken --dry-run for itself; write it after --, as in: npm run <script> -- --dry-run');
  }
}
