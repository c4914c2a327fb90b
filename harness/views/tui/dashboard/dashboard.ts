/**
 * The live dashboard. It consumes a run's events, keeps the state that `ink/dashboard-screen.tsx` draws, and handles keys.
 * It is redrawn at a steady rate, and at once after a key press, a violation or a change of phase.
 */
import type { RunEvent } from '../../../run/plan/events.ts';
import type { LiveControl, RunHandle } from '../../../run/plan/live.ts';
import { loadPlanSystem } from '../../../plan/system/system-of.ts';
import type { View } from '../screen.ts';
import type { KeyName } from '../keys.ts';
import type { RunPosition } from './header.ts';
import type { ManualFaultKind } from '../../../plan/faults/manual.ts';
import { procedureCallsOf } from '../../../plan/procedures.ts';
import { faultMenu } from './fault-menu.ts';
import { LogTail } from './log-tail.ts';
import { INITIAL_STATE, nextDashboardState, type DashboardState } from './state.ts';
import {
  INITIAL_UI,
  handleKey,
  focusFirstViolation,
  type ScreenContext,
  type UiAction,
  type ViolationDecision,
  type UiState,
} from './ui.ts';
import { secretsOf } from '../../../secrets/secrets.ts';
import { hideInLogLine } from '../../../secrets/formats.ts';

/** Each frame delays the clients of this process. */
const FRAME_MS = 500;
/** How long to wait for the user's decision after a violation before following the plan, in ms. */
const DECISION_TIMEOUT_MS = 10_000;

export interface DashboardOptions {
  /** The 1-based number of this run out of `runCount`. */
  readonly runNumber: number;
  readonly runCount: number;
  /** Called on Ctrl-C. */
  readonly onInterrupt: () => void;
  /** The clock, in ms, that advances the displayed time between events. Defaults to `performance.now`; tests stop it. */
  readonly clock?: (() => number) | undefined;
}

type ScrollExtent = Pick<ScreenContext, 'length' | 'height'>;

export interface FrameInput extends RunPosition {
  readonly state: DashboardState;
  readonly ui: UiState;
  readonly menu: readonly ManualFaultKind[];
  /** Returns the selected node's log. */
  readonly readLog: () => readonly string[];
  /** The start of the run as a Unix time in ms. */
  readonly epoch: number;
  /** The ms until the run stops automatically after a violation. */
  readonly autoStopMs: number | undefined;
  readonly onScrollable: (extent: ScrollExtent) => void;
}

export class Dashboard implements View {
  readonly #options: DashboardOptions;
  #state: DashboardState = INITIAL_STATE;
  #ui: UiState = INITIAL_UI;
  #menu: readonly ManualFaultKind[] = [];
  #scrollable: ScrollExtent = { length: 0, height: 0 };
  #logTail: LogTail | undefined;
  #runHandle: RunHandle | undefined;
  readonly #clock: () => number;
  /** The value of the clock at the start of the run. */
  #startTime: number;
  /** The pending prompt after a violation: its deadline, and a callback that stops or continues the run. */
  #pendingPrompt: { readonly deadline: number; readonly resolve: (ends: boolean) => void } | undefined;
  #version = 0;
  #onChange: () => void = () => {};
  readonly #tickTimer: NodeJS.Timeout;

  readonly liveControl: LiveControl = {
    onHandle: (handle) => (this.#runHandle = handle),
    mayEnd: () => this.#askWhetherToStop(),
  };

  constructor(options: DashboardOptions) {
    this.#options = options;
    this.#clock = options.clock ?? (() => performance.now());
    this.#startTime = this.#clock();
    this.#tickTimer = setInterval(() => this.#tick(), FRAME_MS);
    this.#tickTimer.unref();
  }

  /** The user's answer to the violation prompt. */
  get decision(): ViolationDecision {
    return this.#ui.decision;
  }

  readonly onEvent = (event: RunEvent): void => {
    // A run may discard its first attempt. The last note says why.
    if (event.kind === 'started' && this.#state.folder !== INITIAL_STATE.folder) {
      const timeline = this.#state.timeline.slice(-1).map((note) => ({ ...note, ms: 0 }));
      this.#state = { ...INITIAL_STATE, timeline };
      this.#ui = INITIAL_UI;
    }

    const before = this.#state;
    this.#state = nextDashboardState(before, event);
    this.#ui = focusFirstViolation(this.#ui, before, this.#state);
    if (event.kind === 'started') this.#onStarted(event);
    if ('ms' in event) this.#startTime = this.#clock() - event.ms;
    // Do not stop a run that is already finishing, because its final reads may reveal more about the violation.
    if (event.kind === 'ending' || event.kind === 'final-reads') this.#answerPrompt(false);
    if (event.kind === 'violation' || event.kind === 'race' || this.#state.phase !== before.phase)
      this.#redraw();
  };

  /** Adds a CLI message to the timeline, since nothing can be printed while the dashboard is open. */
  addNote(text: string): void {
    const { timeline, ms } = this.#state;
    this.#state = { ...this.#state, timeline: [...timeline, { ms, text: text.trim(), tone: 'bad' }] };
    this.#redraw();
  }

  /** Stops redrawing. A pending violation prompt is answered with "stop". */
  close(): void {
    clearInterval(this.#tickTimer);
    this.#answerPrompt(true);
  }

  frameInput(): FrameInput {
    const { runNumber, runCount } = this.#options;
    const state = this.#state;
    const node = state.nodes[this.#ui.node]?.node;
    return {
      runNumber,
      runCount,
      state,
      ui: this.#ui,
      menu: this.#menu,
      now: state.phase === 'judging' || state.phase === 'judged' ? state.ms : this.#elapsedMs(),
      readLog: () => (node !== undefined && this.#logTail?.linesOf(node)) || [],
      epoch: Date.now() - this.#elapsedMs(),
      autoStopMs: this.#pendingPrompt && this.#pendingPrompt.deadline - performance.now(),
      onScrollable: (extent) => void (this.#scrollable = extent),
    };
  }

  key(name: KeyName): void {
    const seen = { state: this.#state, menu: this.#menu, ...this.#scrollable };
    const { ui, action } = handleKey(this.#ui, name, seen);
    this.#ui = ui;
    if (action !== undefined) this.#performAction(action);
    this.#redraw();
  }

  readonly subscribe = (changed: () => void): (() => void) => {
    this.#onChange = changed;
    return () => (this.#onChange = () => {});
  };

  readonly version = (): number => this.#version;

  #onStarted({ folder, rawFolder = folder, nodes, plan }: Extract<RunEvent, { kind: 'started' }>): void {
    this.#startTime = this.#clock();
    const secrets = secretsOf(plan);
    this.#logTail = new LogTail(rawFolder, (line) => hideInLogLine(line, secrets));
    const procedures = procedureCallsOf(plan);
    this.#menu = faultMenu({ nodes, procedures, leaderRole: 'leader' });
    void loadPlanSystem(plan.system).then(
      ({ leaderRole }) => (this.#menu = faultMenu({ nodes, procedures, leaderRole })),
      () => {}, // the run itself reports this error
    );
  }

  #performAction(action: UiAction): void {
    const handle = this.#runHandle;
    switch (action.kind) {
      case 'interrupt':
        return this.#options.onInterrupt();
      case 'pause':
        return handle?.pauseWorkload();
      case 'resume':
        return handle?.resumeWorkload();
      case 'heal':
        return handle?.healFault();
      case 'end':
        return handle?.end();
      case 'start':
        return this.#showHintIfRefused(handle?.startFault(action.entry));
      case 'decide': {
        const ends = action.decision !== 'continue';
        if (this.#pendingPrompt) this.#answerPrompt(ends);
        else if (ends) handle?.end();
        return;
      }
    }
  }

  /** Shows a hint if a manual fault was refused. The result is a promise if the run is in another process. */
  #showHintIfRefused(isStarted: boolean | Promise<boolean> | undefined): void {
    if (isStarted instanceof Promise) return void isStarted.then((now) => this.#showHintIfRefused(now));
    if (isStarted !== false) return;
    this.#ui = { ...this.#ui, hint: 'no fault can be started now' };
    this.#redraw();
  }

  /** Asks the user whether to stop after a violation. With several plans to run, stops without asking. */
  #askWhetherToStop(): Promise<boolean> {
    if (this.#options.runCount > 1) {
      this.#ui = { ...this.#ui, decision: 'stop' };
      return Promise.resolve(true);
    }
    return new Promise((resolve) => {
      this.#pendingPrompt = { deadline: performance.now() + DECISION_TIMEOUT_MS, resolve };
    });
  }

  #answerPrompt(ends: boolean): void {
    this.#pendingPrompt?.resolve(ends);
    this.#pendingPrompt = undefined;
  }

  #tick(): void {
    if (this.#pendingPrompt && performance.now() > this.#pendingPrompt.deadline) {
      this.#ui = { ...this.#ui, decision: 'stop' };
      this.#answerPrompt(true);
    }
    this.#redraw();
  }

  #elapsedMs(): number {
    return this.#clock() - this.#startTime;
  }

  #redraw(): void {
    this.#version++;
    this.#onChange();
  }
}
