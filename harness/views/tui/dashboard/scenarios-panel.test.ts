import { beforeAll, expect, test } from 'vitest';
import type { RaceProof } from '../../../../checkers/races/proof.ts';
import type { RunEvent } from '../../../run/plan/events.ts';
import { stagedPlan } from './fixtures/scenes.ts';
import { currentKeyHints } from './key-hints.ts';
import { scenarioPanel } from './scenarios-panel.ts';
import { INITIAL_STATE, nextDashboardState, type DashboardState } from './state.ts';
import { focusFirstViolation, handleKey, INITIAL_UI } from './ui.ts';

const names = Array.from({ length: 9 }, (_, at) => `POST /${'long/'.repeat(20)} number ${at}`);
const turn = (position: number, trials: number, verdict?: 'invalid'): RunEvent => ({
  kind: 'scenario',
  position,
  name: names[position]!,
  stage: 'round 1',
  isRunning: verdict === undefined,
  trials,
  verdict,
  ms: 1,
});

let state: DashboardState;
beforeAll(async () => {
  const load = await stagedPlan();
  const plan = { ...load, workload: { ...load.workload, requests: [{ do: 'POST /seats' }] } };
  const events: readonly RunEvent[] = [
    { kind: 'started', plan, nodes: ['n1'], folder: '.' },
    { kind: 'up', ms: 0 },
    { kind: 'scenarios', names, ms: 0 },
    turn(1, 8, 'invalid'),
    turn(6, 3),
  ];
  state = events.reduce(nextDashboardState, INITIAL_STATE);
});

test('a short panel keeps the scenario with a finding and the running one, with their trials and verdicts', () => {
  const lines = scenarioPanel(state.scenarios, 80, 5).map((line) => line.map(({ text }) => text).join(''));
  expect(lines.slice(1)).toEqual([
    expect.stringMatching(/^ ✗ POST .*number 1 +8 {2}invalid$/),
    expect.stringMatching(/^▶ {2}POST .*number 6 +3 {2}ok so far$/),
    expect.stringMatching(/number 7 +0 {2}waiting$/),
    expect.stringContaining('6 more in panel 3'),
  ]);
  expect(Math.max(...lines.map(({ length }) => length))).toBeLessThanOrEqual(80);
});

test('a list offers no faults', () => {
  expect(currentKeyHints(state, INITIAL_UI).map(({ key }) => key)).not.toContain('f');
  expect(handleKey(INITIAL_UI, 'f', { state, menu: [], length: 0, height: 0 }).ui.overlay.kind).toBe('none');
});

test('the first race opens its panel', () => {
  const proof = { scenario: names[1], fault: null, hits: 7, trials: 8 } as RaceProof;
  const after = nextDashboardState(state, { kind: 'race', proof, ms: 2 });
  expect(focusFirstViolation(INITIAL_UI, state, after).tab).toBe('violation');
});
