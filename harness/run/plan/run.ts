/**
 * Runs a plan and produces a verdict: records an experiment on the plan's host in a folder, then checks the recorded
 * history.
 *
 * The execution phase only records, and the judge only reads what was recorded.
 */
import type { CheckResult } from '../../../checkers/types.ts';
import type { HostStart } from '../../hosts/definition.ts';
import { REFUSED_CALL_MESSAGE, stackLines } from '../../../tracer/index.ts';
import { hosts } from '../../hosts/registry.ts';
import type { ProgramVersion } from '../../../systems/program.ts';
import { isSystemPath, systemDisplayPath, systemPathFor } from '../../hosts/system-path.ts';
import { loadPlanSystem } from '../../plan/system/system-of.ts';
import { nodeNames, runsPrograms, stringifyPlan, loadPlanWorkload, type Plan } from '../../plan/index.ts';
import { metadataText } from '../../store/about-run.ts';
import { createRunFolder, type RunFolder } from '../../store/run-folder.ts';
import { followUpCommands } from '../../store/follow-up-commands.ts';
import type { RunVerdict } from '../../store/verdict.ts';
import { describeEnvironment, faultlineBuild } from './environment.ts';
import { withOnlineConfirmation, withUnknownResult } from './confirm.ts';
import { dropIrrelevantDumps, unwindRunStacks, addExceptionStacks } from './sandbox/dumps.ts';
import { withTracerWarnings } from './tracer-warnings.ts';
import { recordInputs } from './sandbox/inputs.ts';
import type { ExecutionResult, RunExecutor, RunOptions } from './executor.ts';
import type { SeenViolation } from '../../judge/online/online-protocol.ts';
import { recordProject } from './sandbox/surroundings.ts';
import { hideInLogs, hideInQuotes } from './recorders/log-secrets.ts';
import { MessageSecrets } from '../../plan/secrets/message-secrets.ts';
import { addStatementsToProofs } from './recorders/statement-log.ts';
import { makeNamesPortable } from '../../store/portable-names.ts';
import { dependencyOf } from '../../plan/system/service.ts';
import { hasImages } from '../../plan/system/fields/container-fields.ts';
import { removeRequests } from '../../store/requests.ts';

export interface RunOutcome {
  readonly folder: string;
  readonly verdict: RunVerdict;
}

/** Returns the execution phase of a run, which is loaded lazily. */
async function loadExecutor(start: HostStart): Promise<RunExecutor> {
  switch (start.kind) {
    case 'simulation':
      return (await import('./simulated-run.ts')).simulationExecutor;
    case 'maelstrom':
      return (await import('./stdio-run.ts')).stdioExecutor;
    case 'sandbox':
      return (await import('./sandbox/sandboxed-run.ts')).sandboxExecutor;
    case 'direct': {
      const { runInRealTime: realRun } = await import('./process-run.ts');
      return (...run) => realRun((_system, options) => start.host(options), ...run);
    }
  }
}

/**
 * Runs a validated plan. Rejects only if the harness fails (a full disk, a node that does not start). In that case,
 * everything the run started has been stopped, and the recorded files stay in the folder.
 */
export async function runPlan(plan: Plan, options: RunOptions): Promise<RunOutcome> {
  // Load the modules of invariants first, so that a mistake in one costs no run.
  const invariants = plan.checks.includes('invariants')
    ? await (await import('../../judge/program-invariants.ts')).programInvariants(plan)
    : undefined;
  const { folder, startedAt, programs, result: ending } = await runPlanWithoutChecking(plan, options);
  const { interrupted, seen, abandoned } = ending;
  recordInputs(plan, programs, folder);
  options.onEvent({ kind: 'judging', ops: 0 });
  // Load the judge only after the run, so that loading does not delay the first operation.
  const { judge } = await import('../../judge/judge.ts');
  const { planJudgeOptions } = await import('../../judge/plan-options.ts');
  const { explainFile } = await import('../../judge/explain/index.ts');
  const { readTranslatedOps: readMeant } =
    await import('../../judge/interpret/operations/read-translated.ts');
  const { withLinearizableAnomalies } = await import('../../judge/explain/anomalies.ts');
  const { withLaterExplanations } = await import('../../judge/explain/later-findings.ts');
  const { storedDecision, storedFindings } = await import('../../judge/findings.ts');
  const system = await loadPlanSystem(plan.system);
  const judgeOptions = planJudgeOptions(plan, system, await loadPlanWorkload(plan.workload));
  const checked = await judge(folder.history, {
    ...judgeOptions,
    ...(invariants && { invariants }),
    wasCallRefused: abandoned?.includes(REFUSED_CALL_MESSAGE) === true,
  });
  const {
    torn: _,
    format: __,
    changes: ___,
    ...judgeResult
  } = withUnknownResult(withOnlineConfirmation(seen, checked), 'lockstep', abandoned);
  const explanation = await explainFile(
    folder.history,
    judgeResult.checks as readonly CheckResult[],
    {},
    { leaderRole: system.leaderRole },
  );
  const checks = await withLinearizableAnomalies(
    judgeResult.checks,
    (onOp) => readMeant(folder.history, onOp, {}),
    judgeOptions,
  );
  const result = { verdict: judgeResult.verdict, checks, explanation };
  const policy = {
    plan,
    known: options.knownSignatures,
    divergence: await options.findDivergence?.(result, folder.history),
    // An interrupted run proves nothing.
    allowsUnknown: plan.onUnknown === 'pass' && !interrupted,
  };
  const findings = storedFindings(result, policy);
  const shownChecks = withTracerWarnings(
    await addStatementsToProofs(checks, folder.history),
    plan,
    folder.path,
  );
  const secrets = new MessageSecrets(plan.system);
  const judged: RunVerdict = {
    format: 1,
    plan: plan.name,
    seed: plan.seed,
    host: plan.host,
    started: startedAt.toISOString(),
    ...judgeResult,
    ...storedDecision({ checks: shownChecks, explanation }, policy),
    findings: await withLaterExplanations(findings, checks as readonly CheckResult[], folder.history, {
      leaderRole: system.leaderRole,
    }),
    rate: plannedRateOf(plan),
    expect: plan.expect,
    interrupted,
    seen: seen === undefined ? null : recordedViolation(seen),
    explanation: explanation === undefined ? null : { ...explanation, sentences: [...explanation.sentences] },
    environment: describeEnvironment(programs),
    reproduce: [...followUpCommands(folder, options.reproduce(folder.path))],
  };
  const verdict = hideInQuotes(judged, secrets);
  // Delete the nodes' data after a valid run of a program: it is large, and useful only for explaining a failure.
  if (runsPrograms(plan.host) && judgeResult.verdict === 'valid') folder.dropData(nodeNames(plan));
  if (runsPrograms(plan.host)) makeNamesPortable(folder.nodes);
  if (judgeResult.verdict === 'valid') removeRequests(folder.path);
  dropIrrelevantDumps(folder.path, verdict);
  addExceptionStacks(folder.path, verdict);
  if (options.unwindsStacks !== false) await unwindRunStacks(folder.path);
  hideInLogs(folder, secrets);
  const save = (): void => folder.write(folder.verdict, `${JSON.stringify(verdict, null, 2)}\n`);
  save();
  const reproduced = await options.confirm?.(folder.path, verdict);
  if (reproduced !== undefined) {
    verdict.reproduced = reproduced;
    save();
  }
  options.onEvent({ kind: 'judged', verdict, folder: folder.path });
  return { folder: folder.path, verdict };
}

interface RecordedRun {
  readonly folder: RunFolder;
  readonly startedAt: Date;
  readonly programs: readonly ProgramVersion[];
  readonly result: ExecutionResult;
}

/** Runs a plan without checking its history. */
export async function runPlanWithoutChecking(plan: Plan, options: RunOptions): Promise<RecordedRun> {
  const startedAt = new Date();
  const folder = createRunFolder(options.resultsFolder, plan.name, plan.seed, startedAt, options.isLatest);
  const { name } = plan.system;
  const module = isSystemPath(name)
    ? { fromFolder: systemPathFor(name, folder.path), fromProject: systemDisplayPath(name) }
    : undefined;
  folder.write(folder.metadata, metadataText(faultlineBuild(), module));
  folder.write(folder.plan, stringifyPlan(plan, folder.path));
  recordProject(plan, folder.path);
  const nodes = nodeNames(plan);
  options.onEvent({ kind: 'started', plan, nodes, folder: folder.path });
  const executor = await loadExecutor(hosts[plan.host].start);
  const { described } = plan.system;
  const setsUpServer =
    !hasImages(described) &&
    Object.values(described?.kinds ?? {}).some((kind) => dependencyOf(kind)?.program.setup !== undefined);
  const running =
    (plan.fromCopy ?? setsUpServer)
      ? (await import('./sandbox/from-copy.ts')).createClusterCopyExecutor(executor)
      : executor;
  const programs: ProgramVersion[] = [];
  const onEvent: RunOptions['onEvent'] = (event) => {
    if (event.kind === 'programs') programs.push(...event.programs);
    options.onEvent(event);
  };
  try {
    return { folder, startedAt, programs, result: await running(plan, folder, { ...options, onEvent }) };
  } catch (error) {
    hideInLogs(folder, new MessageSecrets(plan.system));
    // A node may have crashed as it started.
    const dumps = options.unwindsStacks === false ? [] : await unwindRunStacks(folder.path);
    for (const text of stackLines(dumps, folder.path)) options.onEvent({ kind: 'notice', text });
    throw error;
  }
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
