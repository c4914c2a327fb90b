/** Formats the result of shrinking: the sizes before and after, and the remaining operations and faults. */
import chalk from 'chalk';
import { formatPathArgument } from '../../../platform/text/paths.ts';
import { existsSync } from 'node:fs';
import { isClientOp, type Op } from '../../../history/op.ts';
import { readHistory } from '../../../history/reader.ts';
import { clientsOfProcesses } from '../../diagnose/shrink/process-clients.ts';
import { RunFolder } from '../../store/run-folder.ts';
import { momentText } from '../../../nemesis/moments/moment.ts';
import { holdLines } from '../../../tracer/index.ts';
import { formatDuration, type Plan } from '../../plan/index.ts';
import type { PlanSize } from '../../diagnose/shrink/failing.ts';
import type { ShrinkReport } from '../../diagnose/shrink/report.ts';
import { printableLine } from '../../../platform/text/printable.ts';
import { formatWithCommas, formatMilliseconds, plural } from '../../../platform/text/text.ts';
import { figureTableLines, tableLines } from '../../../platform/text/table.ts';
import { verdictLines } from './verdict.ts';
import type { RunVerdict } from '../../store/verdict.ts';
import type { VerboseOptions } from './verbose.ts';
import { nonCourseFaultLines } from './beyond-course.ts';
import { experimentOf } from '../../plan/experiment-kind.ts';

const COLUMNS = [
  'nodes',
  'clients',
  'keys',
  'faults',
  'ops',
  'time',
] as const satisfies readonly (keyof PlanSize)[];
const LIST_COLUMNS = ['nodes', 'faults', 'ops'] as const;

/** The maximum number of operations and faults to list. A longer list would push the verdict off the screen. */
const MAX_LISTED_EVENTS = 30;

export interface ShrunkRun {
  readonly report: ShrinkReport;
  readonly verdict: RunVerdict;
  readonly folder: string;
}

/**
 * Returns the minimal case and its verdict. `verbose` adds a table of the reduction steps.
 * `expect` is that of the explored plan, because a shrunk plan always expects its violation.
 */
export function shrinkLines(
  { report, verdict, folder }: ShrunkRun,
  plan: Plan,
  { verbose, expect = 'invalid' }: VerboseOptions & { readonly expect?: Plan['expect'] },
): readonly string[] {
  const { violation, signature, changedFrom, to, minimal, tried, elapsed } = report;
  const history = plan.workload.operations === undefined || to.ops > MAX_LISTED_EVENTS ? [] : readOps(folder);
  const effort = `still ${printableLine(violation)}, after ${plural(tried, 'run')} in ${formatMilliseconds(elapsed)}`;
  return [
    shrunkSizeLine(report),
    ...(changedFrom === undefined || report.sameFailure
      ? []
      : [
          chalk.yellow(
            printableLine(
              `the finding changed from "${changedFrom}" to "${signature}", which may be another bug`,
            ),
          ),
        ]),
    ...(minimal || report.short
      ? []
      : [chalk.yellow('stopped early, so this case may not be minimal; try shrink with a larger --budget')]),
    ...(verbose ? [effort, '', ...stepTable(report), ''] : []),
    ...planLines(plan, minimal, history),
    ...holdLines(report.held ?? [], minimal).map((line) => printableLine(line)),
    ...nonCourseFaultLines(plan, minimal).map((line) => chalk.yellow(line)),
    ...(report.needsCopy ? [needsCopyLine('this plan')] : []),
    ...confirmationLines(report),
    '',
    ...verdictLines({ ...verdict, expect, met: verdict.met && expect === 'invalid' }, folder, {
      verbose,
      signature,
      listedOps: plan.workload.operations?.length,
    }),
  ];
}

export function shrunkSizeLine({ from, to, noun }: ShrinkReport): string {
  const size = ({ nodes, ops, faults }: PlanSize): string =>
    `${plural(nodes, 'node')}, ${plural(ops, noun ?? 'operation')}, ${plural(faults, 'fault')}`;
  return `${chalk.bold(`shrunk to ${size(to)}`)} ${chalk.dim(`(from ${size(from)})`)}`;
}

export const needsCopyLine = (subject: string): string =>
  chalk.yellow(
    `${subject} needs the copy of the prepared cluster: from nothing, it did not fail. The nodes restart once more with a copy, and lose what \`prepare\` did only in memory; \`fromCopy: false\` turns copies off`,
  );

function confirmationLines({ confirmation }: ShrinkReport): readonly string[] {
  if (confirmation === undefined) return [];
  const { host, runs, shown, unknown } = confirmation;
  const rest = unknown === undefined ? '' : `; ${unknown} had no verdict`;
  return [
    `in real time on ${host}, ${shown} of ${plural(runs, 'run')} of this plan showed the violation${rest}`,
  ];
}

function stepTable({ from, to, steps, noun }: ShrinkReport): readonly string[] {
  const columns = noun === undefined ? COLUMNS : LIST_COLUMNS;
  const changedCells = (size: PlanSize, before?: PlanSize): readonly string[] =>
    columns.map((column) => changedCell(column, size, before));
  return figureTableLines([
    ['', 'tried', ...columns.map((column) => (column === 'ops' && noun ? `${noun}s` : column))],
    ['original', '', ...changedCells(from)],
    ...steps.map((step) => [step.pass, formatWithCommas(step.tried), ...changedCells(step.to, step.from)]),
    ['result', '', ...changedCells(to)],
  ]);
}

const formatRounded = (ms: number): string => formatDuration(Math.round(ms * 10) / 10);

/** Lists the operations and faults in chronological order. */
function planLines(plan: Plan, isMinimal: boolean, history: readonly Op[]): readonly string[] {
  const { workload, schedule = [] } = plan;
  const listing = experimentOf(plan).listingOf?.(plan);
  if (listing !== undefined) return listing.map((text) => `  ${printableLine(text)}`);
  const keepsLoad = plan.require.outage !== undefined && plan.schedule !== undefined;
  const { operations = [] } = workload;
  if (workload.operations === undefined && !keepsLoad) {
    if (!isMinimal) return ['operations and faults are still generated from the seed'];
    return [
      'operations and faults are still generated from the seed: there are too many to list, or the listed form does not fail',
    ];
  }
  if (operations.length + schedule.length > MAX_LISTED_EVENTS) {
    const ops = plural(operations.length, 'operation');
    const faults = plural(schedule.length, 'fault');
    return [`the ${ops} and ${faults} are listed in plan.yaml in the run folder`];
  }
  const nextProcess = processesOfClients(history, workload.clients);
  const happenings = [
    ...operations
      .toSorted((a, b) => a.at - b.at)
      .map(({ at, client, f, key, value }) => ({
        at,
        text: `process ${nextProcess(client)}  ${[f, key, ...(value === undefined ? [] : [JSON.stringify(value)])].filter((word) => word !== undefined).join(' ')}`,
      })),
    ...schedule.flatMap(({ at, until, on, effect }) => [
      {
        at,
        text: `▼ ${effect.fault} ${effect.about}${on === undefined ? '' : ` for ${formatRounded(until - at)}, waiting for its moment: ${momentText(on)}`}`,
      },
      // A fault that waits for a moment has no fixed end, nor has a procedure.
      ...(on === undefined && effect.fault !== 'procedure'
        ? [{ at: until, text: `▲ ${effect.fault} ${effect.about} over` }]
        : []),
    ]),
  ].sort((a, b) => a.at - b.at);
  return tableLines(
    happenings.map(({ at, text }) => [formatRounded(at), printableLine(text)]),
    { isRight: (column) => column === 0 },
  );
}

function readOps(folder: string): readonly Op[] {
  const { history } = new RunFolder(folder);
  return existsSync(history) ? [...readHistory(history)].filter(isClientOp) : [];
}

/**
 * A plan lists operations by client, but an explanation names them by process, and a client gets a new process after an
 * unknown outcome. Returns a function whose nth call for a client gives the process of that client's nth operation.
 */
function processesOfClients(history: readonly Op[], clients: number): (client: number) => Op['process'] {
  const clientOf = clientsOfProcesses(history, clients);
  const processes = Array.from({ length: clients }, (): Op['process'][] => []);
  for (const { process, type } of history) if (type === 'invoke') processes[clientOf(process)]?.push(process);
  return (client) => processes[client]?.shift() ?? client;
}

/** A value that is unchanged from `before` is left blank. */
function changedCell(column: keyof PlanSize, size: PlanSize, before: PlanSize | undefined): string {
  if (before?.[column] === size[column]) return '';
  return column === 'time' ? formatMilliseconds(size.time) : formatWithCommas(size[column]);
}

export function interruptedLine(folder: string): string {
  return `interrupted; to run the smallest plan so far: faultline run ${formatPathArgument(`${folder}/plan.yaml`)}`;
}
