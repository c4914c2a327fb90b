/**
 * Soak test: compares every algorithm with brute force on small random histories of every model. After a build, run
 * `node dist/testing/soak.js [SECONDS] [SEED]`. On a mismatch, prints a minimized history and exits with 1.
 */
import { fileURLToPath } from 'node:url';
import { checkOperations } from '../check.ts';
import type { Model, Verdict } from '../model.ts';
import { models } from '../models/models.ts';
import { online } from '../online/online.ts';
import type { AlgorithmName } from '../result.ts';
import { isLinearizable } from './brute-force.ts';
import { drawHistory } from './drawing.ts';
import { eventsOf } from './events.ts';
import { modelOf, randomHistory, withCoarseTimes, type SmallHistory } from './histories.ts';
import { Random } from './random.ts';
import { SHORTCUTS, withoutHints } from './shortcuts.ts';

export interface Comparison {
  /** The verdict of the brute-force check. */
  readonly expected: Verdict;
  readonly actual: Verdict;
  /** The algorithm that gave the verdict `actual`: the first algorithm that was wrong, if any. */
  readonly algorithm: string;
}

type VerdictFunction = (model: Model, history: SmallHistory) => Verdict | 'inapplicable';

/** Runs only `auto`, the default algorithm selection. */
const DEFAULT_ALGORITHM: Readonly<Record<string, VerdictFunction>> = {
  auto: (model, history) => checkOperations(model, history).verdict,
};
const ALL_ALGORITHMS: Readonly<Record<string, VerdictFunction>> = {
  ...DEFAULT_ALGORITHM,
  jit: createVerdictFunction('jit'),
  general: createVerdictFunction('general'),
  zones: createVerdictFunction('zones'),
  distinct: createVerdictFunction('distinct'),
  ...SHORTCUTS,
  'jit without hints': (model, history) => createVerdictFunction('jit')(withoutHints(model), history),
  'few unknowns without hints': (model, history) => SHORTCUTS['few unknowns'](withoutHints(model), history),
  'pooled without hints': (model, history) => SHORTCUTS.pooled(withoutHints(model), history),
  online(model, history) {
    const checker = online(model);
    for (const event of eventsOf(history)) checker.push(event);
    const { verdict } = checker.verdict();
    return verdict === 'unknown' ? 'inapplicable' : verdict;
  },
};

function createVerdictFunction(algorithm: AlgorithmName): VerdictFunction {
  return (model, history) => {
    const { verdict, partitions } = checkOperations(model, history, { algorithm });
    const passes = partitions.some(({ reason }) => reason?.kind === 'inapplicable');
    return passes && verdict === 'unknown' ? 'inapplicable' : verdict;
  };
}

export function compareWithBruteForce(
  name: string,
  history: SmallHistory,
  deciding = DEFAULT_ALGORITHM,
): Comparison {
  const model = modelOf(name);
  const expected = isLinearizable(model, history) ? 'valid' : 'invalid';
  for (const [algorithm, decide] of Object.entries(deciding)) {
    const actual = decide(model, history);
    if (actual !== expected && actual !== 'inapplicable') return { expected, actual, algorithm };
  }
  return { expected, actual: expected, algorithm: 'all' };
}

function algorithmsDisagree(name: string, history: SmallHistory): boolean {
  const { expected, actual } = compareWithBruteForce(name, history, ALL_ALGORITHMS);
  return expected !== actual;
}

/** Removes operations from the history for as long as an algorithm still disagrees with brute force. */
function shrinkDisagreement(name: string, history: SmallHistory): SmallHistory {
  const smallerHistory = history
    .map((_, i) => history.toSpliced(i, 1))
    .find((shorter) => algorithmsDisagree(name, shorter));
  return smallerHistory === undefined ? history : shrinkDisagreement(name, smallerHistory);
}

export function explainDisagreement(name: string, history: SmallHistory): string {
  const small = shrinkDisagreement(name, history);
  const { expected, actual, algorithm } = compareWithBruteForce(name, small, ALL_ALGORITHMS);
  return `${name}: ${expected} by definition, ${actual} by ${algorithm}\n${drawHistory(modelOf(name), small)}`;
}

function main(seconds: number, seed: number): number {
  process.stdout.write(`seed ${seed}\n`);
  const random = new Random(seed);
  const counts = new Map(Object.keys(models).map((name) => [name, { all: 0, invalid: 0 }]));
  const end = performance.now() + seconds * 1000;
  while (performance.now() < end) {
    for (const [name, count] of counts) {
      for (let i = 0; i < 100; i++) {
        const history =
          i % 2 === 0 ? randomHistory(name, random) : withCoarseTimes(randomHistory(name, random, 8));
        const { expected, actual } = compareWithBruteForce(name, history, ALL_ALGORITHMS);
        if (expected !== actual) {
          process.stdout.write(`${explainDisagreement(name, history)}\n`);
          return 1;
        }
        count.all++;
        if (actual === 'invalid') count.invalid++;
      }
    }
  }
  const total = [...counts.values()].reduce((sum, { all }) => sum + all, 0);
  process.stdout.write(`${total} histories by ${Object.keys(ALL_ALGORITHMS).join(', ')}\n`);
  for (const [name, { all, invalid }] of counts) {
    process.stdout.write(`${name.padEnd(18)} ${all} histories, ${invalid} invalid, no disagreement\n`);
  }
  return 0;
}

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  process.exitCode = main(Number(process.argv[2] ?? 60), Number(process.argv[3] ?? Date.now() % 2 ** 31));
}
