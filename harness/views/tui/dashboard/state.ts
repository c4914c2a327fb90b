/**
 * The dashboard's state, computed from the run's events by a pure reducer so that it can be tested without a terminal.
 * For long runs, only the most recent data is kept.
 */
import { describeFault } from '../../../plan/faults/describe.ts';
import { describeNodeEnd } from '../../../../checkers/run/crashes/ending.ts';
import { formatWithCommas, elideMiddle } from '../../../../platform/text/text.ts';
import type { BrokenLink } from '../../../../nemesis/index.ts';
import type { NodeState } from '../../../../nemesis/host.ts';
import type { NodeId, ProgramStatus } from '../../../../systems/contract.ts';
import type { Explanation } from '../../../judge/explain/index.ts';
import type { Plan } from '../../../plan/index.ts';
import type { RunEvent, SecondStats } from '../../../run/plan/events.ts';
import type { SeenViolation, OnlineThreadProgress } from '../../../judge/online/online-protocol.ts';
import { applyNemesisOp, type FaultView } from './fault-views.ts';
import type { BandSection, Fields } from '../../page/cluster/data.ts';
import { nextSection } from '../../page/cluster/bands.ts';
import { flattenStatus } from '../../../diagnose/trace/states.ts';
import { summaryOf, type RaceProof } from '../../../../checkers/races/proof.ts';
import { scenarioText } from '../../terminal/run/run-progress.ts';
import { experimentOf } from '../../../plan/experiment-kind.ts';
import { detailsOf } from '../../../../checkers/details.ts';
import type { OutageLengths } from '../../../run/plan/recorders/outage-watch.ts';
import type { ScenarioRow } from '../race-lines.ts';

/** Limits on the per-second samples, timeline lines and sections of a band that are kept. */
const MAX_RETAINED_SECONDS = 7200;
const MAX_LINES = 10_000;
const MAX_SECTIONS = 500;

export type Phase = 'starting' | 'running' | 'ending' | 'final-reads' | 'judging' | 'judged';

export interface NodeView {
  readonly node: NodeId;
  readonly state: NodeState;
  /** The node's last reported status, and whether it responded to the latest probe. */
  readonly status: ProgramStatus | undefined;
  readonly isResponsive: boolean;
  /** That status as a table shows it. */
  readonly fields: Fields;
  readonly band: readonly BandSection[];
}

/** The statistics of one second. `ms` is the end of that second. */
export interface PerSecondSample extends SecondStats {
  readonly ms: number;
  readonly isPaused: boolean;
}

export interface TimelineLine {
  readonly ms: number;
  readonly text: string;
  readonly tone: 'start' | 'stop' | 'bad' | 'note' | 'leader';
}

export interface ShownViolation extends SeenViolation {
  readonly ms: number;
  /** Whether the plan stops the run on a violation. */
  readonly stopsRun: boolean;
}

export interface DashboardState {
  readonly plan: Plan | undefined;
  readonly folder: string;
  readonly phase: Phase;
  /** The time of the latest event and the time at which all nodes were up, in ms since the start. */
  readonly ms: number;
  readonly nodesUpAt: number | undefined;
  readonly nodes: readonly NodeView[];
  readonly links: readonly BrokenLink[];
  readonly seconds: readonly PerSecondSample[];
  readonly totals: { readonly ok: number; readonly fail: number; readonly info: number };
  /** Undefined until an operation has ended. */
  readonly outages: OutageLengths | undefined;
  /** Active and past faults, ordered by start time. */
  readonly faults: readonly FaultView[];
  readonly timeline: readonly TimelineLine[];
  readonly isPaused: boolean;
  /** The progress of a list of requests, and the races that it has confirmed. */
  readonly scenarios: readonly ScenarioRow[];
  readonly stage: string;
  readonly races: readonly RaceProof[];
  readonly onlineProgress: (OnlineThreadProgress & { readonly recorded: number }) | undefined;
  readonly onlineCheckError: string | undefined;
  readonly violation: ShownViolation | undefined;
  readonly explanation: Explanation | undefined;
}

export const INITIAL_STATE: DashboardState = {
  plan: undefined,
  folder: '',
  phase: 'starting',
  ms: 0,
  nodesUpAt: undefined,
  nodes: [],
  links: [],
  seconds: [],
  totals: { ok: 0, fail: 0, info: 0 },
  outages: undefined,
  faults: [],
  timeline: [],
  isPaused: false,
  scenarios: [],
  stage: '',
  races: [],
  onlineProgress: undefined,
  onlineCheckError: undefined,
  violation: undefined,
  explanation: undefined,
};

/** Returns the state after applying `event`. */
export function nextDashboardState(before: DashboardState, event: RunEvent): DashboardState {
  const after = applyEvent(before, event);
  const ms = 'ms' in event ? event.ms : event.kind === 'fault' ? event.op.time / 1e6 : before.ms;
  const timed = { ...after, ms: Math.max(before.ms, ms) };
  return after.nodes === before.nodes || after.phase === 'starting'
    ? timed
    : after.nodes.reduce(extendBand, timed);
}

/** Starts a new section of a node's band if its role has changed, and notes a change of leader in the timeline. */
function extendBand(before: DashboardState, view: NodeView, at: number): DashboardState {
  const { node, state, fields, isResponsive, band } = view;
  const section = nextSection(band.at(-1), before.ms, node, { ...(isResponsive && fields), state });
  if (section === undefined) return before;
  const after = {
    ...before,
    nodes: before.nodes.with(at, { ...view, band: [...band.slice(-MAX_SECTIONS + 1), section] }),
  };
  const hasRole = ({ tone }: BandSection): boolean =>
    tone === 'leader' || tone === 'candidate' || tone === 'member';
  const previous = band.findLast(hasRole);
  if (!hasRole(section) || section.labels[0] === previous?.labels[0]) return after;
  if (section.tone === 'leader')
    return addTimelineNote(after, before.ms, `◆ ${node} is ${section.labels[0]}`, 'leader');
  return previous?.tone === 'leader'
    ? addTimelineNote(after, before.ms, `◇ ${node} no longer leads: ${section.labels[0]}`)
    : after;
}

function applyEvent(before: DashboardState, event: RunEvent): DashboardState {
  switch (event.kind) {
    case 'started': {
      const nodes = event.nodes.map((node): NodeView => ({
        node,
        state: 'down',
        status: undefined,
        isResponsive: false,
        fields: {},
        band: [],
      }));
      return { ...before, plan: event.plan, folder: event.folder, nodes };
    }
    case 'programs': {
      const text = event.programs.map(({ name, version }) => `${name} ${version}`).join(', ');
      return text === '' ? before : addTimelineNote(before, before.ms, text);
    }
    case 'secret':
      return before;
    case 'notice':
      return addTimelineNote(before, before.ms, event.text);
    case 'up': {
      const nodes = before.nodes.map((one) => ({ ...one, state: 'up' as const }));
      return addTimelineNote(
        { ...before, phase: 'running', nodesUpAt: event.ms, nodes },
        event.ms,
        'all nodes up',
      );
    }
    case 'scenarios': {
      const scenarios = event.names.map((name): ScenarioRow => ({ name, trials: 0, verdict: 'waiting' }));
      const stage = scenarioText(event);
      return addTimelineNote({ ...before, scenarios, stage }, event.ms, stage);
    }
    case 'scenario': {
      const { position, name, trials, isRunning, stage, news } = event;
      const verdict = event.verdict ?? (trials > 0 ? 'open' : 'waiting');
      // The first passes may add pairs, which begin in any order.
      const scenarios = Array.from(
        { length: Math.max(before.scenarios.length, position + 1) },
        (_, at): ScenarioRow =>
          at === position
            ? { name, trials, verdict, isRunning }
            : (before.scenarios[at] ?? { name: '…', trials: 0, verdict: 'waiting' }),
      );
      const after = { ...before, scenarios, stage };
      return news === undefined ? after : addTimelineNote(after, event.ms, `${name}: ${news}`);
    }
    case 'race': {
      const races = [...before.races, event.proof];
      return addTimelineNote({ ...before, races }, event.ms, `✗ ${summaryOf(event.proof)}`, 'bad');
    }
    case 'phase':
    case 'copied':
      return before;
    case 'round':
      return addTimelineNote(before, event.ms, `round ${event.nth}`);
    case 'first-op':
      return addTimelineNote(before, event.ms, 'first operation answered');
    case 'second':
      return addPerSecondStats(before, event.second, event.ms);
    case 'outage':
      return { ...before, outages: { current: event.current, longest: event.longest } };
    case 'fault': {
      const text = describeFault(event.op);
      const faults = applyNemesisOp(before.faults, event.op);
      const isBad = event.op.type === 'fail' || event.op.type === 'info';
      const tone = isBad ? 'bad' : event.op.f.endsWith('.start') ? 'start' : 'stop';
      const ms = event.op.time / 1e6;
      return text === undefined
        ? { ...before, faults }
        : addTimelineNote({ ...before, faults }, ms, text, tone);
    }
    case 'host': {
      const { node, state } = event.event;
      const nodes = before.nodes.map((one) =>
        one.node === node ? { ...one, state, isResponsive: false } : one,
      );
      return addTimelineNote({ ...before, nodes }, event.ms, `✗ ${describeNodeEnd(event.event)}`, 'bad');
    }
    case 'misfit':
      return addTimelineNote(before, event.ms, `! ${event.node}: ${event.what}`, 'bad');
    case 'look': {
      const { node, state, status } = event.look;
      const nodes = before.nodes.map((one) =>
        one.node === node
          ? {
              ...one,
              state,
              ...(status && { status, fields: flattenStatus({ ...status, ...status.exact, exact: null }) }),
              isResponsive: status !== undefined,
            }
          : one,
      );
      return { ...before, nodes };
    }
    case 'states': {
      const stateByNode = new Map(event.states.map(({ node, state }) => [node, state]));
      const nodes = before.nodes.map((one) => {
        const state = stateByNode.get(one.node) ?? one.state;
        return state === one.state ? one : { ...one, state, isResponsive: false };
      });
      return { ...before, nodes };
    }
    case 'links':
      return { ...before, links: event.links };
    case 'watched':
      return { ...before, onlineProgress: { ...event.progress, recorded: event.recorded } };
    case 'watch-lost':
      return addTimelineNote(
        { ...before, onlineCheckError: event.reason },
        event.ms,
        `! live checking stopped; the history is checked when the run ends: ${event.reason}`,
        'bad',
      );
    case 'workload':
      return addTimelineNote(
        { ...before, isPaused: event.paused },
        event.ms,
        event.paused ? '‖ workload paused by hand' : '▶ workload resumed',
      );
    case 'ending':
      return addTimelineNote({ ...before, phase: 'ending' }, event.ms, 'ending early, by hand');
    case 'violation': {
      const violation = { ...event.violation, ms: event.ms, stopsRun: event.stops };
      return addTimelineNote(
        { ...before, violation },
        event.ms,
        `✗ violation: ${event.violation.description}`,
        'bad',
      );
    }
    case 'explained':
      return { ...before, explanation: event.explanation };
    case 'final-reads':
      return addTimelineNote(
        { ...before, phase: 'final-reads', isPaused: false },
        event.ms,
        'everything healed; final reads',
      );
    case 'log':
      return before;
    case 'judging':
      return { ...before, phase: 'judging' };
    case 'judged':
      return {
        ...before,
        phase: 'judged',
        scenarios: detailsOf(event.verdict.checks, 'races')?.scenarios ?? [],
      };
  }
}

function addPerSecondStats(before: DashboardState, second: SecondStats, ms: number): DashboardState {
  const { ok, fail, info } = before.totals;
  return {
    ...before,
    seconds: [
      ...before.seconds.slice(-MAX_RETAINED_SECONDS + 1),
      { ...second, ms, isPaused: before.isPaused },
    ],
    totals: { ok: ok + second.ok, fail: fail + second.fail, info: info + second.info },
  };
}

function addTimelineNote(
  before: DashboardState,
  ms: number,
  text: string,
  tone: TimelineLine['tone'] = 'note',
): DashboardState {
  const line = { ms, text: elideMiddle(text), tone };
  return { ...before, timeline: [...before.timeline.slice(-MAX_LINES + 1), line] };
}

/** Until the run has started, the dashboard has the parts of a load. */
export const isList = ({ plan }: DashboardState): boolean =>
  plan !== undefined && experimentOf(plan).name === 'list';

export const offersFaults = ({ plan }: DashboardState): boolean =>
  plan === undefined || experimentOf(plan).takesAnyFault;

export const hasFinding = ({ violation, races }: DashboardState): boolean =>
  violation !== undefined || races.length > 0;

/** Returns the latest manual fault that is starting or active, if any. */
export function activeManualFault({ faults }: DashboardState): FaultView | undefined {
  return faults.findLast(
    ({ lane, endTime }) => typeof lane === 'string' && !lane.includes('.') && endTime === undefined,
  );
}

/** Formats a violation, such as `violation on key "k1": no valid order allows get k1 → "9" (op 3432)`. */
export function violationText({ checker, key, index, description }: SeenViolation): string {
  const keySuffix = key === '' ? '' : ` on key ${elideMiddle(JSON.stringify(key))}`;
  const shortDescription = elideMiddle(description);
  if (checker === 'invariants')
    return `broken invariant, ${shortDescription} (op ${formatWithCommas(index)})`;
  return checker === 'transactions'
    ? `${shortDescription} (op ${formatWithCommas(index)})`
    : `violation${keySuffix}: no valid order allows ${shortDescription} (op ${formatWithCommas(index)})`;
}
