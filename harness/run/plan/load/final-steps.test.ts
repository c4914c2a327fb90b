import fc from 'fast-check';
import { expect, test } from 'vitest';
import { plansIn } from '../../../judge/testing/statuses.ts';
import type { Plan } from '../../../plan/plan.ts';
import { caveatsOfSkippedSteps } from './final-caveats.ts';
import { finalSteps, lateWorkOf, type Offers } from './final-steps.ts';

const { planOf } = plansIn('/project');
const flag = fc.boolean();
const anyOffers = fc.record<Offers>({
  copies: fc.constantFrom('none', 'before write', 'after write'),
  lateWork: fc.constantFrom('none', 'awaited', 'not awaited'),
  judgesEachCopy: flag,
  progress: flag,
  nodeChoice: flag,
  rules: flag,
  growingSet: flag,
  readsAfterWrite: flag,
  recordsWrite: flag,
});

test('every offer gets its step, and no write can overwrite what a later read must find', () => {
  fc.assert(
    fc.property(anyOffers, (offers) => {
      const steps = finalSteps(offers);
      const afterWrite = steps.slice(steps.indexOf('write'));

      expect(afterWrite.includes('evaluate rules')).toBe(offers.rules);
      expect(steps.at(-1) === 'ask every node').toBe(offers.nodeChoice);
      expect(afterWrite.includes('converge')).toBe(offers.progress || offers.copies === 'after write');
      expect(steps.includes('compare copies')).toBe(offers.copies === 'before write');
      expect(steps.includes('skip late work')).toBe(offers.lateWork === 'not awaited');
      expect(steps.slice(0, steps.lastIndexOf('read')).includes('await late work')).toBe(
        offers.lateWork === 'awaited',
      );
      expect(afterWrite).not.toContain('compare copies');
      if (!offers.readsAfterWrite) expect(afterWrite).not.toContain('read');
    }),
    { numRuns: 300 },
  );
});

const HEALTH = { http: 'GET :80/health', role: 'state' };
const CONSENSUS = { ...HEALTH, term: 'term', commit: 'commit' };
const KINDS = { app: { nodes: 1 }, store: { nodes: 1 } };

test.each([
  ['one node', { nodes: 1 }, {}, 'awaited'],
  ['one node with a health check', { nodes: 1, status: HEALTH }, {}, 'awaited'],
  ['several kinds with a health check', { kinds: KINDS, status: HEALTH }, {}, 'awaited'],
  ['several kinds that run a consensus protocol', { kinds: KINDS, status: CONSENSUS }, {}, 'not awaited'],
  ['one simulated node', {}, { host: 'sim', system: { name: '/store.js', nodes: 1 } }, 'awaited'],
  ['a cluster', { nodes: 3 }, {}, 'not awaited'],
  ['a cluster with a long `settle`', { nodes: 3 }, { settle: 60_000 }, 'awaited'],
  ['the same in real time', { nodes: 3 }, { settle: 60_000, host: 'netns' }, 'not awaited'],
  ['a cluster without faults', { nodes: 3 }, { nemesis: [] }, 'none'],
])('the late work of %s', (_, system, fields, expected) => {
  const plan = planOf(system, { nemesis: [{ fault: 'crash' }] });
  expect(lateWorkOf({ ...plan, host: 'lockstep', checks: ['set'], ...fields } as Plan)).toBe(expected);
});

test('a comparison of copies that was skipped leaves a caveat', () => {
  const plan = planOf({ nodes: 3, status: CONSENSUS });

  expect(caveatsOfSkippedSteps(['compare copies'], plan, {} as Offers)).toMatchObject([
    { check: 'replicas' },
  ]);
  expect(caveatsOfSkippedSteps([], plan, {} as Offers)).toEqual([]);
});
