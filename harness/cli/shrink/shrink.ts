/** Implements `faultline shrink`: reduces a failing run to a minimal plan with the same violation. */
import { existsSync } from 'node:fs';
import { relative } from 'node:path';
import { findPlans, formatProblems, loadCatalogue, loadPlan, parseDuration } from '../../plan/index.ts';
import { recordShrunk } from '../../shrink/record.ts';
import type { Progress } from '../../shrink/search.ts';
import { shrinkRun } from '../../shrink/shrink.ts';
import { findRunFolder, RunFolder } from '../../store/run-folder.ts';
import { EXIT, type ExitCode } from '../exit-codes.ts';
import type { ShrinkRun as ShrinkFound } from '../explore/executor.ts';
import { interruption } from '../interruption.ts';
import { loadOnHost } from '../shared/load-on-host.ts';
import { loadPlans } from '../shared/plans.ts';
import { complain, stderr, stdout } from '../output.ts';
import { shellWord } from '../../words/shell-words.ts';
import { shrinkLines } from './shrink-report.ts';
import { count, milliseconds, plural } from '../../words/text.ts';
import type { VerboseOptions } from '../options/verbose-option.ts';

export interface ShrinkCliOptions extends VerboseOptions {
  readonly budget: string;
  readonly seed?: string;
  readonly out: string;
  readonly json?: boolean;
}

/** The time limit in ms for shrinking each kind of violation that `explore` finds. */
const FOUND_BUDGET_MS = 60_000;

/** The interval in ms between progress lines when there is no terminal. */
const QUIET_MS = 5000;

export async function shrink(path: string, options: ShrinkCliOptions): Promise<ExitCode> {
  const budget = parseDuration(options.budget, { positive: true });
  if ('problem' in budget) {
    const hint = budget.hint === undefined ? '' : `; ${budget.hint}`;
    complain(`--budget: ${budget.problem}${hint}`);
    return EXIT.usage;
  }
  const file = findRunFolder(path)?.plan ?? findPlans([path], [])[0]!;
  if (!existsSync(file)) {
    complain(`${path} is neither a run folder nor a plan`);
    return EXIT.usage;
  }
  const seed = options.seed === undefined ? {} : { seed: options.seed };
  const asItIs = loadPlan(file, seed, await loadCatalogue([file]));
  const isOnStdio = 'plan' in asItIs && asItIs.plan.host === 'stdio';
  const loaded = isOnStdio
    ? await loadPlans([file], { ...seed, set: ['network.lockstep=true'] })
    : await loadOnHost(file, seed, 'sim', 'shrink');
  if (loaded === undefined) return EXIT.usage;
  const { catalogue } = loaded;
  const { plan } = loaded.plans[0]!;
  const interrupt = interruption(stderr.line);
  const progress = progressPrinter();
  try {
    const shrunk = await shrinkRun(plan, {
      catalogue,
      budget: budget.value,
      signal: interrupt.signal,
      onProgress: progress.show,
    });
    progress.end();
    if (shrunk === undefined) {
      if (interrupt.signal.aborted) return EXIT.interrupted;
      const others = isOnStdio ? 'shrink --seed N' : 'explore';
      complain(
        `${file} does not fail in ${isOnStdio ? 'lock step' : 'simulation'} with seed ${plan.seed}; other seeds may: faultline ${others} ${shellWord(file)}`,
      );
      return EXIT.unknown;
    }
    const reproduce = isOnStdio ? (folder: string) => commands(folder).slice(0, 2) : commands;
    const recorded = await recordShrunk(shrunk, { out: options.out, reproduce, signal: interrupt.signal });
    const { folder, report, verdict } = recorded;
    if (options.json) stdout.json({ folder, report, verdict });
    else if (verdict.interrupted) stdout.line(interruptedLine(folder));
    else stdout.lines(shrinkLines(recorded, shrunk.smallest.plan, options));
    return interrupt.signal.aborted ? EXIT.interrupted : EXIT.met;
  } finally {
    interrupt.dispose();
  }
}

/** Shrinks a failing run that `explore` has recorded. */
export const shrinkFound: ShrinkFound = async (folder, { out, signal, write, verbose }) => {
  const { plan: file } = new RunFolder(folder);
  const catalogue = await loadCatalogue([file]);
  const loaded = loadPlan(file, {}, catalogue);
  if ('problems' in loaded) throw new Error(formatProblems(loaded.problems));
  write(`shrinking, for at most ${FOUND_BUDGET_MS / 1000} s …`);
  const shrunk = await shrinkRun(loaded.plan, { catalogue, budget: FOUND_BUDGET_MS, signal });
  if (shrunk === undefined) return false;
  const recorded = await recordShrunk(shrunk, { out, reproduce: commands, signal });
  if (recorded.verdict.interrupted) write(interruptedLine(recorded.folder));
  else
    for (const line of shrinkLines(recorded, shrunk.smallest.plan, { verbose, expect: loaded.plan.expect }))
      write(line);
  return true;
};

function interruptedLine(folder: string): string {
  return `interrupted; to run the smallest plan so far: ${commands(folder)[0]}`;
}

function commands(folder: string): readonly string[] {
  const path = shellWord(relative(process.cwd(), folder) || '.');
  return [
    `faultline run ${path}/plan.yaml`,
    `faultline replay ${path}`,
    `faultline replay ${path} --host process -n 10`,
  ];
}

/** Prints progress: updated in place on a terminal, otherwise as a line every few seconds. */
function progressPrinter(): { show(progress: Progress): void; end(): void } {
  const isLive = stderr.isTerminal && process.env['CI'] === undefined;
  const begin = performance.now();
  let last = begin;
  return {
    show({ pass, size, tried }) {
      const now = performance.now();
      if (now - last < (isLive ? 100 : QUIET_MS)) return;
      last = now;
      const left = `${plural(size.nodes, 'node')}, ${plural(size.faults, 'fault')}, ${plural(size.ops, 'op')}`;
      const line = `${milliseconds(now - begin)}  ${left} · ${count(tried)} tried · ${pass}`;
      (isLive ? stderr.status : stderr.line)(line);
    },
    end: () => void (isLive && stderr.status('')),
  };
}
