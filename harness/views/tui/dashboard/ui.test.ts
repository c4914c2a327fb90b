import { beforeAll, expect, test } from 'vitest';
import type { Plan } from '../../../plan/index.ts';
import { faultMenu } from './fault-menu.ts';
import { NODES, sceneEvents, stagedPlan } from './fixtures/scenes.ts';
import { INITIAL_STATE, nextDashboardState, type DashboardState } from './state.ts';
import { INITIAL_UI, handleKey, focusFirstViolation, type UiAction, type UiState } from './ui.ts';

let plan: Plan;
beforeAll(async () => {
  plan = await stagedPlan();
});

const stateOfScene = (scene: Parameters<typeof sceneEvents>[0]): DashboardState =>
  sceneEvents(scene, plan, '/run').reduce(nextDashboardState, INITIAL_STATE);
const menu = faultMenu({ nodes: NODES, leaderRole: 'leader' });

/** Presses the keys in turn, and returns the resulting UI state and the actions that were triggered. */
function pressKeys(
  picture: DashboardState,
  keys: readonly string[],
  from = INITIAL_UI,
): { ui: UiState; actions: UiAction[] } {
  const actions: UiAction[] = [];
  let ui = from;
  for (const key of keys) {
    const { ui: next, action } = handleKey(ui, key, { state: picture, menu, length: 100, height: 10 });
    ui = next;
    if (action !== undefined) actions.push(action);
  }
  return { ui, actions };
}

test('number keys and Tab select dashboard panels, and the violation panel appears only after a violation', () => {
  const calmState = stateOfScene('calm');
  expect(pressKeys(calmState, ['2']).ui.tab).toBe('log');
  expect(pressKeys(calmState, ['4']).ui.tab).toBe('timeline');
  expect(pressKeys(calmState, ['tab', 'tab', 'tab']).ui.tab).toBe('timeline');
  expect(pressKeys(calmState, ['shift-tab']).ui.tab).toBe('checks');
  expect(pressKeys(stateOfScene('violation'), ['shift-tab']).ui.tab).toBe('violation');
});

test('each dashboard panel keeps its scroll position, and the log resets when another node is selected', () => {
  const { ui } = pressKeys(stateOfScene('calm'), ['up', '2', 'home', 'right']);
  expect(ui).toMatchObject({
    tab: 'log',
    node: 1,
    scrolls: { timeline: { kind: 'at', top: 89 }, log: { kind: 'follow' } },
  });
  expect(pressKeys(stateOfScene('calm'), ['left']).ui.node).toBe(4);
});

test('the dashboard key `p` pauses and resumes the workload only while it is running', () => {
  const calmState = stateOfScene('calm');
  expect(pressKeys(calmState, ['p']).actions).toEqual([{ kind: 'pause' }]);
  expect(pressKeys({ ...calmState, isPaused: true }, ['p']).actions).toEqual([{ kind: 'resume' }]);
  const over = pressKeys(stateOfScene('judging'), ['p', 'f', 'e']);
  expect(over.actions).toEqual([]);
  expect(over.ui).toMatchObject({ hint: 'the run is already ending', overlay: { kind: 'none' } });
});

test('the dashboard asks for the kind and target of a manual fault, `h` heals it, and another can follow', () => {
  const calmState = stateOfScene('calm');
  const { ui, actions } = pressKeys(calmState, ['f', 'down', 'return', '3']);
  expect(actions).toEqual([
    { kind: 'start', entry: { fault: 'pause', target: { node: 'n2' }, timing: { kind: 'always' } } },
  ]);
  expect(ui.overlay).toEqual({ kind: 'none' });
  expect(pressKeys(calmState, ['f', 'up', 'escape']).actions).toEqual([]);
  expect(pressKeys(calmState, ['f', 'return', 'escape']).ui.overlay).toMatchObject({
    of: undefined,
    cursor: 0,
  });
  const on = stateOfScene('partition');
  expect(pressKeys(on, ['f']).ui.overlay.kind).toBe('menu');
  expect(pressKeys(on, ['h']).actions).toEqual([{ kind: 'heal' }]);
  expect(pressKeys(calmState, ['h'])).toMatchObject({
    actions: [],
    ui: { hint: 'no manual fault is active' },
  });
});

test('ending the run from the dashboard asks for confirmation', () => {
  const calmState = stateOfScene('calm');
  expect(pressKeys(calmState, ['e', 'n']).actions).toEqual([]);
  expect(pressKeys(calmState, ['e', 'y']).actions).toEqual([{ kind: 'end' }]);
});

test('Ctrl-C aborts the run from any dashboard view', () => {
  for (const keys of [[], ['?'], ['f'], ['f', 'return'], ['e']]) {
    expect(pressKeys(stateOfScene('calm'), [...keys, 'ctrl-c']).actions, keys.join()).toEqual([
      { kind: 'interrupt' },
    ]);
  }
});

test('a violation opens its dashboard panel at once, and the user is asked only once whether to continue', () => {
  const calmState = stateOfScene('calm');
  const violated = stateOfScene('violation');
  const reading = pressKeys(calmState, ['?']).ui;
  const nextUi = focusFirstViolation(reading, calmState, violated);
  expect(nextUi).toMatchObject({ tab: 'violation', overlay: { kind: 'none' } });
  expect(focusFirstViolation({ ...nextUi, tab: 'log' }, violated, violated).tab).toBe('log');
  expect(pressKeys(calmState, ['s', 'c', 'i']).actions).toEqual([]);
  expect(pressKeys(violated, ['c', 's'], nextUi).actions).toEqual([{ kind: 'decide', decision: 'continue' }]);
  expect(pressKeys(violated, ['i'], nextUi).ui.decision).toBe('inspect');
});
