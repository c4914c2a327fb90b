/** Prints the events of a run as plain text, for CI logs and for terminals without the dashboard. */
import { roundAlone } from '../../plan/rounds.ts';
import chalk from 'chalk';
import { summaryOf } from '../../../checkers/races/proof.ts';
import { outcomeLines } from '../../judge/explain/races/outcomes.ts';
import { describeNodeEnd } from '../../../checkers/run/crashes/ending.ts';
import { formatPath } from '../../../platform/text/paths.ts';
import { isObject } from '../../../history/json.ts';
import type { Op } from '../../../history/op.ts';
import { resolveExecutionMode } from '../../hosts/execution.ts';
import { systemDisplayPath } from '../../hosts/system-path.ts';
import { packageVersion } from '../../run/plan/environment.ts';
import type { RunEvent, SecondStats } from '../../run/plan/events.ts';
import { describeFault, describeNemesis } from '../../plan/faults/describe.ts';
import { printableLine } from '../../../platform/text/printable.ts';
import {
  formatWithCommas,
  elideMiddle,
  formatMilliseconds,
  formatRunTime,
  plural,
} from '../../../platform/text/text.ts';
import { verdictLines } from './verdict.ts';
import type { VerboseOptions } from './verbose.ts';
import { scenarioText } from './run/run-progress.ts';
import { experimentOf } from '../../plan/experiment-kind.ts';
import { foldRow, terminalSizeOf } from './terminal-size.ts';

type StartedEvent = Extract<RunEvent, { kind: 'started' }>;

const PROGRESS_INTERVAL_MS = 10_000;
const PROGRESS_EVENTS: readonly RunEvent['kind'][] = ['up', 'second', 'final-reads', 'judging'];

/**
 * Returns a listener that prints a run's events; `write` receives each line without its newline. By default it
 * prints a header, any problems and the verdict. A run in real time also shows progress: the first response, the
 * first fault of each nemesis entry and the first violation. `verbose` prints every event.
 */
export function plainPrinter(
  write: (line: string) => void,
  { verbose = false }: VerboseOptions = {},
): (event: RunEvent) => void {
  let isRealTime = true;
  const startedLanes = new Set<Op['process']>();
  let latest = { stage: '', ms: 0 };
  const isNews = (event: Extract<RunEvent, { kind: 'scenario' }>): boolean => {
    const isDue = event.stage !== latest.stage || event.ms - latest.ms >= PROGRESS_INTERVAL_MS;
    if (!event.isRunning || !(isDue || event.news !== undefined)) return false;
    latest = event;
    return true;
  };
  const isShown = (event: RunEvent): boolean => {
    if (event.kind === 'scenario') return (isRealTime || verbose) && isNews(event);
    if (verbose) return true;
    if (event.kind === 'first-op' || event.kind === 'violation' || event.kind === 'scenarios')
      return isRealTime;
    if (event.kind !== 'fault') return !PROGRESS_EVENTS.includes(event.kind);
    const { op } = event;
    if (op.type === 'fail' || op.type === 'info') return true;
    if (!isRealTime || !hasStarted(op) || startedLanes.has(op.process)) return false;
    startedLanes.add(op.process);
    return true;
  };
  return (event) => {
    if (!isShown(event)) return;
    switch (event.kind) {
      case 'started':
        isRealTime = !resolveExecutionMode(event.plan).isVirtual;
        for (const line of verbose ? runHeader(event) : shortHeader(event)) write(line);
        return;
      case 'programs':
        for (const { name, version, path } of event.programs)
          write(printableLine(`${name} ${version} (${systemDisplayPath(path)})`));
        return;
      case 'notice':
        write(printableLine(event.text));
        return;
      case 'up':
        write(withTimestamp(event.ms, `all nodes up`));
        return;
      case 'race':
        write(withTimestamp(event.ms, chalk.red(printableLine(`✗ ${summaryOf(event.proof)}`))));
        // In virtual time, the verdict usually follows within seconds.
        if (isRealTime)
          for (const row of outcomeLines(event.proof))
            for (const line of foldRow(`  ${printableLine(row)}`, terminalSizeOf().columns)) write(line);
        return;
      case 'scenarios':
      case 'scenario':
        write(withTimestamp(event.ms, printableLine(scenarioText(event))));
        return;
      case 'first-op':
        write(withTimestamp(event.ms, 'first operation answered'));
        return;
      case 'second':
        write(withTimestamp(event.ms, formatSecondStats(event.second)));
        return;
      case 'fault': {
        const text = describeFault(event.op);
        if (text !== undefined)
          write(withTimestamp(event.op.time / 1e6, faultColour(event.op)(printableLine(text))));
        return;
      }
      case 'host':
        write(withTimestamp(event.ms, chalk.red(printableLine(`✗ ${describeNodeEnd(event.event)}`))));
        return;
      case 'misfit':
        write(withTimestamp(event.ms, chalk.yellow(printableLine(`! ${event.node}: ${event.what}`))));
        return;
      case 'log':
        write(`${' '.repeat(12)}${chalk.dim(printableLine(event.source))} ${printableLine(event.line)}`);
        return;
      case 'violation': {
        const { checker, key, index, description } = event.violation;
        const keySuffix = key === '' ? '' : ` on key ${JSON.stringify(key)}`;
        const violationLabel =
          checker !== 'linearizable'
            ? `${checker === 'invariants' ? 'broken invariant, ' : ''}${elideMiddle(description)} (op ${index})`
            : `violation${keySuffix}: no valid order allows ${elideMiddle(description)} (op ${index})`;
        const text = `✗ ${violationLabel}${event.stops ? '; ending the run' : ''}`;
        write(withTimestamp(event.ms, chalk.red(printableLine(text))));
        return;
      }
      case 'watch-lost':
        write(
          withTimestamp(
            event.ms,
            chalk.yellow(
              printableLine(
                `! live checking stopped; the history is checked when the run ends: ${event.reason}`,
              ),
            ),
          ),
        );
        return;
      case 'final-reads':
        write(withTimestamp(event.ms, 'everything healed; final reads'));
        return;
      case 'judging':
        write(chalk.dim('checking the history …'));
        return;
      case 'judged':
        write('');
        for (const line of verdictLines(event.verdict, event.folder, { verbose })) write(line);
        return;
    }
  };
}

function hasStarted({ type, f, value }: Op): boolean {
  return type === 'ok' && f.endsWith('.start') && !(isObject(value) && 'skipped' in value);
}

function shortHeader({ plan, nodes }: StartedEvent): readonly string[] {
  const { system } = plan;
  const bugs =
    system.bugs.length > 0
      ? chalk.yellow(` · seeded bug${system.bugs.length > 1 ? 's' : ''}: ${system.bugs.join(', ')}`)
      : '';
  return [
    `${chalk.bold(`faultline ${packageVersion()}`)} · ${chalk.bold(printableLine(plan.name))} · seed ${chalk.bold(String(plan.seed))} · ${experimentOf(plan).describeLength(plan)}`,
    `${printableLine(systemDisplayPath(system.name))}, ${plural(nodes.length, 'node')} on host ${plan.host}${bugs}`,
  ];
}

function runHeader(event: StartedEvent): readonly string[] {
  const { plan, folder } = event;
  return [
    ...shortHeader(event),
    printableLine(experimentOf(plan).describeWork(plan)),
    ...(plan.rounds?.length
      ? [`first ${plural(plan.rounds.length, 'round')} with other faults, and then:`]
      : []),
    ...roundAlone(plan).nemesis.map((entry, lane) => `fault ${lane}: ${describeNemesis(entry)}`),
    chalk.dim(`recording to ${printableLine(formatPath(folder))}`),
    chalk.dim(
      resolveExecutionMode(plan).ordersMessages
        ? 'in lockstep and virtual time: the same plan and seed give the same run'
        : resolveExecutionMode(plan).isVirtual
          ? 'simulated in virtual time: the same plan and seed give an identical history'
          : 'the seed determines operations, faults, targets and times, but not how the OS schedules processes',
    ),
    '',
  ];
}

function formatSecondStats({ ok, fail, info, p50, p99 }: SecondStats): string {
  const latency =
    p50 === undefined
      ? ''
      : chalk.dim(
          `  p50 ${formatMilliseconds(p50).padStart(8)}  p99 ${formatMilliseconds(p99!).padStart(8)}`,
        );
  const cell = (n: number, word: string, colour: (text: string) => string): string => {
    const text = `${formatWithCommas(n).padStart(6)} ${word}`;
    return n === 0 ? chalk.dim(text) : colour(text);
  };
  return `${cell(ok, 'ok', chalk.green)}${cell(fail, 'fail', chalk.yellow)}${cell(info, 'info', chalk.magenta)}${latency}`;
}

function withTimestamp(ms: number, text: string): string {
  return `${formatRunTime(ms).padStart(10)}  ${text}`;
}

function faultColour(op: Op): (text: string) => string {
  if (op.type === 'fail' || op.type === 'info') return chalk.red;
  return op.f.endsWith('.start') ? chalk.yellow : chalk.cyan;
}
