/** Judges a recorded run: checks its history, explains a violation, and decides whether the run has met its plan. */
import { isProgram } from '../../../systems/program.ts';
import { SUSPECT } from '../../../checkers/conclusion.ts';
import { detailsOf } from '../../../checkers/details.ts';
import type { SystemInvariants } from '../../../checkers/invariants/invariants.ts';
import type { CheckResult } from '../../../checkers/types.ts';
import { REFUSED_CALL_MESSAGE } from '../../../tracer/index.ts';
import { withLinearizableAnomalies } from '../../judge/findings/linearizable-kinds.ts';
import { explainFile } from '../../judge/explain/index.ts';
import { withLaterExplanations } from '../../judge/explain/later-findings.ts';
import { storedDecision, storedFindings } from '../../judge/findings.ts';
import { readTranslatedOps } from '../../judge/interpret/operations/read-translated.ts';
import { judge, type JudgeOptions } from '../../judge/judge.ts';
import type { SeenViolation } from '../../judge/online/online-protocol.ts';
import { caveatsOfLogs, caveatsOfPlan } from '../../judge/plan-caveats.ts';
import { planJudgeOptions } from '../../judge/plan-options.ts';
import { loadPlanWorkload, type Plan } from '../../plan/index.ts';
import { loadPlanSystem } from '../../plan/system/system-of.ts';
import { FORMAT_VERSION } from '../../store/format.ts';
import type { RunVerdict } from '../../store/verdict.ts';
import { withOnlineConfirmation, withUnknownResult } from './confirm.ts';
import { describeEnvironment } from './environment.ts';
import type { RecordedRun, RunOptions } from './executor.ts';
import { addStatementsToProofs } from './recorders/statement-log.ts';
import { simulatesOwnCode } from './source/own-code.ts';
import { withTracerCaveats } from './tracer-caveats.ts';
import { experimentOf } from '../../plan/experiment-kind.ts';
import type { Fact } from '../../judge/story/facts.ts';
import { logEpochOf } from '../../store/log-epoch.ts';

export async function judgeRun(
  plan: Plan,
  run: RecordedRun,
  invariants: SystemInvariants | undefined,
  options: RunOptions,
): Promise<RunVerdict> {
  const { folder, startedAt, programs } = run;
  const { interrupted, seen, interruptions = [] } = run.result;
  const system = await loadPlanSystem(plan.system);
  const { leaderRole } = system;
  const workload = await loadPlanWorkload(plan.workload);
  const judgeOptions = {
    ...planJudgeOptions(plan, system, workload),
    caveats: [...caveatsOfPlan(plan, system, workload), ...caveatsOfLogs(plan, folder.history)],
  };

  // Check.
  const checked = await checkHistory(run, { ...judgeOptions, ...(invariants && { invariants }) });

  // Explain. With a list of requests, the last kill belongs to another trial than the one that is shown.
  const kills = experimentOf(plan).name === 'list' ? [] : interruptions;
  const explainOptions = {
    leaderRole,
    init: 'none' as const,
    run: {
      facts: [...kills.map((kill): Fact => ({ kind: 'kill', ...kill })), ...remarksOn(plan, checked.checks)],
      logEpoch: logEpochOf(folder.path, { host: plan.host, started: startedAt.toISOString() }) ?? 0,
      isProgram: isProgram(system),
      awaitsCode: simulatesOwnCode(plan),
    },
  };
  const explanation = await explainFile(
    folder.history,
    checked.checks as readonly CheckResult[],
    {},
    explainOptions,
  );
  const readOps: Parameters<typeof withLinearizableAnomalies>[1] = (onOp) =>
    readTranslatedOps(folder.history, onOp, {});
  const checks = await withLinearizableAnomalies(checked.checks, readOps, judgeOptions);
  const shownChecks = withTracerCaveats(
    await addStatementsToProofs(checks, folder.history),
    plan,
    folder.path,
  );

  const shownExplanation =
    explanation === undefined || !simulatesOwnCode(plan) || options.namesLines === false
      ? explanation
      : await (
          await import('./source/locate.ts')
        ).withSourceLines({ ...options, plan, history: folder.history }, checks, explanation);

  // Decide.
  const result = { verdict: checked.verdict, checks, explanation };
  const policy = {
    plan,
    known: options.knownSignatures,
    divergence: await options.findDivergence?.(result, folder.history),
    // An interrupted run proves nothing.
    allowsUnknown: plan.onUnknown === 'pass' && !interrupted,
  };
  const findings = await withLaterExplanations(
    storedFindings(result, policy),
    checks as readonly CheckResult[],
    folder.history,
    explainOptions,
  );

  return {
    format: FORMAT_VERSION,
    plan: plan.name,
    seed: plan.seed,
    host: plan.host,
    started: startedAt.toISOString(),
    ...checked,
    ...storedDecision({ checks: shownChecks, explanation }, policy),
    findings,
    rate: plannedRateOf(plan),
    expect: plan.expect,
    interrupted,
    seen: seen === undefined ? null : recordedViolation(seen),
    explanation: shownExplanation ?? null,
    environment: describeEnvironment(programs),
    reproduce: [], // known once the run is among the results,
  };
}

/** The result is `unknown` if the host abandoned the run, or if the full check contradicts the one during the run. */
async function checkHistory(
  { folder, result: { seen, abandoned } }: RecordedRun,
  judgeOptions: JudgeOptions,
): Promise<Pick<RunVerdict, 'verdict' | 'ops' | 'checks'>> {
  const wasCallRefused = abandoned?.includes(REFUSED_CALL_MESSAGE) === true;
  const { verdict, ops, checks } = await judge(folder.history, { ...judgeOptions, wasCallRefused });
  return withUnknownResult(
    withOnlineConfirmation(seen, { verdict, ops, checks }),
    'lockstep',
    SUSPECT,
    abandoned,
  );
}

/** A mistake in the plan may be the whole cause of a violation, and a stricter rule may show its start. Some views show only the explanation. */
function remarksOn({ warnings = [] }: Plan, checks: RunVerdict['checks']): readonly Fact[] {
  const hints = detailsOf(checks, 'invariants')?.hints ?? [];
  return [
    ...hints.map((text): Fact => ({ kind: 'hint', text })),
    ...warnings.map((text): Fact => ({ kind: 'plan warning', text })),
  ];
}

/** Returns the requested rate, or null if the rate is unlimited or the plan lists operations with their times. */
function plannedRateOf({ workload }: Plan): number | null {
  return workload.operations === undefined && workload.rate !== Infinity ? workload.rate : null;
}

/** Omits the explanation, which the check of the full history supplies. */
function recordedViolation({
  checker,
  key,
  index,
  description,
}: SeenViolation): NonNullable<RunVerdict['seen']> {
  return { checker, key, index, description };
}
