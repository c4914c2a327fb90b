/** Decides where `faultline debug` stops first: the node, the program and the moment. */
import { join } from 'node:path';
import { isClientOp, type Op } from '../../../history/op.ts';
import { readHistory } from '../../../history/reader.ts';
import { END_MOMENT, START_MOMENT } from './session.ts';
import {
  STEPS_FILE,
  readDumps,
  storedStep,
  type Dump,
  type Moment,
  type Target,
} from '../../../tracer/index.ts';
import { SetupError } from '../../../platform/node/setup-error.ts';
import { evidenceOf } from '../../judge/explain/evidence.ts';
import { checksToShow, explanationToShow } from '../../judge/findings/shown.ts';
import { readVerdict } from '../../store/read-verdict.ts';
import { RunFolder } from '../../store/run-folder.ts';
import { formatWithCommas, formatRunTime as timeText } from '../../../platform/text/text.ts';
import { nodeNames } from '../../plan/index.ts';
import type { AnyRecording } from '../recording/open.ts';
import { signatureOf } from '../../judge/findings/finding.ts';
import { readWhy } from '../../store/why.ts';
import { findBrokenInterval } from '../recording/broken-interval.ts';
import type { PlanRecording } from '../recording/plan-recording.ts';
import { invariantHints } from './invariant-hints.ts';

export interface StopPointOptions {
  readonly node?: string;
  /** In ms. */
  readonly at?: number | 'start' | 'end';
  readonly step?: number;
  readonly op?: number;
  readonly program?: string;
}

export interface StopPoint {
  readonly target: Target;
  readonly moment: Moment;
  /** Such as `the start of op 12, get k1`. */
  readonly description: string;
  /** Whether the run goes on from the moment to the signal of a crash. */
  readonly runsToCrashSignal?: boolean;
  /** What to try in gdb from there. */
  readonly hints?: readonly string[];
}

interface StopLocation extends Omit<StopPoint, 'target'> {
  readonly node?: string | undefined;
}

/** Throws `SetupError` if the options name something that the run does not have. */
export function resolveStopPoint(recording: AnyRecording, options: StopPointOptions): StopPoint {
  const { folder } = recording;
  const dump = readDumps(folder).findLast(({ node }) => (options.node ?? node) === node);
  if (recording.kind === 'seed') {
    const step = recording.seed.crash?.explanation?.step;
    const atFault =
      step === undefined
        ? undefined
        : { moment: { step }, description: 'the call at which the fault occurs' };
    return {
      ...(requestedLocation(recording, options) ??
        atFault ?? { moment: START_MOMENT, description: 'the start' }),
      target: { program: options.program ?? dump?.executable },
    };
  }
  const nodes = nodeNames(recording.plan);
  const location = requestedLocation(recording, options);
  const invariant = brokenInvariant(recording, options);
  const failure = (): StopLocation | undefined =>
    dump === undefined ? (invariant ?? failingOperation(folder)) : getDumpStopLocation(dump);
  const place = location ??
    failure() ?? { moment: { time: 0 }, description: 'the start, since no operation has failed' };
  const knownNode = (name: string | undefined): string | undefined =>
    nodes.find((candidate) => candidate === name);
  const node =
    options.node ??
    knownNode(place.node) ??
    (nodes.length === 1 ? nodes[0] : knownNode(options.op === undefined ? failure()?.node : undefined));
  if (node === undefined) throw new SetupError(`choose a node with --node: ${nodes.join(', ')}`);
  checkNode(node, nodes);
  return {
    ...place,
    ...(typeof options.at === 'number' && invariant?.node === node && { hints: invariant.hints }),
    target: { node, program: options.program ?? (dump?.node === node ? dump.executable : undefined) },
  };
}

/** Returns the time at which `--run` runs its command, in ms. Throws `SetupError` like `resolveStopPoint`. */
export function resolveTime(recording: PlanRecording, options: StopPointOptions): number {
  if (options.node !== undefined) checkNode(options.node, nodeNames(recording.plan));
  const { moment = END_MOMENT } =
    requestedLocation(recording, options) ??
    brokenInvariant(recording, {}) ??
    failingOperation(recording.folder) ??
    {};
  return 'time' in moment ? moment.time : moment === START_MOMENT ? 0 : Infinity;
}

function checkNode(node: string, nodes: readonly string[]): void {
  if (!nodes.includes(node))
    throw new SetupError(`the run has no node ${node}; its nodes are ${nodes.join(', ')}`);
}

function requestedLocation(
  recording: AnyRecording,
  { at, step, op }: StopPointOptions,
): StopLocation | undefined {
  const folder = recording.folder;
  const summary = recording.summary!;
  if (op !== undefined) {
    const place = findOperationLocation(folder, ({ index }) => index === op);
    if (place === undefined) throw new SetupError(`the run has no op ${op}`);
    return place;
  }
  if (step !== undefined) {
    if (step > summary.steps + 1)
      throw new SetupError(`the run has only ${formatWithCommas(summary.steps)} steps`);
    const node = storedStep({ file: join(folder, STEPS_FILE), groups: summary.groups }, step)?.group;
    return { moment: { step }, description: `step ${formatWithCommas(step)}`, node };
  }
  if (typeof at !== 'number')
    return at && { moment: at === 'start' ? START_MOMENT : END_MOMENT, description: `the ${at}` };
  if (at > summary.virtualMs)
    throw new SetupError(`the run ends at ${timeText(summary.virtualMs)}; --at end stops there`);
  return { moment: { time: at }, description: timeText(at) };
}

function getDumpStopLocation({ cause, node, step, signal }: Dump): StopLocation {
  return {
    node,
    moment: cause === 'spin' || cause === 'stall' ? END_MOMENT : { step },
    description: `the ${cause}`,
    runsToCrashSignal: signal !== undefined,
  };
}

/** Returns the start of the interval in which the invariant of the first finding broke, or of the one that `--at` names. */
function brokenInvariant(
  recording: PlanRecording,
  { node, at }: StopPointOptions,
): (StopLocation & { readonly hints: readonly string[] }) | undefined {
  const broken = recording.findings
    .slice(0, typeof at === 'number' ? undefined : 1)
    .flatMap((finding) => findBrokenInterval(recording, finding) ?? [])
    .find(
      (one) => (node ?? one.node) === one.node && (typeof at !== 'number' || Math.abs(at - one.from) < 1),
    );
  if (broken === undefined) return undefined;
  const examined = recording.findings
    .map((finding) => readWhy(recording.folder, signatureOf(finding))?.broken)
    .find((one) => one?.node === broken.node && one.from === broken.from);
  return {
    node: broken.node,
    moment: { time: broken.from },
    description: `${timeText(broken.from)}, before ${broken.node} breaks the invariant`,
    hints: invariantHints(broken, examined === undefined ? [] : examined.code),
  };
}

function failingOperation(folder: string): StopLocation | undefined {
  const read = readVerdict(new RunFolder(folder).verdict);
  if (!('verdict' in read) || read.verdict.verdict === 'valid') return undefined;
  const { verdict } = read;
  const { indexes, values } = evidenceOf(
    checksToShow(verdict) as typeof verdict.checks,
    explanationToShow(verdict),
  );
  const index = indexes[0] ?? verdict.seen?.index;
  return findOperationLocation(folder, (op) =>
    index === undefined ? isClientOp(op) && values.includes(JSON.stringify(op.value)) : op.index === index,
  );
}

/** Returns the start of the first operation that has a wanted invocation or completion. */
function findOperationLocation(folder: string, isWanted: (op: Op) => boolean): StopLocation | undefined {
  const open = new Map<Op['process'], Op>();
  let first: Op | undefined;
  for (const op of readHistory(new RunFolder(folder).history)) {
    if (first === undefined && isWanted(op)) first = op.type === 'invoke' ? op : (open.get(op.process) ?? op);
    if (op.type === 'invoke') open.set(op.process, op);
    else if (op.process === first?.process) return operationLocation(first, op);
    else open.delete(op.process);
  }
  return first && operationLocation(first, first);
}

function operationLocation({ index, time, f, key, node }: Op, completion: Op): StopLocation {
  const description = `the start of op ${index} (${key === undefined ? f : `${f} ${key}`}) at ${timeText(time / 1e6)}`;
  return { moment: { time: time / 1e6 }, description, node: completion.node ?? node };
}
