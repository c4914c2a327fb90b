/** The subject of `faultline exec`: one command. */
import { reportMissingIsolation } from '../../../platform/sandbox/isolation.ts';
import { machine } from 'node:os';
import { basename, dirname } from 'node:path';
import { findExecutable } from '../../../platform/os/executables.ts';
import { foreignTargetOf } from '../../../platform/os/foreign-executable.ts';
import { sandboxEnvironment } from '../../../platform/sandbox/enter.ts';
import { shellWord } from '../../../platform/text/shell-words.ts';
import { lockstepAvailability } from '../../hosts/programs/lockstep/support.ts';
import { createNewInputFilter } from '../../store/inputs.ts';
import { needsBuildStep } from '../runners/build/build-tests.ts';
import { commandEngine, commandFolder, prepareCommand, type CommandRun } from './command-engine.ts';
import { listSelectedTests, listSuite, skipWarnings } from './list-suite.ts';
import { outcomeOfTest, type ListedSuite, type TestSpec, type TestSubject } from './test-subject.ts';
import type { TracedRunOptions, TracedRuns } from './traced-runs.ts';

export type CommandDetails = Omit<CommandRun, 'inputs' | 'effort' | 'account'>;

export type CommandSubject = TestSubject<CommandDetails> & { readonly runs: TracedRuns };

export interface OpenOptions {
  /** The results folder. */
  readonly out: string;
  readonly jobs: number;
  readonly signal: AbortSignal;
  /** Called with a line about the preparations. */
  readonly onNote: (line: string) => void;
}

interface CommandOptions extends OpenOptions, Pick<TracedRunOptions, 'onOutput'> {
  /** Whether to list the tests, if the command is a suite. */
  readonly splits?: boolean;
}

/** Builds the tests if the command has a build step. Rejects with `BuildError` or `HoldSettingsError`. */
export async function openCommand(
  spec: Extract<TestSpec, { command: 'exec' }>,
  { out, signal, onNote, onOutput, splits }: CommandOptions,
): Promise<CommandSubject> {
  const { argv, settings } = spec;
  const parent = commandFolder(argv, out);
  reportMissingIsolation(onNote);
  if (needsBuildStep(argv)) onNote('building once, outside the seeds');
  const command = await prepareCommand(argv, parent, signal);
  const engine = commandEngine(command, settings, { parent, onOutput });
  const { skip = [] } = settings;
  const found = splits === true || (splits === false && skip.length > 0) ? command.suite() : undefined;
  let suite: ListedSuite | undefined;
  try {
    if (found && splits) suite = await listSuite(found, skip, engine.runs, signal);
    else if (found) for (const line of await skipWarnings(found, skip, engine.runs, signal)) onNote(line);
  } catch (error) {
    await engine.close();
    throw error;
  }
  const { notes } = engine.runs;
  const newInputs = createNewInputFilter();
  return {
    spec,
    ...(command.sources !== undefined && { sources: command.sources }),
    name: argv.map(shellWord).join(' '),
    host: 'lockstep',
    tests: engine.tests,
    suite,
    listTests: async () => suite?.tests ?? listSelectedTests(command.suite(), settings, engine.runs, signal),
    isCompiledSuite() {
      const selector = settings.only === undefined ? command.suite()?.selector : undefined;
      return selector?.except !== undefined && selector.startsSlowly !== true;
    },
    dependsOnVerbosity: () => needsBuildStep(argv) && command.suite()?.quietSelector?.() !== undefined,
    folder: parent,
    holdNotes: notes,
    runs: engine.runs,
    run: (testCase, runSignal) =>
      outcomeOfTest(engine.run(testCase, runSignal), runSignal, ({ inputs, effort, account, ...run }) => ({
        details: run,
        effort,
        account,
        inputs: newInputs(inputs),
        holdNotes: notes.drain(),
        ...(run.output !== undefined && { output: run.output, folder: dirname(run.output) }),
      })),
    close: engine.close,
  };
}

export async function whyCannotRun(program: string): Promise<string | undefined> {
  const availability = await lockstepAvailability();
  if (!availability.available) return `exec is not available: ${availability.why}`;
  const found = program.includes('/')
    ? findExecutable(basename(program), dirname(program))
    : findExecutable(program, sandboxEnvironment()['PATH'] ?? '');
  if (found !== undefined) {
    const target = foreignTargetOf(found);
    return (
      target &&
      `${program} was built for ${target}; build it for this machine, which is Linux on ${machine()}`
    );
  }
  return program.includes('/')
    ? `${program} does not exist or is not executable`
    : `${program} was not found on PATH; for a program in this directory, write ./${program}`;
}
