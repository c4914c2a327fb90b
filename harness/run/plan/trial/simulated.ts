/** The `Trial` that simulates a plan in memory. */
import { simulate } from '../run-in-memory.ts';
import type { Trial } from './trial.ts';

/** Check timeout of a quick run. A slower check yields `unknown`, since the time is better spent on another seed. */
const QUICK_CHECK_MS = 10_000;

export const simulatedTrial: Trial = {
  isDeterministic: true,
  cost: 'thread',
  run: (plan, { signal, onClock, onPhase, isQuick = false } = {}) =>
    simulate(plan, {
      ...(signal && { signal }),
      onClock,
      onPhase,
      ...(isQuick && {
        // Check during the run only if a violation is expected: that ends a failing run early, but makes a passing run
        // about 10% slower.
        watched: plan.expect === 'invalid',
        measured: false,
        checkTimeout: QUICK_CHECK_MS,
      }),
    }),
};
