/** Runs the cases of `exec` and `go-test` on a worker, and carries their outcomes and recordings back. */
import { existsSync, mkdtempDisposableSync, readFileSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { OUTPUT_FILE, hashOfFile } from '../../../../tracer/index.ts';
import type { TestCase } from '../../../run/command/engine.ts';
import type { JudgedTest, TestSpec, TestSubject } from '../../../run/command/test-subject.ts';
import { CRASH_FILE } from '../../../store/crash.ts';
import { pathsChangedSince, type InputDigests } from '../../../store/inputs.ts';
import { makeFolder } from '../../../../platform/os/make-folder.ts';
import { replaceFolderInPaths } from '../../../store/project.ts';
import { isInside } from '../../../store/run-files.ts';
import { COMMAND_FILE } from '../../../store/seed-folders.ts';
import { packFolder, unpackFolder } from './packed-folder.ts';
import { QueueUnusable } from './redis.ts';
import type { QueuedTests, TestResult } from './wire.ts';
import { secretsOfResults } from '../../../secrets/secrets.ts';
import { storeFile } from '../../../store/writer/files.ts';
import { keepFolder } from '../../../store/writer/folders.ts';

/** Below the worker's copy of the project. Recordings stay there, because they refer to the builds beside them. */
const WORKER_RESULTS = 'results';

export interface ServedTests {
  /** Rejects if `signal` aborts. */
  run(testCase: TestCase, signal: AbortSignal): Promise<TestResult>;
  close(): Promise<void>;
}

interface WorkerPlace {
  readonly name: string;
  /** The worker's copy of the project, which becomes its working directory. */
  readonly programs: string;
  readonly jobs: number;
  readonly signal: AbortSignal;
}

/** Builds the tests in the worker's copy of the project. Rejects with the reason if it cannot run them. */
export async function serveTests(
  { spec, project, sources }: QueuedTests,
  { name, programs, jobs, signal }: WorkerPlace,
): Promise<ServedTests> {
  process.chdir(programs);
  const local = mapStrings(spec, (text) => replaceFolderInPaths(text, project, programs));
  const subject = await openSubject(local, jobs, signal);
  if (subject.sources !== sources) {
    await subject.close();
    throw new Error(`the sources in ${programs} differ from those of the campaign; copy the project again`);
  }
  const inputs: Record<string, string> = {};
  return {
    close: subject.close,
    async run(testCase, runSignal) {
      if (!subject.tests.includes(testCase.test))
        throw new Error(`there is no test ${testCase.test} on the worker`);
      const outcome = await subject.run(testCase, runSignal);
      if (outcome.kind !== 'judged') throw new Error('the worker was stopped');
      // What a compiler has built differs between machines, so only its sources are compared.
      for (const [path, digest] of sources === undefined ? Object.entries(outcome.inputs ?? {}) : [])
        if (isInside(process.cwd(), path)) inputs[join(project, relative(process.cwd(), path))] = digest;
      const { folder, output } = outcome;
      const isLog = folder !== undefined && output !== undefined && !isInside(folder, output);
      return {
        kind: 'test',
        worker: name,
        outcome: { ...outcome, inputs },
        ...(folder !== undefined && {
          recording: { name: relative(subject.folder, folder), files: packFolder(folder) },
        }),
        ...(isLog && { log: readFileSync(output, 'utf8') }),
      };
    },
  };
}

async function openSubject(spec: TestSpec, jobs: number, signal: AbortSignal): Promise<TestSubject> {
  const options = { out: WORKER_RESULTS, jobs, signal, onNote: () => undefined };
  if (spec.command === 'go-test')
    return (await import('../../../run/go/subject.ts')).openGoTests(spec, options);
  const { openCommand, whyCannotRun } = await import('../../../run/command/subject.ts');
  const problem = await whyCannotRun(spec.argv[0] ?? '');
  if (problem !== undefined) throw new Error(problem);
  if (spec.settings.faults !== undefined)
    return (await import('../../../run/crash/subject.ts')).openCrashSubject(spec, options);
  return openCommand(spec, options);
}

/**
 * Saves a worker's recording below `parent`, and returns the outcome with its local paths. Throws `QueueUnusable` if the
 * worker has read other files than this machine has.
 */
export function receiveTest(
  { worker, outcome, recording, log }: TestResult,
  parent: string,
  newInputs: (inputs: InputDigests) => InputDigests,
): JudgedTest {
  const inputs = newInputs(outcome.inputs ?? {});
  const [changed] = pathsChangedSince(inputs);
  if (changed !== undefined)
    throw new QueueUnusable(
      `worker ${worker} has another version of ${relative('.', changed)}; copy the project again and restart the worker`,
    );
  const { folder: remoteFolder, output: remoteOutput, ...rest } = outcome;
  if (recording === undefined) return { ...rest, inputs };
  const first = join(parent, recording.name.replace(/\.\d+$/, ''));
  if (!isInside(parent, dirname(first)))
    throw new QueueUnusable(`worker ${worker} sent a run outside the results`);
  makeFolder(dirname(first));
  using temporary = mkdtempDisposableSync(join(dirname(first), '.running-'));
  const draft = temporary.path;
  unpackFolder(recording.files, draft);
  // The output may have been too large to send.
  if (!existsSync(join(draft, OUTPUT_FILE)))
    storeFile(join(draft, OUTPUT_FILE), `the output is in ${remoteFolder} on ${worker}\n`);
  const isSameAs = (earlier: string): boolean =>
    [COMMAND_FILE, CRASH_FILE, OUTPUT_FILE].every(
      (file) => hashOfFile(join(earlier, file)) === hashOfFile(join(draft, file)),
    );
  const { path: folder } = keepFolder(
    { path: draft, secrets: secretsOfResults(first), complete() {}, isSameAs },
    first,
  );
  const output = log === undefined ? join(folder, OUTPUT_FILE) : `${first}.log`;
  if (log !== undefined) storeFile(output, log);
  const details = mapStrings(outcome.details, (text) => (text === remoteOutput ? output : text));
  return { ...rest, inputs, folder, output, details };
}

function mapStrings<Value>(value: Value, map: (text: string) => string): Value {
  return JSON.parse(JSON.stringify(value), (_, inner: unknown) =>
    typeof inner === 'string' ? map(inner) : inner,
  ) as Value;
}
