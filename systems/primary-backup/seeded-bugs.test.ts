/**
 * Tests that each seeded bug is found within a given number of fuzz runs: from client results or, if that is too
 * unlikely, from the replicas' invariants. Each bug gets the faults and options that it needs.
 *
 * `SEEDS=200` runs all seeds and prints how often each bug was found.
 *
 * @module-tag deep
 */
import { expect, test } from 'vitest';
import { bugs, type Bug } from './bugs.ts';
import { fuzz, type FuzzOptions } from './testing/fuzz.ts';

const APPEND_WEIGHTS = { get: 4, append: 6 };
const SHORT_ATTEMPT_TIMEOUT = { attemptTimeout: 60 };

const plans: { readonly [bug in Bug]: Omit<FuzzOptions, 'seed' | 'bugs'> } = {
  'no-output-rule': { faultWeights: { isolatePrimary: 8 } },
  'no-test-and-set': { nodes: 3, options: SHORT_ATTEMPT_TIMEOUT, faultWeights: { partPair: 8 } },
  'loser-keeps-serving': { options: SHORT_ATTEMPT_TIMEOUT, faultWeights: { partPair: 8, pause: 6 } },
  'non-atomic-test-and-set': {
    nodes: 3,
    options: SHORT_ATTEMPT_TIMEOUT,
    faultWeights: { partPair: 8 },
    arbiterSync: 100,
  },
  'arbiter-forgets': { nodes: 3, faultWeights: { partPair: 8, crashArbiter: 6 } },
  'nondeterminism-not-logged': { operationWeights: { get: 1, draw: 3 } },
  'replay-out-of-order': { operationWeights: APPEND_WEIGHTS },
  'state-transfer-loses-tail': { options: { transferChunk: 64 }, operationWeights: APPEND_WEIGHTS },
  'rearm-too-early': { options: { transferChunk: 64, maxBatch: 1 }, operationWeights: APPEND_WEIGHTS },
  'old-primary-resumes': { faultWeights: { crashPrimary: 8, isolatePrimary: 6 } },
  'no-dedup-after-failover': {
    options: SHORT_ATTEMPT_TIMEOUT,
    operationWeights: APPEND_WEIGHTS,
    faultWeights: { cutClients: 8, crashPrimary: 6 },
  },
};

const DEFAULT_RUN_COUNT = 300;

test.each(Object.keys(bugs) as Bug[])('fuzzing finds the seeded bug %s', { timeout: 1e9 }, (bug) => {
  const all = process.env['SEEDS'];
  const found = { byClients: 0, byPromises: 0 };
  const runs = Number(all ?? DEFAULT_RUN_COUNT);
  for (let seed = 0; seed < runs; seed++) {
    const { nonLinearizableKeys, violations } = fuzz({ seed: `bug ${seed}`, bugs: [bug], ...plans[bug] });
    if (nonLinearizableKeys.length > 0) found.byClients++;
    if (violations.length > 0) found.byPromises++;
    if (nonLinearizableKeys.length + violations.length > 0 && all === undefined) return;
  }
  if (all !== undefined)
    console.log(`${bug}: in ${runs} runs, by clients ${found.byClients}, by promises ${found.byPromises}`);
  expect(found.byClients + found.byPromises, `${bug}: runs in which it was seen`).toBeGreaterThan(0);
});

test.each(Object.keys(bugs) as Bug[])(
  'the runs that find the seeded bug %s pass when it is disabled',
  (bug) => {
    for (let seed = 0; seed < 3; seed++) {
      const { nonLinearizableKeys, violations, halted } = fuzz({ seed: `bug ${seed}`, ...plans[bug] });
      expect({ broken: nonLinearizableKeys, violations, halted }).toEqual({
        broken: [],
        violations: [],
        halted: [],
      });
    }
  },
);
