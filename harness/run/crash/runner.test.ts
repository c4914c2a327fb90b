/** How the runs of a command and of its check are judged, from the files that a tracer would leave. */
import { mkdirSync, writeFileSync, realpathSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { logOf } from '../../../platform/disk/log/testing/script.ts';
import { temporaryFolder } from '../../../testing/temporary-folder.ts';
import { fileLogPaths, type FileLogRecord, type TracerEnd } from '../../../tracer/index.ts';
import { readCrash, type Fault } from '../../store/crash.ts';
import type { TestCase } from '../command/engine.ts';
import type { SeedSettings, TracedRun, TracedRuns } from '../command/traced-runs.ts';
import { examineFault } from './examine.ts';
import { LoggedRun, Undecided } from './logged-run.ts';
import { RecordingIndex } from './recordings.ts';
import { CrashRunner } from './runner.ts';
import { CrashCases } from './subject.ts';
import { loggedRun, scriptedTrials } from './testing/scripted-command.ts';
import { withFault } from './with-fault.ts';

const parent = realpathSync(temporaryFolder('crash-runner'));
const SETTINGS = { timeout: 1000, limit: 100, faults: ['crash'] } as unknown as SeedSettings;
const COMMAND = { argv: ['save'], cwd: parent, settings: SETTINGS };
const FILES = 'a=o b=p';
const REWRITE = 'truncate a 0; write a 0 n';
const exited = (code: number): TracerEnd => ({ kind: 'exited', code });
const unsupported = (reason: string, isCut?: true): TracerEnd => ({
  kind: 'unsupported',
  reason,
  ...(isCut && { isCut }),
});

interface Run {
  readonly end?: TracerEnd;
  readonly script?: string;
  readonly record?: Partial<FileLogRecord>;
}

const cpuLimits: (number | undefined)[] = [];
let runCount = 0;

function tracedRuns({ end = exited(0), script = REWRITE, record }: Run): TracedRuns {
  const runWithHolds: TracedRuns['runWithHolds'] = async (_argv, _seed, _holds, _signal, use, variation) => {
    const folder = join(parent, String(runCount++));
    const outputFile = join(folder, 'output.log');
    mkdirSync(folder);
    writeFileSync(outputFile, 'the last line\n');
    cpuLimits.push(variation?.cpuLimit);
    if (variation?.tools?.fileLog !== undefined) {
      const { log, data } = logOf(FILES, script);
      const paths = fileLogPaths(variation.tools.fileLog, folder);
      writeFileSync(
        paths.record,
        JSON.stringify({ ...log, errorOutput: 0, digests: [], stacks: [], ...record }),
      );
      writeFileSync(paths.data, data);
    }
    return use({ end, folder, outputFile, virtualMs: 1, cpuMs: 1 } as TracedRun);
  };
  const run: TracedRuns['run'] = (argv, seed, signal, use, options) =>
    runWithHolds(argv, seed, undefined, signal, use, options);
  return { runWithHolds, run, surroundings: {} } as TracedRuns;
}

const runners: CrashRunner[] = [];
afterAll(() => runners.forEach((runner) => runner.close()));

function runnerOf(run: Run): CrashRunner {
  runners.push(new CrashRunner(tracedRuns(run), COMMAND, undefined));
  return runners.at(-1)!;
}

const undecided = (error: unknown): string =>
  error instanceof Undecided ? `unknown: ${error.message}` : String(error);

test.each<[run: Run, hasError: boolean, result: string]>([
  [{}, false, 'judged'],
  [{ end: exited(3) }, false, 'unknown: the command fails without a fault: exit code 3'],
  [{ end: unsupported('it uses ustat') }, false, 'unknown: it uses ustat'],
  [{ record: { problem: 'writes too much' } }, false, 'unknown: the command writes too much'],
  [{ record: { digests: [[1, 123]] } }, false, 'unknown: the command changes /a in a way that is not logged'],
  [{ end: exited(3) }, true, 'judged'],
  [{ end: unsupported('it uses ustat') }, true, 'unknown: it uses ustat'],
  [{ end: unsupported('too slow', true) }, true, 'judged'],
  [{ end: { kind: 'unsupported', reason: 'thread 1 spins: for 10 s', isSpinning: true } }, true, 'judged'],
])('the run %j of the command (disk error: %s) is %s', async (run, hasError, result) => {
  const error = hasError ? ({ trouble: 'fail', attempt: 0 } as const) : undefined;
  const logged = runnerOf(run).runCommand(1, undefined, { error });
  expect(await logged.then(() => 'judged', undecided)).toContain(result);
});

test.each<[run: Run, asksForLog: boolean, result: string]>([
  [{}, false, 'passed'],
  [{}, true, 'passed with a log'],
  [{ record: { problem: 'writes too much' } }, true, 'passed, unknown: the check writes too much'],
  [{ end: exited(1) }, true, 'the check fails: exit code 1: the last line [the last line]'],
  [{ end: { kind: 'timeout' } }, false, 'the check hangs [the last line]'],
  [{ end: { kind: 'deadlock', reason: 'all wait' } }, false, 'the check hangs [the last line]'],
  [{ end: unsupported('too slow', true) }, false, 'the check hangs [the last line]'],
  [{ end: unsupported('it uses ustat') }, false, 'unknown: the check has no result: it uses ustat'],
])('the run %j of the check (log: %s) gives: %s', async (run, asksForLog, result) => {
  const checked = runnerOf(run).runCheck([loggedRun(FILES, '').stoppedAt()], asksForLog ? {} : undefined);
  const text = checked.then(({ failure, output, run: log }) => {
    const logText = log === undefined ? '' : log instanceof LoggedRun ? ' with a log' : `, ${undecided(log)}`;
    return `${failure?.kind ?? 'passed'}${logText}${output.map((line) => ` [${line}]`).join('')}`;
  }, undecided);
  expect(await text).toBe(result);
});

test('paths are named from the working directory or the home folder', () => {
  const paths = [parent, join(parent, 'd/a'), '/etc/a'];
  expect(paths.map(runnerOf({}).nameOf)).toEqual(['.', 'd/a', '/etc/a']);
  if (homedir() !== '/') expect(runnerOf({}).nameOf(join(homedir(), 'a'))).toBe('~/a');
});

test('a run after a fault may take the limit and twenty times its usual time', async () => {
  await runnerOf({}).runCommand(1, undefined, {}, 10);
  await runnerOf({}).runCommand(1, undefined, {});
  expect(cpuLimits.slice(-2)).toEqual([300, undefined]);
});

const crashAt = (moment: number): Fault => ({ stop: { kind: 'crash', moment } });

test.each<[script: string, tools: object, status: string | undefined]>([
  [REWRITE, {}, 'failed'],
  ['create t; write t 0 n; rename t a', {}, 'unknown'],
  [REWRITE, { timeline: {} }, undefined],
])('a rerun of a crash in a rewrite, as "%s" with the tools %j, is %s', async (script, tools, status) => {
  const trials = scriptedTrials({ files: FILES, script: REWRITE });
  const recorded = await examineFault(trials, crashAt(1), {
    finding: undefined,
    reduction: 'done',
    explains: false,
  });
  const runs = withFault(tracedRuns({ script }), {
    recorded,
    command: COMMAND,
    cpuMs: 1,
    explains: false,
    reducesFor: undefined,
  });
  const record = await runs.runWithHolds(
    ['save'],
    1,
    undefined,
    undefined,
    ({ folder }) => readCrash(folder),
    { tools },
  );
  expect(record?.status).toBe(status);
});

test('the cases of a seed list its faults, and record one new finding each', async () => {
  const index = new RecordingIndex();
  let recordings = 0;
  const cases = new CrashCases(
    runnerOf({ script: 'truncate a 0; truncate b 0; write a 0 x; write b 0 y; print' }),
    {
      folderOf: (finding) => index.folderOf(finding),
      async add(_trials, _fault, finding) {
        index.add(finding, undefined, `folder ${++recordings}`);
        return `folder ${recordings}`;
      },
    },
  );
  const run = (fault?: Fault) => cases.run({ test: 'save', seed: 1, crash: { fault } } as TestCase);
  const judged = async (fault: Fault) => {
    const { status, findings, folder, details } = await run(fault);
    return [status, findings.length, folder, details.hasMoreFindings];
  };
  expect((await run()).details).toMatchObject({ operations: 4, next: { faults: { length: 5 } } });
  expect(await judged(crashAt(0))).toEqual(['passed', 0, undefined, undefined]);
  expect(await judged(crashAt(2))).toEqual(['failed', 1, 'folder 1', true]);
  expect(await judged(crashAt(2))).toEqual(['failed', 2, 'folder 2', false]);
  expect(await judged(crashAt(1))).toEqual(['failed', 1, 'folder 1', false]);
  expect(await judged({ error: { trouble: 'fail', attempt: 0 } })).toEqual([
    'unknown',
    0,
    undefined,
    undefined,
  ]);
});

test('a rerun is judged by the check of its recording instead of the rules', async () => {
  const trials = scriptedTrials({ files: FILES, script: REWRITE, accepted: /a=[on]/ });
  const recorded = await examineFault(trials, crashAt(1), {
    finding: undefined,
    reduction: 'done',
    explains: false,
  });
  const runs = withFault(tracedRuns({}), {
    recorded,
    command: COMMAND,
    cpuMs: 1,
    explains: false,
    reducesFor: undefined,
  });
  const first = cpuLimits.length;
  expect(await runs.run(['save'], 1, undefined, ({ folder }) => readCrash(folder))).toMatchObject({
    check: 'check',
    status: 'passed',
  });
  // Only a disk error can make the command itself slower.
  expect(cpuLimits[first]).toBeUndefined();
});
