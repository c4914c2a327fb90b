/** The top-level command. Each subcommand is defined in `command.ts` of its own folder. */
import { Command, CommanderError } from 'commander';
import { onSlowStep } from '../../platform/node/slow-steps.ts';
import { packageVersion } from '../run/plan/environment.ts';
import { respectNoColour } from '../../platform/text/colours.ts';
import { COMMAND_GROUPS, COMMAND_NAMES } from '../../platform/text/command-groups.ts';
import { EXIT } from './exit-codes.ts';
import type { InterpretationNames } from './options/interpretation-options.ts';
import { stderr, stdout, takeLastError } from './output.ts';
import type { Reporter } from '../views/ci/reporters.ts';
import { takeUnstored } from '../store/storage-error.ts';

respectNoColour(process.env);

const rootCommand = (writeErr: (text: string) => void): Command =>
  new Command('faultline')
    .description(
      'Find consistency bugs and races in unchanged programs, replay them exactly, and show their cause.',
    )
    .version(packageVersion())
    .showHelpAfterError('(run "faultline --help" or "faultline COMMAND --help" for usage)')
    .showSuggestionAfterError(true)
    .exitOverride()
    .commandsGroup(`${COMMAND_GROUPS.at(-1)!.task}:`)
    .helpCommand(true)
    .configureHelp({ subcommandTerm: (command) => command.name() })
    .configureOutput({ writeOut: (text) => stdout.help(text), writeErr })
    .addHelpText(
      'after',
      `
Examples:
  faultline init mine --program               # create a small server, and plans for it
  faultline explore plan.yaml                 # search it for failures
  faultline exec --seeds 100 -- go test ./... # search a test suite for races
  faultline why                               # find the cause of the newest failure
  faultline run raft-kv                       # run a built-in plan (faultline list plans)

Exit codes: 0 the verdict is as expected, 1 a violation (or an expected one was not found), 2 unknown,
130 interrupted, 254 invalid arguments or plan, 255 internal error.`,
    );

type InterpretationNamesLoader = () => Promise<InterpretationNames>;

/**
 * The subcommands. Each `command.ts` declares only arguments and options and imports its
 * implementation lazily, which keeps `--help` and tab completion fast.
 */
const COMMANDS: { readonly [name: string]: (names: InterpretationNamesLoader) => Promise<Command> } = {
  run: async () => (await import('./run/run/command.ts')).runCommand(),
  maelstrom: async () => (await import('./run/maelstrom/command.ts')).maelstromCommand(),
  'go-test': async () => (await import('./search/go-test/command.ts')).goTestCommand(),
  exec: async () => (await import('./search/exec/command.ts')).execCommand(),
  check: async (names) => (await import('./examine/check/command.ts')).checkCommand(await names()),
  explore: async () => (await import('./search/explore/command.ts')).exploreCommand(),
  worker: async () => (await import('./search/worker/command.ts')).workerCommand(),
  merge: async () => (await import('./search/merge/command.ts')).mergeCommand(),
  replay: async () => (await import('./diagnose/replay/command.ts')).replayCommand(),
  trace: async () => (await import('./diagnose/trace/command.ts')).traceCommand(),
  debug: async () => (await import('./diagnose/debug/command.ts')).debugCommand(),
  inspect: async (names) => (await import('./examine/inspect/command.ts')).inspectCommand(await names()),
  report: async (names) => (await import('./examine/report/command.ts')).reportCommand(await names()),
  serve: async () => (await import('./examine/serve/command.ts')).serveCommand(),
  repeat: async () => (await import('./run/repeat/command.ts')).repeatCommand(),
  shrink: async () => (await import('./diagnose/shrink/command.ts')).shrinkCommand(),
  why: async () => (await import('./diagnose/why/command.ts')).whyCommand(),
  isolation: async () => (await import('./run/sql/command.ts')).isolationCommand(),
  script: async () => (await import('./run/sql/command.ts')).scriptCommand(),
  validate: async () => (await import('./setup/validate/command.ts')).validateCommand(),
  list: async () => (await import('./setup/list/command.ts')).listCommand(),
  schema: async () => (await import('./setup/schema/command.ts')).schemaCommand(),
  init: async () => (await import('./setup/init/command.ts')).initCommand(),
  doctor: async () => (await import('./setup/doctor/command.ts')).doctorCommand(),
  complete: async () => (await import('./setup/complete/command.ts')).completeCommand(loadCommandStubsByName),
};

const loadInterpretationNames: InterpretationNamesLoader = async () =>
  (await import('./options/interpretation-names.ts')).interpretationNames;
const emptyInterpretationNames: InterpretationNamesLoader = () =>
  Promise.resolve({ models: [], workloads: [], checkers: [], levels: [] });

/** Builds commands for help and completion only, without loading the choices of their options. */
export async function commandStubs(names = COMMAND_NAMES): Promise<readonly Command[]> {
  return Promise.all(
    names.map(async (name) => {
      const { task, commands } = COMMAND_GROUPS.find((group) => Object.hasOwn(group.commands, name))!;
      return (await COMMANDS[name]!(emptyInterpretationNames)).helpGroup(`${task}:`).summary(commands[name]!);
    }),
  );
}

/** Returns the command named `word` (none if the name is unknown), or all commands if `word` is undefined. */
async function loadCommandStubsByName(word: string | undefined): Promise<readonly Command[]> {
  if (word === undefined) return commandStubs();
  return commandStubs(Object.hasOwn(COMMANDS, word) ? [word] : []);
}

/** Returns the commands that must be registered to parse these arguments. */
async function loadCommandsForArguments([first = '', second = '']: readonly string[]): Promise<
  readonly Command[]
> {
  const commandName = first === 'help' ? second : first;
  if (Object.hasOwn(COMMANDS, commandName)) return [await COMMANDS[commandName]!(loadInterpretationNames)];
  return ['-V', '--version'].includes(commandName) ? [] : commandStubs(); // help and suggestions list every command
}

/** Parses the command line, runs the command and sets the exit code. Rejects on an internal error. */
export async function main(): Promise<void> {
  let usageError = '';
  const program = rootCommand((text) => (usageError += text));
  for (const command of await loadCommandsForArguments(process.argv.slice(2)))
    program.addCommand(command.copyInheritedSettings(program));
  const stopListening = onSlowStep((text) => {
    if (stderr.isTerminal) stderr.status('');
    stderr.line(text);
  });
  let reportError: ((problem: string) => void) | undefined;
  program.hook('preAction', async (_, command) => {
    const { reporter = [], set } = command.opts<{ reporter?: readonly Reporter[]; set?: string[] }>();
    if (set !== undefined)
      command.setOptionValue('set', set.map((await import('../secrets/arguments.ts')).settingWithReferences));
    if (reporter.length > 0)
      reportError = (await import('./error-report.ts')).prepareErrorReport(command.name(), reporter);
  });
  try {
    await program.parseAsync().finally(stopListening);
    await reportUnstored();
    const problem = takeLastError() ?? `exit code ${process.exitCode} before there was a result; see the log`;
    if (process.exitCode === EXIT.usage || process.exitCode === EXIT.harness) reportError?.(problem);
  } catch (error) {
    await reportUnstored();
    reportError?.(error instanceof Error ? error.message : String(error));
    if (!(error instanceof CommanderError)) throw error;
    if (usageError !== '') stderr.help((await import('../secrets/secrets.ts')).hideInError(usageError));
    process.exitCode = error.exitCode === 0 ? EXIT.met : EXIT.usage;
  }
}

/** A full disk ends a command that passes, but does not hide a violation. */
async function reportUnstored(): Promise<void> {
  const error = takeUnstored();
  if (error === undefined) return;
  const { line, exit } = (await import('./failure.ts')).classifyError(error);
  stderr.block(line);
  if (process.exitCode !== EXIT.violated && process.exitCode !== EXIT.interrupted) process.exitCode = exit;
}
