/** `faultline init NAME`: creates a starter project. */
import { Command, Option } from 'commander';

export function initCommand(): Command {
  return new Command('init')
    .description('create a starter project: a replicated key-value store, its client and test plans')
    .argument('<name>', 'directory to create; must not exist')
    .option('--program', 'create a Python server instead, as a template for testing an existing program')
    .addOption(
      new Option(
        '--for <what>',
        'create a Go project instead, with the RPC and persister packages that MIT 6.5840 (6.824) labs use',
      ).choices(['go-lab']),
    )
    .addHelpText(
      'after',
      `
Creates NAME/ with a system in plain JavaScript (NAME/system), a passing plan, a plan with a seeded bug, a
plan for "faultline explore" and a README. The project has no dependencies to install.

Exit codes: 0 created, 254 the name is invalid or already exists (nothing is written).

Examples:
  faultline init demo
  cd demo && faultline run plan.yaml && faultline run bug.yaml
  faultline init systems/ledger
  faultline init mine --program && cd mine && faultline run plan.yaml
  faultline init mylab --for go-lab && cd mylab && go build -o server . && faultline run plan.yaml`,
    )
    .action(async (name: string, { program, for: what }: { program?: boolean; for?: 'go-lab' }) => {
      const { init } = await import('./init.ts');
      process.exitCode = await init(name, what ?? (program === true ? 'program' : 'system'));
    });
}
