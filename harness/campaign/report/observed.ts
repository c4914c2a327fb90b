/**
 * What a run of a program reveals about the states that it reached. The search uses this beside code coverage,
 * which interpreted programs lack.
 */
import { parseNodeSample } from '../../../checkers/invariants/samples.ts';
import { templateOf } from '../../../checkers/run/crashes/log-template.ts';
import { getOwnProperty } from '../../../history/json.ts';
import { isClientOp, type Op } from '../../../history/op.ts';
import type { FileTraces } from '../../../nemesis/moments/file-trace.ts';
import { isFileMoment, operationText } from '../../../nemesis/moments/moment.ts';
import { readSummary, type SiteReaches } from '../../../tracer/index.ts';
import { readFileOperations, readSendKinds } from '../../store/file-operations.ts';
import { RunFolder } from '../../store/run-folder.ts';
import { readOutputLines, readTimedLines } from '../../run/plan/trial/marks.ts';
import type { ProgramTraces } from '../../run/plan/trial/traces.ts';
import type { TrialRun } from '../../run/plan/trial/trial.ts';
import {
  findDisruptions,
  harshestRestart,
  hasRestartByProcedure,
  type RestartKind,
} from './history/disruptions.ts';
import { RoundCredits } from './round-credits.ts';
import { findTakeovers } from './history/leaders.ts';
import { findSituations, type Situations } from './history/situations.ts';
import { mergeSendKinds, type SendKind } from '../../../nemesis/moments/sends.ts';
import { withoutRandomWords } from '../../secrets/comparison.ts';

export interface RunObservations {
  /** The distinct log messages (without their variable parts) and changes of role that the run showed. */
  readonly features: readonly string[];
  /** How often each kind of file operation other than a write occurred. */
  readonly operations: { readonly [operation: string]: number };
  /** The distinct sequences of up to `MAX_SEQUENCE_LENGTH` file operations on one node, excluding writes. */
  readonly sequences: readonly (readonly string[])[];
  /** The kinds of write, which `operations` and `sequences` omit. */
  readonly writes?: readonly string[];
  /** The indexes of the nemesis entries whose fault started at a file operation. */
  readonly fileTriggeredEntries?: readonly number[];
  readonly restart?: RestartKind;
  /** When the first node or link was taken away, in ms of the history. */
  readonly firstDisruption?: number | undefined;
  /** Empty if no node connected to another. Absent if the run does not tell. */
  readonly sends?: readonly SendKind[] | undefined;
  readonly situations?: Situations;
  /** The number of rounds that began, with the last. Absent without `rounds`. */
  readonly roundCount?: number;
  /** For each mark, feature and sequence, the round that first reached it. */
  readonly reachedIn?: { readonly [name: string]: number };
  /** When the first operation was invoked, in ms of the history. */
  readonly start?: number;
  /** The number of steps, if the run was in lockstep. */
  readonly steps?: number | undefined;
  readonly reaches?: SiteReaches | undefined;
  /** A sentence for each reason why Java code had no holds or coverage. */
  readonly withoutSites?: readonly string[] | undefined;
}

/** Maximum sequence length. Shorter sequences cannot distinguish taking a snapshot from installing a received one. */
const MAX_SEQUENCE_LENGTH = 4;
/** Limits that keep an outcome small. */
const MAX_SEQUENCES = 300;
const MAX_TEMPLATES = 300;
const MAX_LINES = 50_000;
/** The start of a log line identifies the log statement that printed the line; the rest is mostly data. */
const TEMPLATE_LENGTH = 60;

/** `time` is the planned length of the last round, in ms. */
export function observeRun(path: string, run: TrialRun, time: number): RunObservations {
  const folder = new RunFolder(path);
  const credits = new RoundCredits(run.history);
  const { starts } = credits;
  const summary = readSummary(path);
  const traces = {
    output: readOutputLines(folder),
    files: readFileOperations(folder),
    sends: readSendKinds(folder),
  };
  const observed = observeTraces(traces, run, (starts.at(-1) ?? 0) - (starts[0] ?? 0) + time);
  if (starts.length > 0) creditRounds(credits, run, traces.files);
  return {
    ...observed,
    ...(starts.length > 0 && { roundCount: starts.length, reachedIn: creditsOf(observed, run, credits) }),
    steps: summary?.steps,
    reaches: summary?.holds?.reaches,
    withoutSites: summary?.holds?.withoutSites,
  };
}

export function observeTraces(
  { output, files, sends }: ProgramTraces,
  { history, schedule }: TrialRun,
  time: number,
): RunObservations {
  const samples = history.flatMap((op) => parseNodeSample(op) ?? []);
  const disruptions = findDisruptions(history);
  const restart = harshestRestart(disruptions);
  const takeovers = findTakeovers(samples);
  return {
    features: [...extractLogTemplates(output), ...findRoleChanges(history).keys()],
    ...findOperationSequences(files, time),
    fileTriggeredEntries: [
      ...new Set(
        schedule.flatMap(({ on, lane }) => (on && isFileMoment(on) && typeof lane === 'number' ? lane : [])),
      ),
    ],
    restart: restart === 'none' && hasRestartByProcedure(history) ? 'process' : restart,
    firstDisruption: disruptions[0]?.from,
    sends: sends && mergeSendKinds(sends),
    situations: findSituations(history, samples, takeovers),
    start: (history.find(isClientOp)?.time ?? 0) / 1e6,
  };
}

function creditRounds(
  { add, starts }: RoundCredits,
  { history, recording, markTimes = {} }: TrialRun,
  files: FileTraces,
): void {
  for (const [mark, ms] of Object.entries(markTimes)) add(mark, ms);
  for (const [change, ms] of findRoleChanges(history)) add(change, ms);
  for (const { text, time } of recording ? readTimedLines(recording).take(MAX_LINES) : [])
    add(logFeatureOf(text), time);
  // The trace of files begins with the first round.
  findOperationSequences(files, Infinity, (sequence, ms) => add(sequence, starts[0]! + ms));
}

function creditsOf(
  { features, sequences }: RunObservations,
  { marks }: TrialRun,
  { reachedIn }: RoundCredits,
): RoundCredits['reachedIn'] {
  const names = [...Object.keys(marks), ...features, ...sequences.map((steps) => steps.join('\n'))];
  return Object.fromEntries(
    names.flatMap((name) => (Object.hasOwn(reachedIn, name) ? [[name, reachedIn[name]!]] : [])),
  );
}

const logFeatureOf = (line: string): string =>
  `log ${withoutRandomWords(templateOf(line.slice(0, 500))).slice(0, TEMPLATE_LENGTH)}`;

function extractLogTemplates(lines: Iterable<string>): ReadonlySet<string> {
  const templates = new Set<string>();
  let count = 0;
  for (const line of lines) {
    if (templates.size === MAX_TEMPLATES || ++count > MAX_LINES) break;
    // Skip indented lines, which continue a message, for example with a stack trace.
    if (/^\S/.test(line)) templates.add(logFeatureOf(line));
  }
  return templates;
}

/** Returns each kind of change with its first time, in ms. */
function findRoleChanges(history: readonly Op[]): ReadonlyMap<string, number> {
  const roles = new Map<string | undefined, string>();
  const changes = new Map<string, number>();
  for (const { process, f, node, value, time } of history) {
    if (process !== 'host' || f !== 'node.status') continue;
    const before = roles.get(node);
    const role = String(getOwnProperty(value, 'role') ?? getOwnProperty(value, 'state'));
    roles.set(node, role);
    // Include the other nodes' roles, which distinguish, for example, a second leader from an ordinary election.
    if (before !== undefined && before !== role)
      changes.getOrInsert(
        `role ${before} to ${role} among ${[...roles.values()].sort().join(' ')}`,
        time / 1e6,
      );
  }
  return changes;
}

/** Leaves out the operations after `until`, in ms since the nodes were ready, because no fault can start then. */
export function findOperationSequences(
  traces: FileTraces,
  until = Infinity,
  onSequence?: (sequence: string, ms: number) => void,
): Pick<RunObservations, 'operations' | 'sequences' | 'writes'> {
  const operations: Record<string, number> = {};
  const sequences = new Map<string, readonly string[]>();
  const writes = new Set<string>();
  for (const { kinds, sequence, times } of Object.values(traces)) {
    const inTime = sequence.filter((_, at) => times[at]! <= until).map((index) => kinds[index]!);
    for (const kind of new Set(inTime)) if (kind.operation === 'write') writes.add(operationText(kind));
    // Skip writes: a power loss undoes an unsynced write anyway, so cutting the power before a write tests nothing new.
    const texts = inTime.filter(({ operation }) => operation !== 'write').map(operationText);
    const textTimes = times.filter((_, at) => kinds[sequence[at]!]!.operation !== 'write');
    for (const [at, text] of texts.entries()) {
      operations[text] = (operations[text] ?? 0) + 1;
      const latest = texts.slice(Math.max(0, at + 1 - MAX_SEQUENCE_LENGTH), at + 1);
      if (at + 1 >= MAX_SEQUENCE_LENGTH || operations[text] === 1) sequences.set(latest.join('\n'), latest);
      onSequence?.(latest.join('\n'), textTimes[at]!);
    }
  }
  const rarestFirst = [...sequences.values()].sort(
    (a, b) => rarestOperationCount(a, operations) - rarestOperationCount(b, operations),
  );
  return { operations, sequences: rarestFirst.slice(0, MAX_SEQUENCES), writes: [...writes] };
}

/** Returns the count of the sequence's rarest operation. */
export function rarestOperationCount(
  sequence: readonly string[],
  counts: RunObservations['operations'],
): number {
  return Math.min(...sequence.map((operation) => counts[operation] ?? 0));
}
