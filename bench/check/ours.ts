/**
 * Measures the time and memory that porcupine-ts needs for one history. `contest.ts` runs this file as a separate
 * process, which prints the lines defined in `round.ts`.
 *
 * Usage: `node --expose-gc ours.js HISTORY OPTIONS`, with `Options` as JSON.
 */
import * as porcupine from 'porcupine-ts';
import {
  checkOperations,
  checkRecording,
  register,
  type CheckedHistory,
  type CheckOptions,
  type Model,
} from 'porcupine-ts';
import { z } from 'zod';
import { OperationPairing } from '../../checkers/linearizable/operations.ts';
import { readHistory } from '../../history/reader.ts';
import { toOnlineEvents, findOnlineChecker, pushAll } from './online.ts';
import { resetPeakMemory, readResidentMemory } from './proc.ts';
import type { ContestantEvent, Round } from './round.ts';

const Options = z.object({
  /** Possible export names of the model. The first that exists is used. */
  models: z.array(z.string()),
  /** Use the online checker, one event at a time. */
  online: z.boolean().optional(),
  /** Check an array of operations instead of a prebuilt recording, which the harness uses. */
  plain: z.boolean().optional(),
  algorithm: z.enum(['general', 'jit', 'zones', 'distinct']).optional(),
  /** Number of measured rounds after the warm-up. */
  rounds: z.number(),
  /** Also look for the counterexample. */
  explain: z.boolean(),
  seconds: z.number(),
});

/** The warm-up ends at whichever limit is reached first. */
const WARM_UP_LIMITS = { rounds: 40, ms: 2000 };
/** Checks that take longer than this are not repeated, since they warm up during the first run. */
const MAX_REPEATED_CHECK_MS = 5000;

const [file, json] = process.argv.slice(2);
const options = Options.parse(JSON.parse(json!));
const printEvent = (line: ContestantEvent): void => void process.stdout.write(`${JSON.stringify(line)}\n`);

function main(): void {
  const model = options.models.map(createModelByName).find((found) => found !== undefined);
  if (!model) return printEvent({ event: 'unavailable', needs: `a model ${options.models.join(' or ')}` });
  if (options.algorithm !== undefined && !supportsAlgorithmOption()) {
    return printEvent({
      event: 'unavailable',
      needs: `checkOperations with algorithm: '${options.algorithm}'`,
    });
  }
  const start = performance.now();
  const loaded = options.online ? loadOnlineCheck(model, file!) : loadOfflineCheck(model, file!);
  if (loaded === undefined) return printEvent({ event: 'unavailable', needs: 'online in porcupine-ts' });
  const { timedFunction, operations } = loaded;
  printEvent({ event: 'loaded', operations, ms: performance.now() - start });
  const cold = measureRound('cold', timedFunction);
  if (cold.verdict === 'unknown') return;
  if (options.rounds > 0 && Math.min(cold.ms, cold.cpuMs) < MAX_REPEATED_CHECK_MS) {
    const begin = performance.now();
    for (let i = 0; i < WARM_UP_LIMITS.rounds && performance.now() - begin < WARM_UP_LIMITS.ms; i++) {
      measureRound('warm-up', timedFunction);
    }
    for (let i = 0; i < options.rounds; i++) measureRound('warm', timedFunction);
  }
  if (options.explain) measureRound('explained', timedFunction);
}

/** The function to time. */
type TimedFunction = (phase: Round['phase']) => Outcome;

type Outcome = Pick<Round, 'verdict' | 'algorithms' | 'counterexample' | 'reason'> & {
  /** The object retained after the verdict, for measuring its memory. */
  readonly retainedObject?: unknown;
};

interface LoadedCase {
  readonly timedFunction: TimedFunction;
  readonly operations: number;
}

/** Pairs and records operations as the harness does. With `plain`, uses an array sorted by call time. */
function loadOfflineCheck(model: Model, file: string): LoadedCase {
  const pairing = new OperationPairing(model);
  for (const op of readHistory(file)) pairing.push(op);
  const recorded = pairing.finish();
  const { recording, length } = recorded;
  if (!options.plain) {
    const check = (phase: Round['phase']): CheckedHistory =>
      checkRecording(recording, checkOptionsFor(phase));
    return { timedFunction: (phase) => outcomeOf(check(phase)), operations: length };
  }
  const operations = Array.from({ length }, (_, i) => recorded.at(i));
  operations.sort((a, b) => a.call - b.call);
  return {
    timedFunction: (phase) => outcomeOf(checkOperations(model, operations, checkOptionsFor(phase))),
    operations: length,
  };
}

function loadOnlineCheck(model: Model, file: string): LoadedCase | undefined {
  const make = findOnlineChecker(porcupine);
  if (!make) return undefined;
  const events = toOnlineEvents([...readHistory(file)]);
  return {
    timedFunction: () => {
      const { checker, verdict } = pushAll(make, model, events);
      return { verdict, retainedObject: checker };
    },
    operations: events.filter(({ kind }) => kind === 'call').length,
  };
}

function measureRound(phase: Round['phase'], subject: TimedFunction): Round {
  // Collect garbage only before the cold round: a full collection discards compiled code, so no round would be warm.
  if (phase === 'cold') collectGarbage();
  resetPeakMemory();
  const { rss, heapTotal, heapUsed } = process.memoryUsage();
  // Exclude free heap pages left from reading the file, since a check that fills them still needs that memory.
  const baseBytes = rss - (heapTotal - heapUsed);
  const before = process.cpuUsage();
  const start = performance.now();
  const { retainedObject, ...outcome } = subject(phase);
  const ms = performance.now() - start;
  const { user, system } = process.cpuUsage(before);
  const peakBytes = readResidentMemory('self', 'VmHWM') ?? process.resourceUsage().maxRSS * 1024;
  let heldBytes: number | undefined;
  if (retainedObject !== undefined && phase === 'cold') {
    collectGarbage();
    heldBytes = process.memoryUsage().heapUsed - heapUsed;
  }
  const cpuMs = (user + system) / 1000;
  const round: Round = { event: 'checked', phase, ...outcome, ms, cpuMs, baseBytes, peakBytes, heldBytes };
  printEvent(round);
  return round;
}

function outcomeOf(checkedHistory: CheckedHistory): Outcome {
  const decisive = checkedHistory.partitions.find(({ verdict }) => verdict === checkedHistory.verdict);
  return {
    verdict: checkedHistory.verdict,
    algorithms: listUsedAlgorithms(checkedHistory),
    counterexample: decisive?.counterexample?.operations.length,
    reason: decisive?.reason?.message.split('\n')[0],
  };
}

function checkOptionsFor(phase: Round['phase']): CheckOptions {
  const { algorithm, seconds } = options;
  const counterexample = phase === 'explained';
  // Like Porcupine, compute only the verdict, unless this round measures the counterexample.
  return {
    timeout: seconds * 1000,
    counterexample,
    longest: false,
    ...(algorithm !== undefined && { algorithm }),
  };
}

function createModelByName(name: string): Model | undefined {
  const exported: Readonly<Record<string, unknown>> = porcupine;
  const make = exported[name];
  return isModelMaker(make) ? make() : undefined;
}

function isModelMaker(value: unknown): value is () => Model {
  return typeof value === 'function';
}

/** Detects support for the `algorithm` option: such a version reports the algorithm that it used. */
function supportsAlgorithmOption(): boolean {
  const write = {
    id: 0,
    process: 0,
    input: { f: 'write', value: 1 } as const,
    output: {},
    call: 0,
    return: 1,
  };
  return checkOperations(register(), [write]).partitions.some((partition) => 'algorithm' in partition);
}

const chosenAlgorithmSchema = z.object({ algorithm: z.object({ name: z.string() }) });

/** Returns the names of the algorithms that decided the partitions, if the checker reports them. */
function listUsedAlgorithms({ partitions }: CheckedHistory): string[] {
  const names = partitions.map(
    (partition) => chosenAlgorithmSchema.safeParse(partition).data?.algorithm.name,
  );
  return [...new Set(names.filter((name) => name !== undefined))];
}

/** Collects twice and waits for pages to be released, so that the next peak reflects only the next check. */
function collectGarbage(): void {
  globalThis.gc?.();
  globalThis.gc?.();
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 30);
}

main();
