/** `faultline init NAME`: creates a starter project. */
import { Command, Option } from 'commander';

const LAB_NAME = 'faultline-lab';

interface InitOptions {
  readonly program?: boolean;
  readonly for?: 'service' | 'go-lab';
  readonly from?: readonly string[];
  readonly service?: readonly string[];
  readonly profile?: readonly string[];
  readonly json?: boolean;
}

const collectValues = (value: string, earlier: readonly string[] = []): readonly string[] => [
  ...earlier,
  value,
];

export function initCommand(): Command {
  return new Command('init')
    .description('create a starter project: a replicated key-value store, its client and test plans')
    .argument(
      '[name]',
      `directory to create (default with --for go-lab: ${LAB_NAME}); if --from is a compose file, the path of the plan to write (default: faultline.yaml)`,
    )
    .option('--program', 'create a Python server instead, as a template for testing an existing program')
    .addOption(
      new Option(
        '--for <what>',
        'create a TypeScript service on PostgreSQL instead, or a Go project with the RPC and persister packages that MIT 6.5840 (6.824) labs use',
      ).choices(['service', 'go-lab']),
    )
    .addOption(
      new Option(
        '--from <path>',
        'a compose file to write a plan for (repeat it for override files), or a directory with a Go lab solution to copy into the project',
      )
        .argParser(collectValues)
        .conflicts('program'),
    )
    .option(
      '--service <name>',
      'with a compose file: test this service, and run only it and its dependencies (repeatable)',
      collectValues,
    )
    .option(
      '--profile <name>',
      'with a compose file: also run the services of this profile (repeatable)',
      collectValues,
    )
    .option('--json', 'with a compose file: print the choices and guesses as JSON')
    .addHelpText(
      'after',
      `
Creates NAME/ with a system in plain JavaScript (NAME/system), a passing plan, a plan with a seeded bug, a
plan for "faultline explore" and a README. The project has no dependencies to install.

With --from and a compose file, it finds the system under test, writes a plan for it, and prints which of
its choices are guesses. If no built-in client fits, it also writes a client module to fill in.

With --from and a Go lab, your directory is not changed.
Repeat the command to update the project's copy of the code.

Exit codes: 0 created, 254 the name is invalid or already exists (nothing is written), the compose file
is not supported, or the solution is not found or does not build.

Examples:
  faultline init demo
  cd demo && faultline run plan.yaml && faultline run bug.yaml
  faultline init systems/ledger
  faultline init mine --program && cd mine && faultline run plan.yaml
  faultline init shop --for service && cd shop && npm install && faultline explore plan.yaml
  faultline init --from compose.yaml && faultline run
  faultline init --from compose.yaml --from compose.ci.yaml --profile cluster
  faultline init mylab --for go-lab && cd mylab && go build -o server . && faultline run plan.yaml
  faultline init --for go-lab --from ~/6.5840`,
    )
    .action(async (argument: string | undefined, options: InitOptions, command: Command) => {
      const { program, for: projectKind, from: paths = [] } = options;
      const [from] = paths;
      if (projectKind === 'service' && (from !== undefined || program === true))
        command.error('error: --for service cannot be combined with --from or --program');
      if (
        from !== undefined &&
        projectKind === undefined &&
        (await import('../../../plan/starters/source.ts')).isComposeSource(from)
      ) {
        const { initFromCompose } = await import('./from-compose.ts');
        process.exitCode = initFromCompose(argument, { ...options, from: paths });
        return;
      }
      const misplaced = (['service', 'profile', 'json'] as const).find((name) => options[name] !== undefined);
      if (misplaced !== undefined) command.error(`error: --${misplaced} needs --from with a compose file`);
      if (paths.length > 1) command.error('error: only compose files can be combined with a repeated --from');
      const name =
        argument ??
        (projectKind === 'go-lab' || from !== undefined
          ? LAB_NAME
          : command.error("error: missing required argument 'name'"));
      if (from !== undefined) {
        const { initFromLab } = await import('./from-lab.ts');
        process.exitCode = await initFromLab(name, from);
        return;
      }
      const { init } = await import('./init.ts');
      process.exitCode = await init(name, projectKind ?? (program === true ? 'program' : 'system'));
    });
}
