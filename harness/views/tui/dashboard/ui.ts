/**
 * The dashboard's UI state and key handling: a pure function from a state and a key to a new state and an optional
 * action.
 */
import type { NemesisEntry } from '../../../../nemesis/faults/index.ts';
import type { KeyName } from '../keys.ts';
import { FOLLOW_END, applyScrollKey, AT_TOP, type Scroll } from '../scroll.ts';
import type { ManualFaultKind } from '../../../plan/faults/manual.ts';
import { activeManualFault, hasFinding, isList, offersFaults, type DashboardState } from './state.ts';

export type Tab = 'timeline' | 'log' | 'checks' | 'scenarios' | 'violation';

export type Overlay =
  | { readonly kind: 'none' }
  | { readonly kind: 'help'; readonly scroll: Scroll }
  /** The fault menu is open. `of` is the index of the selected fault type, or undefined in the top-level menu. */
  | { readonly kind: 'menu'; readonly of: number | undefined; readonly cursor: number }
  | { readonly kind: 'confirm-end' };

/** What to do after a violation. The value is `asked` until the user answers. */
export type ViolationDecision = 'asked' | 'stop' | 'continue' | 'inspect';

export interface UiState {
  readonly tab: Tab;
  readonly scrolls: Readonly<Record<Tab, Scroll>>;
  /** The index of the node whose log is shown. */
  readonly node: number;
  readonly overlay: Overlay;
  readonly decision: ViolationDecision;
  /** Explains why the last key had no effect. Cleared by the next key. */
  readonly hint: string | undefined;
}

export const INITIAL_UI: UiState = {
  tab: 'timeline',
  scrolls: { timeline: FOLLOW_END, log: FOLLOW_END, checks: AT_TOP, scenarios: AT_TOP, violation: AT_TOP },
  node: 0,
  overlay: { kind: 'none' },
  decision: 'asked',
  hint: undefined,
};

export type UiAction =
  | { readonly kind: 'interrupt' | 'pause' | 'resume' | 'heal' | 'end' }
  | { readonly kind: 'decide'; readonly decision: Exclude<ViolationDecision, 'asked'> }
  | { readonly kind: 'start'; readonly entry: NemesisEntry };

/** What is on the screen when a key is pressed. */
export interface ScreenContext {
  readonly state: DashboardState;
  readonly menu: readonly ManualFaultKind[];
  /** The total and visible line counts of the scrollable panel. */
  readonly length: number;
  readonly height: number;
}

export interface KeyResult {
  readonly ui: UiState;
  readonly action?: UiAction;
}

export function handleKey(before: UiState, key: KeyName, screenContext: ScreenContext): KeyResult {
  const ui: UiState = { ...before, hint: undefined };
  // Ctrl-C always aborts, even while an overlay is open.
  if (key === 'ctrl-c') return { ui, action: { kind: 'interrupt' } };
  switch (ui.overlay.kind) {
    case 'help':
      return handleHelpKey(ui, ui.overlay.scroll, key, screenContext);
    case 'menu':
      return handleMenuKey(ui, ui.overlay, key, screenContext);
    case 'confirm-end':
      if (key === 'y' || key === 'return') return { ui: closeOverlay(ui), action: { kind: 'end' } };
      return { ui: closeOverlay(ui) };
    case 'none':
      return pressWithoutOverlay(ui, key, screenContext);
  }
}

function pressWithoutOverlay(ui: UiState, key: KeyName, screenContext: ScreenContext): KeyResult {
  const { state } = screenContext;
  const tabs = availableTabs(state);
  const moved = applyScrollKey(ui.scrolls[ui.tab], key, screenContext.length, screenContext.height);
  if (moved !== undefined) return { ui: { ...ui, scrolls: { ...ui.scrolls, [ui.tab]: moved } } };
  const decides = state.violation !== undefined && ui.decision === 'asked' && isRunActive(state);
  switch (key) {
    case '1':
    case '2':
    case '3':
    case '4':
      return { ui: { ...ui, tab: tabs[Number(key) - 1] ?? ui.tab } };
    case 'tab':
    case 'shift-tab': {
      const step = key === 'tab' ? 1 : tabs.length - 1;
      return { ui: { ...ui, tab: tabs[(tabs.indexOf(ui.tab) + step) % tabs.length]! } };
    }
    case 'left':
    case 'right': {
      const count = Math.max(1, state.nodes.length);
      const node = (ui.node + (key === 'right' ? 1 : count - 1)) % count;
      return { ui: { ...ui, tab: 'log', node, scrolls: { ...ui.scrolls, log: FOLLOW_END } } };
    }
    case '?':
      return { ui: { ...ui, overlay: { kind: 'help', scroll: AT_TOP } } };
    case 'p':
      if (state.phase !== 'running') return { ui: { ...ui, hint: 'there is no workload to pause now' } };
      return { ui, action: { kind: state.isPaused ? 'resume' : 'pause' } };
    case 'f':
      if (!offersFaults(state))
        return { ui: { ...ui, hint: 'a list of requests takes its faults from `nemesis` in the plan' } };
      if (state.phase !== 'running') return { ui: { ...ui, hint: 'no fault can be started now' } };
      return { ui: { ...ui, overlay: { kind: 'menu', of: undefined, cursor: 0 } } };
    case 'h':
      if (activeManualFault(state)) return { ui, action: { kind: 'heal' } };
      return { ui: { ...ui, hint: 'no manual fault is active' } };
    case 'e':
    case 'q':
      if (state.phase === 'starting') return { ui: { ...ui, hint: 'the run has not begun yet' } };
      if (state.phase !== 'running') return { ui: { ...ui, hint: 'the run is already ending' } };
      return { ui: { ...ui, overlay: { kind: 'confirm-end' } } };
    case 's':
    case 'c':
    case 'i': {
      if (!decides) return { ui };
      const decision = ({ s: 'stop', c: 'continue', i: 'inspect' } as const)[key];
      return { ui: { ...ui, decision }, action: { kind: 'decide', decision } };
    }
    default:
      return { ui };
  }
}

function handleHelpKey(
  ui: UiState,
  scroll: Scroll,
  key: KeyName,
  { length, height }: ScreenContext,
): KeyResult {
  const moved = applyScrollKey(scroll, key, length, height);
  return { ui: moved === undefined ? closeOverlay(ui) : { ...ui, overlay: { kind: 'help', scroll: moved } } };
}

function handleMenuKey(
  ui: UiState,
  menu: Extract<Overlay, { kind: 'menu' }>,
  key: KeyName,
  screenContext: ScreenContext,
): KeyResult {
  const { menu: kinds, state } = screenContext;
  const choices = menu.of === undefined ? kinds : kinds[menu.of]!.choices;
  const at = (cursor: number): KeyResult => ({
    ui: { ...ui, overlay: { ...menu, cursor: (cursor + choices.length) % choices.length } },
  });
  switch (key) {
    case 'up':
      return at(menu.cursor - 1);
    case 'down':
      return at(menu.cursor + 1);
    case 'escape':
    case 'left':
    case 'backspace': {
      if (menu.of === undefined) return { ui: closeOverlay(ui) };
      return { ui: { ...ui, overlay: { kind: 'menu', of: undefined, cursor: menu.of } } };
    }
    case 'return':
    case 'right': {
      if (menu.of === undefined)
        return { ui: { ...ui, overlay: { kind: 'menu', of: menu.cursor, cursor: 0 } } };
      if (state.phase !== 'running')
        return { ui: { ...closeOverlay(ui), hint: 'no fault can be started now' } };
      const { entry } = kinds[menu.of]!.choices[menu.cursor]!;
      return { ui: { ...closeOverlay(ui), tab: 'timeline' }, action: { kind: 'start', entry } };
    }
    default: {
      const digit = /^[1-9]$/.test(key) ? Number(key) - 1 : -1;
      return digit >= 0 && digit < choices.length
        ? handleMenuKey(ui, { ...menu, cursor: digit }, 'return', screenContext)
        : { ui };
    }
  }
}

function closeOverlay(ui: UiState): UiState {
  return { ...ui, overlay: { kind: 'none' } };
}

/** Returns whether the run can still be stopped or continued. */
export function isRunActive({ phase }: DashboardState): boolean {
  return phase === 'running';
}

/** Returns the available tabs. The violation tab appears only after a violation. */
export function availableTabs(state: DashboardState): readonly Tab[] {
  const tabs: readonly Tab[] = ['timeline', 'log', isList(state) ? 'scenarios' : 'checks'];
  return hasFinding(state) ? [...tabs, 'violation'] : tabs;
}

/** Switches to the violation tab when the first violation arrives. */
export function focusFirstViolation(ui: UiState, before: DashboardState, after: DashboardState): UiState {
  if (hasFinding(before) || !hasFinding(after)) return ui;
  return { ...closeOverlay(ui), tab: 'violation' };
}
