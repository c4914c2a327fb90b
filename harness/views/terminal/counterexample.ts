/**
 * Formats a linearizability counterexample as a table of operations, marking the one that cannot be linearized.
 */
import chalk from 'chalk';
import type { FinalConfiguration, InFlightOperation } from 'porcupine-ts';
import type {
  CounterexampleDetails,
  KeyDetails,
  OperationDetails,
} from '../../../checkers/linearizable/linearizable.ts';
import { inOwnTerms, type Origins } from '../../../history/origins.ts';
import { printableLine } from '../../../platform/text/printable.ts';
import { formatWithCommas, elideMiddle } from '../../../platform/text/text.ts';
import { tableLines } from '../../../platform/text/table.ts';
import { proofRowsOf, type Citations, type ProofRow } from '../proof-rows.ts';
import { describeScope } from '../proof-scope.ts';
import { UNLIMITED_SIZE, wrapText } from './terminal-size.ts';

/** Limits on what is printed. The verdict's JSON has the full counterexample. */
const MAX_OPERATIONS = 12;
/** Of a longer counterexample, only this many operations around the failing one are shown. */
const MAX_OPERATIONS_AT_PLACE = 7;
const MAX_CONFIGURATIONS = 5;
const ROWS_FOR_STATES = 30;
const COLUMNS_FOR_REMARKS = 100;
/** Of a series of identical operations, such as counter increments, this many are shown, plus the last. */
const MAX_IDENTICAL_OPERATIONS = 2;
/** A table with this few rows is shown whole, even if some of them are identical. */
const MAX_UNABRIDGED_ROWS = 12;

/** The noun for the object that each model describes. */
const OBJECT_NOUNS: { readonly [model: string]: string } = {
  register: 'register',
  'cas-register': 'register',
  'versioned-register': 'register',
  'multi-register': 'registers',
  'string-append': 'text',
  etcd: 'store',
  log: 'log',
  'fifo-queue': 'queue',
  'unordered-queue': 'queue',
  'priority-queue': 'queue',
  stack: 'stack',
  set: 'set',
  counter: 'counter',
  'atomic-counter': 'counter',
  mutex: 'lock',
  'owned-mutex': 'lock',
  'reentrant-mutex': 'lock',
  'fenced-mutex': 'lock',
  semaphore: 'semaphore',
};

/** Models that are partitioned by something other than the key, and the noun for a partition. */
const PARTITION_NOUNS: { readonly [model: string]: string } = { set: 'element', 'unique-ids': 'id' };

export function counterexampleLines(
  details: KeyDetails,
  model = '',
  explanation?: Citations,
  size = UNLIMITED_SIZE,
  origins?: Origins,
): readonly string[] {
  const { counterexample } = details;
  if (counterexample == null) return ['a limit was reached before a counterexample was built'];
  return [
    ...describeScope(counterexample).flatMap((text) =>
      wrapText(printableLine(inOwnTerms(text, origins)), size.columns),
    ),
    ...proofLines(details, counterexample, proofRowsOf(counterexample, explanation), model, size, origins),
  ];
}

function proofLines(
  { key, operations: compared, invoked: operations = compared }: KeyDetails,
  counterexample: CounterexampleDetails,
  sorted: readonly ProofRow[],
  model: string,
  { columns, rows }: typeof UNLIMITED_SIZE,
  origins: Origins | undefined,
): readonly string[] {
  const keptOperations = counterexample.operations;
  const needed = keptOperations.filter((op) => op.needed).length;
  const end = sorted.find(({ invoke }) => invoke === counterexample.blocked)?.complete ?? -1;
  // A proof may treat a completed operation as optional. It then has states that the object never had.
  const isOptional = ({ outcome, complete }: ProofRow): boolean =>
    outcome === 'unknown' && complete !== null && complete < end;
  const isStillRunning = ({ outcome, complete, needed, result }: ProofRow): boolean =>
    outcome === 'unknown' && complete !== null && complete > end && (needed || (result ?? true) !== true);
  const omitsContext =
    collapseIdenticalOperations(sorted, counterexample.blocked).length > MAX_OPERATIONS &&
    needed <= MAX_OPERATIONS &&
    sorted.some(isOptional);
  const distinct = collapseIdenticalOperations(
    omitsContext ? sorted.filter((op) => op.needed || op.isCited) : sorted,
    counterexample.blocked,
  );
  const object = Object.hasOwn(OBJECT_NOUNS, model) ? OBJECT_NOUNS[model]! : 'object';
  if (distinct.length > MAX_OPERATIONS) {
    const heading = `The proof takes ${formatWithCommas(keptOperations.length)} of the ${formatWithCommas(operations)} operations${keyPhrase(key, keptOperations, model)}. Every order of them fails by this point:`;
    return [
      ...wrapText(heading, columns),
      ...placeLines(
        sorted.filter((op) => op.isCited || !isOptional(op)),
        counterexample,
        origins,
      ),
      ...stateLines(
        counterexample,
        `In those orders, when op ${counterexample.blocked} completed, the ${object}`,
        origins,
      ),
    ];
  }
  const contextRemark = columns < COLUMNS_FOR_REMARKS ? 'context' : 'context only';
  const digits = digitsToTellApart(distinct);
  const collapsedCount = sorted.length - distinct.length;
  const sufficiencyText = needed === 1 ? 'is enough to show it' : 'are enough to show it';
  const size = !counterexample.minimal
    ? ', possibly not minimal'
    : needed === 1
      ? ''
      : ', none of which can be left out';
  return [
    ...wrapText(
      needed === sorted.length
        ? `${formatWithCommas(needed)} of the ${formatWithCommas(operations)} operations${keyPhrase(key, keptOperations, model)} ${sufficiencyText}${size}:`
        : `${formatWithCommas(sorted.length)} of the ${formatWithCommas(operations)} operations${keyPhrase(key, keptOperations, model)} are enough to show it; the proof needs ${formatWithCommas(needed)}, and the rest give context:`,
      columns,
    ),
    ...operationTable(distinct, counterexample.blocked, origins, (op) => [
      formatInterval(op, digits),
      printableLine(op.node ?? ''),
      chalk.dim(isStillRunning(op) ? 'still running' : op.needed ? '' : contextRemark),
    ]),
    ...(collapsedCount > 0
      ? [
          chalk.dim(
            `  … and ${formatWithCommas(collapsedCount)} more ${omitsContext ? 'for context' : 'like these'}, in the verdict's JSON`,
          ),
        ]
      : []),
    // Omit the list of states on a small screen, where it would push the verdict out of view.
    // Also omit it if the explanation has added rows, because the states do not take those into account.
    ...((needed > 1 || (counterexample.earlier && sorted.length > 1)) &&
    !omitsContext &&
    sorted.length === keptOperations.length &&
    rows >= ROWS_FOR_STATES
      ? stateLines(
          counterexample,
          `After only these operations, when op ${counterexample.blocked} completed, the ${object}`,
          origins,
        )
      : []),
  ];
}

const STEP_REMARKS: { readonly [step in InFlightOperation['step']]: string } = {
  illegal: 'cannot come next',
  keeps: 'changes nothing',
  changes: 'placing it first does not help',
};

/** Lists the failing operation, the latest ones in flight with the reason why they do not help, the last completed, and those that are cited. */
function placeLines(
  sorted: readonly ProofRow[],
  { blocked, inFlight = [] }: CounterexampleDetails,
  origins: Origins | undefined,
): readonly string[] {
  const steps = new Map(inFlight.map(({ id, step }) => [id, step]));
  const others = sorted.filter(({ invoke }) => invoke !== blocked);
  const completed = others
    .filter(({ outcome }) => outcome === 'known')
    .sort((a, b) => a.complete! - b.complete!);
  const open = others
    .filter(({ outcome }) => outcome === 'unknown')
    .sort((a, b) => Number(steps.has(a.invoke)) - Number(steps.has(b.invoke)));
  const remarkOn = ({ invoke, outcome, complete, needed }: ProofRow): string => {
    const step = steps.get(invoke);
    if (invoke === blocked)
      return step === 'illegal' ? 'its result fits no state below' : 'its result fits no order';
    if (outcome === 'known') return needed ? 'already completed' : 'context only';
    const status = complete === null ? 'outcome unknown' : 'in flight';
    return step === undefined ? status : `${status}; ${STEP_REMARKS[step]}`;
  };
  const distinctOpen = new Map(open.map((op) => [`${op.description} ${remarkOn(op)}`, op]));
  const shown = new Set([
    ...[...completed, ...distinctOpen.values()].slice(1 - MAX_OPERATIONS_AT_PLACE),
    ...others.filter(({ isCited }) => isCited),
  ]);
  const hiddenCount = open.filter((op) => !shown.has(op)).length;
  return [
    ...operationTable(
      sorted.filter((op) => shown.has(op) || op.invoke === blocked),
      blocked,
      origins,
      (op) => [...(sorted[0]!.node === null ? [] : [printableLine(op.node ?? '')]), remarkOn(op)],
    ),
    ...(hiddenCount > 0
      ? [chalk.dim(`  … and ${formatWithCommas(hiddenCount)} more in flight, in the verdict's JSON`)]
      : []),
  ];
}

/** Shortens long series of identical operations to the first few and the last, preserving order. */
function collapseIdenticalOperations(operations: readonly ProofRow[], blocked: number): readonly ProofRow[] {
  if (operations.length <= MAX_UNABRIDGED_ROWS) return operations;
  const groups = new Map<string, ProofRow[]>();
  for (const operation of operations) {
    const groupKey = `${operation.description} ${operation.needed}`;
    groups.getOrInsert(groupKey, []).push(operation);
  }
  const shownOperations = new Set(
    [...groups.values()].flatMap((group) =>
      group.length > MAX_IDENTICAL_OPERATIONS + 2
        ? [...group.slice(0, MAX_IDENTICAL_OPERATIONS), group.at(-1)!]
        : group,
    ),
  );
  return operations.filter(
    (operation) => shownOperations.has(operation) || operation.isCited || operation.invoke === blocked,
  );
}

/** Returns a phrase such as ` of key "x"`. For sets and unique IDs, names the element or ID instead. */
function keyPhrase(key: string, keptOperations: readonly OperationDetails[], model: string): string {
  if (key === '') return '';
  const operationKey = keptOperations[0]?.key ?? '';
  const [noun, name] =
    operationKey !== key && keptOperations[0]?.key !== undefined && Object.hasOwn(PARTITION_NOUNS, model)
      ? [PARTITION_NOUNS[model]!, operationKey === '' ? key : key.slice(operationKey.length + 1)]
      : ['key', JSON.stringify(key)];
  return ` of ${noun} ${chalk.bold(printableLine(name))}`;
}

/** Lists the states that the object could have had after only these operations. */
function stateLines(
  { configurations, more, earlier }: CounterexampleDetails,
  subject: string,
  origins: Origins | undefined,
): readonly string[] {
  // Remove duplicates, because different linearizations can give the same state.
  const lines = configurations
    .filter(({ state }, at) => configurations.findIndex((one) => one.state === state) === at)
    .map((one) => configurationLine(one, earlier ? 'at the start' : 'initial state', origins));
  if (lines.length === 0) return [];
  return [
    '',
    `${inOwnTerms(subject, origins)} could only have been:`,
    ...lines.slice(0, MAX_CONFIGURATIONS),
    ...(more || lines.length > MAX_CONFIGURATIONS ? [chalk.dim("  … and more, in the verdict's JSON")] : []),
  ];
}

function configurationLine(
  { state, linearized }: FinalConfiguration,
  start: string,
  origins?: Origins,
): string {
  const last = linearized.at(-1);
  const after = last === undefined ? ` (${start})` : ` (after op ${last})`;
  return `  ${printableLine(elideMiddle(state))}${chalk.dim(inOwnTerms(after, origins))}`;
}

function operationTable(
  operations: readonly ProofRow[],
  blocked: number,
  origins: Origins | undefined,
  lastCells: (operation: ProofRow) => readonly string[],
): readonly string[] {
  const rows = operations.map((op) => [
    op.invoke === blocked ? chalk.red('✗') : ' ',
    inOwnTerms(`op ${op.invoke}`, origins),
    printableLine(inOwnTerms(`process ${op.process}`, origins)),
    printableLine(elideMiddle(op.description)),
    ...lastCells(op),
  ]);
  return tableLines(rows);
}

/** Formats an operation's start and end times, or returns '' if the history has no timestamps. */
function formatInterval({ invoked, complete, completed }: ProofRow, digits: number): string {
  const formatSeconds = (ns: number): string => `${(ns / 1e9).toFixed(digits)} s`;
  if (invoked === 0 && completed === 0) return '';
  return `${formatSeconds(invoked)} – ${completed === null || complete === null ? 'open' : formatSeconds(completed)}`;
}

/** Returns the decimals of a second at which most times differ. A history may count in ticks, which are read as nanoseconds. */
function digitsToTellApart(operations: readonly ProofRow[]): number {
  const times = [...new Set(operations.flatMap(({ invoked, completed }) => [invoked, completed ?? invoked]))];
  const countAt = (digits: number): number => new Set(times.map((ns) => (ns / 1e9).toFixed(digits))).size;
  return 2 * countAt(4) > times.length
    ? 4
    : ([5, 6, 7, 8].find((digits) => countAt(digits) === times.length) ?? 9);
}
