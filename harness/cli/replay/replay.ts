/**
 * Implements `faultline replay`. Runs on a deterministic host are reproduced exactly and verified. On other hosts, the
 * plan and seed are rerun with the faults at their recorded times.
 */
import { chalkStderr } from 'chalk';
import { existsSync, readFileSync } from 'node:fs';
import { relative } from 'node:path';
import { parseSchedule, type RecordedFault } from '../../../nemesis/index.ts';
import { readSummary } from '../../hosts/lockstep/index.ts';
import { executionOf } from '../../hosts/execution.ts';
import { hosts, isSimulator } from '../../hosts/registry.ts';
import { formatProblems, loadCatalogue, loadPlan, type Plan } from '../../plan/index.ts';
import { runPlan } from '../../runner/run.ts';
import { movedModule } from '../../store/about-run.ts';
import { findRunFolder } from '../../store/run-folder.ts';
import { EXIT, type ExitCode } from '../exit-codes.ts';
import { interruption } from '../interruption.ts';
import { rememberingFolder } from '../failure.ts';
import { mayConnect } from '../shared/consent.ts';
import { plainPrinter } from '../shared/plain.ts';
import { besideJson, complain, stderr, stdout } from '../output.ts';
import { replayExactly, type ExactOptions } from './replay-exact.ts';
import { shellWord } from '../../words/shell-words.ts';
import { replayInLockstep } from './replay-lockstep.ts';
import { replayTimes } from './replay-times.ts';
import { exitOf } from '../shared/verdict-exit.ts';
import type { VerboseOptions } from '../options/verbose-option.ts';

export interface ReplayCliOptions extends VerboseOptions {
  readonly out: string;
  readonly json?: boolean;
  readonly yes?: boolean;
  readonly host?: string;
  readonly bin?: string;
  readonly times?: number;
  readonly lockstep?: boolean;
}

export async function replay(path: string, options: ReplayCliOptions): Promise<ExitCode> {
  const run = findRunFolder(path);
  if (run === undefined || !existsSync(run.plan) || !existsSync(run.schedule)) {
    complain(
      `${path} cannot be replayed: expected a run folder with plan.yaml, history.jsonl and schedule.json`,
    );
    return EXIT.usage;
  }
  const { host, bin, lockstep = false } = options;
  const module = movedModule(run.path);
  const set = [
    ...(module !== undefined && module !== 'missing' ? [`system.name=${JSON.stringify(module)}`] : []),
    ...(lockstep ? ['network.lockstep=true'] : []),
  ];
  const overrides = {
    ...(host !== undefined && { host }),
    ...(bin !== undefined && { bin }),
    ...(set.length > 0 && { set }),
  };
  const catalogue = await loadCatalogue([run.plan], overrides);
  const loaded = loadPlan(run.plan, overrides, { ...catalogue, isReplay: true });
  if ('problems' in loaded) {
    stderr.block(formatProblems(loaded.problems, chalkStderr));
    return EXIT.usage;
  }
  const recorded = parseSchedule(readFileSync(run.schedule, 'utf8'));
  if ('problem' in recorded) {
    complain(`${run.schedule}: ${recorded.problem}`);
    return EXIT.usage;
  }
  const { plan } = loaded;
  if (!(await mayConnect(plan, options.yes))) return EXIT.usage;
  // A plan's own `schedule` is already exact. Generated faults are taken from the recording.
  const schedule = plan.schedule === undefined ? recorded.schedule : undefined;
  const write = besideJson(options.json).line;
  const interrupt = interruption(write);
  const { signal } = interrupt;
  const shared = { out: options.out, json: options.json === true, signal, write, verbose: options.verbose };
  try {
    const isSameRun =
      host === undefined && bin === undefined && (isSimulator(plan.host) || options.times === undefined);
    const isExact = hosts[plan.host].isDeterministic || readSummary(run.path) !== undefined;
    if (isExact && isSameRun && (options.times ?? 1) > 1)
      write('a simulation repeats exactly, so it is replayed once; --times needs another --host');
    if (isExact && isSameRun) return await replayExactly(run, plan, shared);
    if (executionOf(plan).ordersMessages && options.times === undefined)
      return await replayInLockstep(run, plan, shared);
    if (host !== undefined || options.times !== undefined) {
      return await replayTimes(run, plan, { ...shared, schedule, times: options.times ?? 1 });
    }
    return await replayOnce(plan, schedule, shared);
  } finally {
    interrupt.dispose();
  }
}

async function replayOnce(
  plan: Plan,
  schedule: readonly RecordedFault[] | undefined,
  { out, json, signal, write, verbose }: ExactOptions,
): Promise<ExitCode> {
  const { verdict, folder } = await runPlan(plan, {
    out,
    signal,
    onEvent: rememberingFolder(plainPrinter(write, { verbose })),
    ...(schedule && { schedule }),
    reproduce: (folder) => [`faultline replay ${shellWord(relative(process.cwd(), folder) || '.')}`],
  });
  if (json) stdout.json({ folder, verdict });
  if (signal.aborted) return EXIT.interrupted;
  return exitOf(verdict);
}
