/** The trial that simulates a plan in memory. */
import { simulate } from '../runner/run-in-memory.ts';
import type { Trial } from './trial.ts';

/** In a quick run, a slower check yields `unknown`, since the time is better spent on another seed. */
const QUICK_CHECK_MS = 10_000;

export const simulatedTrial: Trial = {
  isDeterministic: true,
  cost: 'thread',
  run: (plan, { signal, isQuick = false } = {}) =>
    simulate(plan, {
      ...(signal && { signal }),
      ...(isQuick && {
        // Checking online ends a failing run early, but slows down a passing one by a tenth.
        watched: plan.expect === 'invalid',
        explained: false,
        measured: false,
        checkTimeout: QUICK_CHECK_MS,
      }),
    }),
};
