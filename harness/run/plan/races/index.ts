/**
 * The experiment of the workload `requests`. In place of a load and a nemesis, it performs the trials of one scenario after another.
 * `checkers/races/trials.ts` describes what it records.
 */
import { TrialReader } from '../../../../checkers/races/trials.ts';
import { SETTLE_MS } from '../../../../checkers/run/fault-excuses.ts';
import type { Recorder } from '../../../../history/recorder.ts';
import { formatWithCommas, plural } from '../../../../history/wording.ts';
import { createRandom } from '../../../../nemesis/random.ts';
import { resolveExecutionMode } from '../../../hosts/execution.ts';
import { hosts } from '../../../hosts/registry.ts';
import type { Plan } from '../../../plan/plan.ts';
import { seesCallsToOthers } from '../../../plan/requests/moments.ts';
import { RequestList, type PlannedScenario } from '../../../plan/requests/scenarios.ts';
import type { RunEvent } from '../events.ts';
import { startStatusPolls, type ExperimentOptions } from '../experiment/set-up.ts';
import { Stops } from '../experiment/stops.ts';
import type { RunHandle } from '../live.ts';
import { evaluateRules } from '../load/final-phase.ts';
import type { RunContext } from '../load/make-load.ts';
import { PerSecondStats } from '../load/per-second-stats.ts';
import { deriveStreamSeed } from '../seeds.ts';
import { Pacer, TrialsEnded } from './pacer.ts';
import { learnPause, runScenario, USUAL_TRIAL_COUNT } from './scenario-trials.ts';
import { Sender } from './sender.ts';
import { Strikes } from './strikes.ts';
import { TrialRunner } from './trial-runner.ts';
import type { RecordedFault } from '../../../../nemesis/index.ts';

/** The longest pause after a write is this share of `settle`. */
const PAUSE_SHARE = 0.1;
/** The usual number of passes through the list while the pause is learnt. */
const FIRST_PASSES = 6;

/** Resolves with the faults that were injected. */
export async function runTrials(
  plan: Plan,
  context: RunContext,
  options: ExperimentOptions,
): Promise<readonly RecordedFault[]> {
  const { liveControl, onEvent = () => {} } = options;
  const { timeline } = context;
  const stops = new Stops(plan, context, options, () => true);
  const reader = new TrialReader();
  const history: Recorder = {
    record(entry) {
      const op = stops.history.record(entry);
      reader.push(op);
      return op;
    },
  };
  const stage = { ...context, history };

  const seconds = options.onEvent && new PerSecondStats();
  let hasReply = false;
  const sender = new Sender(
    plan,
    stage,
    (completion, latency) => {
      if (!hasReply && completion.type === 'ok') onEvent({ kind: 'first-op', ms: timeline.now() });
      hasReply ||= completion.type === 'ok';
      seconds?.add(completion, latency);
    },
    (secret) => onEvent({ kind: 'secret', secret }),
  );
  const pacer = new Pacer(timeline, stops.loadSignal, {
    rate: plan.workload.rate,
    ...resolveExecutionMode(plan),
  });

  const statuses = startStatusPolls(plan, stage, stops.signal, liveControl && onEvent);
  const cancelLimit = timeline.setTimer(plan.time, stops.endEarly);
  stops.watchSteps();
  seconds?.start(timeline, (second) => onEvent({ kind: 'second', second, ms: timeline.now() }));
  liveControl?.onHandle(createRunHandle(stage, pacer, stops, onEvent));

  const faults: RecordedFault[] = [];
  try {
    await runScenarios(plan, { stage, reader, sender, pacer, faults, onEvent }).catch((error: unknown) => {
      if (!(error instanceof TrialsEnded)) throw error;
    });
    if (plan.checks.includes('settled-state') && !stops.signal.aborted)
      await evaluateRules({ ...stage, plan, signal: stops.signal });
    await statuses.stop();
    return faults;
  } finally {
    cancelLimit();
    stops.close();
    seconds?.stop();
    sender.close();
    await statuses.stop().catch(() => undefined);
  }
}

interface Parts {
  readonly stage: RunContext;
  readonly reader: TrialReader;
  readonly sender: Sender;
  readonly pacer: Pacer;
  readonly faults: RecordedFault[];
  readonly onEvent: (event: RunEvent) => void;
}

async function runScenarios(plan: Plan, parts: Parts): Promise<void> {
  const { stage, pacer, onEvent } = parts;
  const list = new RequestList(plan);
  const { firstPass, scenarios } = list;
  const runner = new TrialRunner({ ...parts, plan, list });
  const random = createRandom(deriveStreamSeed(plan, 'workload', 'times'));
  const strikes = new Strikes({
    ...parts,
    plan,
    runner,
    random: createRandom(deriveStreamSeed(plan, 'faults', 'nemesis')),
  });
  const strikeWrite = strikes.strikeWrite.bind(strikes);
  const context = { runner, pacer, random, strikeWrite, holdsReplies: seesCallsToOthers(plan) };
  const announce = (done: number, name: string, news?: string): void =>
    onEvent({ kind: 'scenario', done, total: scenarios.length, name, news, ms: stage.timeline.now() });

  if (hosts[plan.host].runs === 'running')
    onEvent({ kind: 'notice', text: volumeNotice(firstPass, scenarios) });
  stage.history.record({
    process: 'runner',
    type: 'info',
    f: 'scenarios',
    value: scenarios.map(({ scenario }) => scenario.name),
  });

  announce(0, '');
  runner.pause = await learnPause(firstPass, PAUSE_SHARE * (plan.settle ?? SETTLE_MS), runner);
  for (const [done, planned] of scenarios.entries()) {
    const report = (news?: string): void => announce(done, planned.scenario.name, news);
    report();
    const { proof, isDamaged, isVolatile } = await runScenario(planned, context, report);
    if (proof !== undefined) report('found a violation, which the verdict will show');
    if (isDamaged || isVolatile) return;
  }
}

function volumeNotice(firstPass: PlannedScenario, scenarios: readonly PlannedScenario[]): string {
  const count = scenarios.reduce(
    (sum, { requests }) => sum + USUAL_TRIAL_COUNT * requests.length,
    FIRST_PASSES * firstPass.requests.length,
  );
  const rounded = Number(count.toPrecision(2));
  return `sending about ${formatWithCommas(rounded)} requests for ${plural(scenarios.length, 'scenario')}, and more to confirm a difference; the data that they create stays on the server`;
}

/** The dashboard cannot start a fault, which might strike a reference. */
function createRunHandle(
  { history, timeline }: RunContext,
  pacer: Pacer,
  stops: Stops,
  onEvent: Parts['onEvent'],
): RunHandle {
  const setPaused = (paused: boolean): void => {
    if (!pacer.setPaused(paused)) return;
    history.record({ process: 'runner', type: 'info', f: paused ? 'workload.paused' : 'workload.resumed' });
    onEvent({ kind: 'workload', paused, ms: timeline.now() });
  };
  return {
    pauseWorkload: () => setPaused(true),
    resumeWorkload: () => setPaused(false),
    startFault: () => false,
    healFault() {},
    end: stops.endEarly,
  };
}
