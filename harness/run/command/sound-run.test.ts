/** The decision whether a failure with holds comes from the program. Each row gives the result of each kind of run. */
import { expect, test } from 'vitest';
import type { HoldOptions, TracerEnd } from '../../../tracer/index.ts';
import { SpinLoopAwareRunner, type JudgedRun } from './loop-runs.ts';
import { runWithHoldFallback } from './sound-run.ts';

const ENDS = {
  passes: { kind: 'exited', code: 0 },
  fails: { kind: 'exited', code: 1 },
  'fails otherwise': { kind: 'exited', code: 2 },
  spins: { kind: 'unsupported', reason: 'a thread spins: in main', isSpinning: true },
  'is refused': { kind: 'unsupported', reason: 'io_uring is not supported' },
} satisfies Record<string, TracerEnd>;

/** `dry` has the breakpoints but holds no thread, `unheld` has an empty list, and `plain` has no breakpoints. */
type Kind = 'held' | 'dry' | 'unheld' | 'plain';
type Results = Partial<Record<Kind, keyof typeof ENDS>>;

const kindOf = (holds: HoldOptions | undefined): Kind =>
  holds === undefined ? 'plain' : holds.isDry ? 'dry' : holds.list ? 'unheld' : 'held';

async function decide(results: Results, { count = 2, hasBreakpoints = true } = {}) {
  const made: Kind[] = [];
  const { run, holdDropReason } = await runWithHoldFallback(
    {},
    new SpinLoopAwareRunner(1000),
    async (holds) => {
      const kind = kindOf(holds);
      made.push(kind);
      const summary = holds && {
        count: kind === 'held' ? count : 0,
        hasBreakpoints,
        hasSlowedLoops: false,
        compilers: [],
      };
      return {
        kind,
        end: ENDS[results[kind]!],
        hasPassed: results[kind] === 'passes',
        virtualMs: 1,
        holds: summary,
      } as unknown as JudgedRun & { kind: Kind };
    },
  );
  expect(made).toEqual(Object.keys(results));
  return [run.kind, holdDropReason];
}

test.each<[string, Results, [Kind, string?]]>([
  ['a pass needs no other run', { held: 'passes' }, ['held']],
  ['a failure that passes with breakpoints alone is a race', { held: 'fails', dry: 'passes' }, ['held']],
  [
    "a failure that is the same without breakpoints is the program's",
    { held: 'fails', dry: 'fails', plain: 'fails' },
    ['held'],
  ],
  [
    'a failure that needs only breakpoints is dropped',
    { held: 'fails', dry: 'fails', plain: 'passes' },
    ['plain', 'notices breakpoints'],
  ],
  [
    'a failure that breakpoints change is replaced',
    { held: 'fails', dry: 'fails', plain: 'fails otherwise' },
    ['plain', 'notices breakpoints'],
  ],
  [
    'a spin that needs a hold is dropped',
    { held: 'spins', unheld: 'passes', plain: 'passes' },
    ['plain', 'spins'],
  ],
  ['a spin that needs no hold stays', { held: 'spins', unheld: 'spins', plain: 'spins' }, ['held']],
  ['an unsupported call is not blamed on holds', { held: 'is refused' }, ['held']],
])('%s', async (_, results, [kind, reason]) => {
  expect(await decide(results)).toEqual([kind, reason]);
});

test('a failure without a hold is its own dry run, and one without breakpoints needs no other run', async () => {
  expect(await decide({ held: 'fails', plain: 'passes' }, { count: 0 })).toEqual([
    'plain',
    'notices breakpoints',
  ]);
  expect(await decide({ held: 'fails' }, { count: 0, hasBreakpoints: false })).toEqual(['held', undefined]);
});
