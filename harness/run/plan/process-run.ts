/** Executes and records a run on real processes, for any host that uses them. */
import { chosenInvariants } from '../../../checkers/invariants/choices.ts';
import { caveatEntry } from '../../../checkers/caveats.ts';
import { onlineChecks } from '../../../checkers/online-checks.ts';
import { createBranching } from '../../../nemesis/branching.ts';
import type { SystemTraits } from '../../../systems/contract.ts';
import { isProgram, type ProgramEnv } from '../../../systems/program.ts';
import type { Op } from '../../../history/op.ts';
import type { Entry, Recorder } from '../../../history/recorder.ts';
import { HistoryWriter } from '../../../history/writer.ts';
import type { Host, HostOptions } from '../../hosts/host.ts';
import { prepareSystem } from '../../hosts/prepare.ts';
import { SetupError } from '../../../platform/node/setup-error.ts';
import { resolveExecutionMode } from '../../hosts/execution.ts';
import { hosts } from '../../hosts/registry.ts';
import { loadPlanSystem } from '../../plan/system/system-of.ts';
import {
  attributeErrorToUserCode,
  catchUncaughtErrors,
  describeUserModules,
} from '../../plan/system/user-code.ts';
import { nodeNames, loadPlanWorkload, type Plan } from '../../plan/index.ts';
import { writeFileOperations, writeSendKinds } from '../../store/file-operations.ts';
import type { RunFolder } from '../../store/run-folder.ts';
import { runExperiment } from './experiment/index.ts';
import { importProcedures } from './experiment/procedures.ts';
import { hostEventToEntry, recordOverwrites, waitingEntry } from './recorders/host-events.ts';
import { LineFile } from './recorders/line-file.ts';
import { measureMachineLoad } from './recorders/machine-load.ts';
import { messageLine } from './recorders/message-line.ts';
import { OnlineRecorder } from './recorders/online-recorder.ts';
import { Inquiry } from './question.ts';
import { RealTime } from './real-time.ts';
import { recordMark } from './recorders/reached.ts';
import type { ExecutionResult, RunOptions } from './executor.ts';
import { deriveStreamSeed } from './seeds.ts';
import { onlineProgramInvariants } from '../../judge/program-invariants.ts';
import { OnlineThread } from '../../judge/online/online-thread.ts';
import type { SeenViolation } from '../../judge/online/online-protocol.ts';
import { shouldRecordStatuses, statusEntry } from './recorders/statuses.ts';
import { startupFaults } from './startup-faults.ts';
import { StatementLog } from './recorders/statement-log.ts';
import { recordTimeOrigin } from '../../store/about-run.ts';
import { machineTime } from '../../../platform/os/node-log.ts';
import { callsOtherKinds } from '../../plan/system/service.ts';
import { writeRequests } from '../../store/requests.ts';
import { storeJson } from '../../store/writer/files.ts';

/** In virtual time no check waits for the history's file, and each flush wakes the driver. */
const VIRTUAL_FLUSH_MS = 200;

type StartHost = (system: SystemTraits, options: HostOptions, plan: Plan) => Promise<Host>;

interface RunContext {
  readonly plan: Plan;
  readonly folder: RunFolder;
  readonly options: RunOptions;
  readonly timeline: RealTime;
  /** Ends the run early. */
  readonly stop: AbortController;
  /** Ends the run, which then rejects with the first such error. */
  fail(error: unknown): void;
  /** Makes the host report the statuses that it has collected, so that they precede the next op. */
  reportPrintedStatuses(): void;
}

interface CheckedHistory extends Recorder {
  /** Records something that happened `age` ms ago. */
  recordWithAge(entry: Entry, age: number): Op;
  length(): number;
  seenViolation(): SeenViolation | undefined;
  close(): Promise<void>;
}

export async function runInRealTime(
  startHost: StartHost,
  plan: Plan,
  folder: RunFolder,
  options: RunOptions,
): Promise<ExecutionResult> {
  const { onEvent, schedule, liveControl } = options;
  // `signal` ends the run early, on a user interrupt or a fatal error.
  const stop = new AbortController();
  const signal = AbortSignal.any([options.signal, stop.signal]);
  let failure: unknown;
  const fail = (error: unknown): void => {
    failure ??= error;
    stop.abort();
  };

  if (options.task !== undefined && hosts[plan.host].runs === 'running')
    throw new SetupError(
      'SQL scripts drop and create a fixed schema, so they do not run on a system with `at`',
    );
  const system = await loadPlanSystem(plan.system, 'real');
  const userCode = describeUserModules(plan);
  // For an external program, this is the sandbox process, so uncaught errors may come from the user's client code.
  if (isProgram(system)) catchUncaughtErrors(userCode, fail);
  await prepareSystem(system, plan.system);
  const workload = await loadPlanWorkload(plan.workload);
  const procedures = await importProcedures(plan);
  const { isVirtual } = resolveExecutionMode(plan);
  const timeline = new RealTime();
  if (!isVirtual) recordTimeOrigin(folder.path, machineTime() - timeline.now());
  let host: Host | undefined;
  const reportPrintedStatuses = (): void => host?.reportPrintedStatuses?.();
  const run: RunContext = { plan, folder, options, timeline, stop, fail, reportPrintedStatuses };
  const history = await openHistory(run, system, workload.model);
  const statements = new StatementLog(folder, timeline, fail);
  let strangers = 0;
  let result: unknown;
  let movedServer: string | undefined;
  let inquiry: Inquiry | undefined;
  try {
    const hostOptions = hostOptionsOf(run, history, () => strangers++);
    host = await startHost(system, hostOptions, plan);
    onEvent({ kind: 'up', ms: timeline.now() });
    inquiry = options.question && new Inquiry(options.question, host, timeline, stop, options.signal);
    const machine = measureMachineLoad();
    if (options.task !== undefined) {
      const { performTask } = await import('../sql/task.ts');
      result = await performTask(options.task, system, host.clientEnv(0, 0, 0) as ProgramEnv, signal);
    } else if (!signal.aborted && options.copy?.kind !== 'save') {
      // The first wait for a send starts the trace. This one never ends.
      if (plan.traceSends === true)
        void host.holdAt?.(
          { when: 'before', operation: 'send', nth: Number.MAX_SAFE_INTEGER },
          new AbortController().signal,
        );
      const logsRequests = callsOtherKinds(plan) && host.logRequests?.() !== undefined;
      const happened = await runExperiment(
        plan,
        { system, workload, host: inquiry?.host ?? host, timeline, history, statements },
        {
          signal,
          onEvent,
          onPhase: (phase, steps) => onEvent({ kind: 'phase', phase, steps }),
          schedule,
          liveControl,
          procedures,
          cutOff: options.cutOff,
          onFailure: (error) => fail(attributeErrorToUserCode(userCode, error)),
        },
      );
      // In virtual time the machine's load has no effect, and recording the load would make every history different.
      if (!isVirtual) history.record(machine());
      storeJson(folder.schedule, happened);
      writeSendKinds(folder, host.sendKinds?.());
      if (logsRequests) writeRequests(folder.path, host.logRequests!()!);
      writeFileOperations(folder, (await host.fileTraces?.()) ?? {});
    }
  } catch (error) {
    const wasStartInterrupted = host === undefined && options.signal.aborted;
    if (!wasStartInterrupted) fail(error);
  } finally {
    await inquiry?.finish().catch(fail);
    if (!options.signal.aborted) await host?.findMovedServer?.().then((node) => (movedServer = node), fail);
    await saveMessageLog(host, run).catch(fail);
    reportPrintedStatuses();
    await host?.stop();
    if (strangers > 0) history.record({ process: 'host', type: 'info', f: 'strangers', value: strangers });
    statements.close();
    await history.close();
  }
  // What the experiment makes of the command's effects does not matter.
  if (inquiry?.answer)
    return { interrupted: options.signal.aborted, seen: undefined, answer: inquiry.answer };
  if (movedServer !== undefined) return { interrupted: options.signal.aborted, seen: undefined, movedServer };
  if (failure !== undefined) throw failure;
  return { interrupted: options.signal.aborted, seen: history.seenViolation(), result };
}

/** Opens the history's file, and starts the online checks that follow it. */
async function openHistory(
  run: RunContext,
  system: SystemTraits,
  model: Parameters<typeof onlineChecks>[0]['model'],
): Promise<CheckedHistory> {
  const { plan, folder, timeline, stop, fail } = run;
  const { onEvent, liveControl } = run.options;
  const { isVirtual } = resolveExecutionMode(plan);
  const ms = (): number => timeline.now();
  let seenViolation: SeenViolation | undefined;
  /** How many ms ago the status that is being recorded was printed. */
  let statusAge = 0;
  const file = new HistoryWriter(
    folder.history,
    () => Math.round((timeline.now() - statusAge) * 1e6),
    fail,
    (appended) => watch?.onAppended(appended),
  );
  if (isVirtual) file.flushDelay = VIRTUAL_FLUSH_MS;
  // Flush the history to the run folder even if the harness exits unexpectedly.
  const keep = (): void => file.flush();
  process.on('exit', keep);
  const invariants =
    (await onlineProgramInvariants(plan)) ?? chosenInvariants(system.invariants, plan.system.invariants);
  const onlineOptions = { checks: plan.checks, system: plan.system.name, isolation: plan.isolation };
  const onViolation = (violation: SeenViolation): void => {
    seenViolation = violation;
    onEvent({ kind: 'violation', violation, ms: ms(), stops: plan.onViolation === 'stop' });
    if (plan.onViolation !== 'stop') return;
    if (liveControl?.mayEnd === undefined) stop.abort();
    else void liveControl.mayEnd(violation).then((ends) => ends && stop.abort(), fail);
  };
  const checks = onlineChecks({ ...onlineOptions, model, invariants });
  // In virtual time, checking cannot delay the workload, so the online checks need no separate thread.
  const checked = checks && isVirtual ? new OnlineRecorder(file, checks, onViolation) : file;
  const recordWithAge = (entry: Entry, age: number): Op => {
    statusAge = age;
    return checked.record(entry);
  };
  const watch =
    checks && !isVirtual
      ? new OnlineThread(
          {
            ...onlineOptions,
            file: folder.history,
            workload: plan.workload,
            plan,
            tells: liveControl !== undefined,
            leaderRole: system.leaderRole,
          },
          {
            onViolation,
            onLost: (reason) => onEvent({ kind: 'watch-lost', reason, ms: ms() }),
            onFailure: fail,
            onProgress: (progress) => onEvent({ kind: 'watched', progress, recorded: file.length, ms: ms() }),
            onExplained: (explanation) => onEvent({ kind: 'explained', explanation, ms: ms() }),
          },
        )
      : undefined;
  return {
    record(entry) {
      run.reportPrintedStatuses();
      return recordWithAge(entry, 0);
    },
    recordWithAge,
    length: () => file.length,
    seenViolation: () => seenViolation,
    async close() {
      file.close();
      process.off('exit', keep);
      await watch?.close();
    },
  };
}

/** Tells the host what to start, and turns its reports into ops of the history and events of the run. */
function hostOptionsOf(
  run: RunContext,
  history: CheckedHistory,
  onForeignConnection: () => void,
): HostOptions {
  const { plan, folder, options, timeline, stop, fail } = run;
  const { onEvent } = options;
  const ms = (): number => timeline.now();
  const exited = new Set<string>();
  return {
    system: plan.system.name,
    bugs: plan.system.bugs,
    options: plan.system.options,
    nodes: nodeNames(plan),
    directory: folder.nodes,
    seed: deriveStreamSeed(plan, 'nodes', 'nodes'),
    branching: createBranching(plan.branches, ms),
    onEvent: (event) => {
      history.record(hostEventToEntry(event));
      onEvent({ kind: 'host', event, ms: ms() });
      // A node that exited by itself is never restarted, so end the run once all nodes have exited.
      if (event.state === 'exited') exited.add(event.node);
      if (exited.size === plan.system.nodes) stop.abort();
    },
    onWaiting: (...wait) => history.record(waitingEntry(plan, ...wait)),
    onOverwrite: recordOverwrites(plan, (entry) => history.record(entry)),
    onCaveat: (caveat) => history.record(caveatEntry(caveat)),
    onStopped: (node) => history.record({ process: 'host', type: 'info', f: 'node.stopped', node }),
    onRestarted: (node) => history.record({ process: 'host', type: 'info', f: 'node.restarted', node }),
    signal: options.signal,
    marks: plan.require.marks ?? [],
    onMark: (mark, node) => recordMark(history, mark, node),
    onStatus: (node, status, age = 0) => {
      if (shouldRecordStatuses(plan)) history.recordWithAge(statusEntry(node, 'up', status), age);
    },
    onPrograms: (programs) => onEvent({ kind: 'programs', programs }),
    position() {
      run.reportPrintedStatuses();
      return { index: history.length(), time: Math.round(ms() * 1e6) };
    },
    onNotice: (text) => onEvent({ kind: 'notice', text }),
    onAttached: (prefix) =>
      history.record({ process: 'host', type: 'info', f: 'attached', value: { prefix } }),
    onLost: (reason) => {
      history.record({ process: 'host', type: 'info', f: 'lost', error: reason });
      stop.abort();
    },
    onSetupError: fail,
    onForeignConnection,
    now: ms,
    runStartupPhase: plan.startup && startupFaults(plan, { timeline, history, onEvent }),
    onProtocolError: (node, description) => {
      history.record({ process: 'host', type: 'info', f: 'node.misfit', node, error: description });
      onEvent({ kind: 'misfit', node, what: description, ms: ms() });
    },
  };
}

/** Writes the messages between nodes to the run folder, for hosts that provide them only at the end. */
async function saveMessageLog(host: Host | undefined, { folder, timeline }: RunContext): Promise<void> {
  const messages = await host?.messages?.();
  if (messages === undefined) return;
  const start = performance.now() - timeline.now();
  const nanoseconds = (ms: number): number => Math.max(0, Math.round((ms - start) * 1e6));
  let failure: unknown;
  const file = new LineFile(folder.messages, Infinity, (error) => (failure = error));
  for (const { fate, sent, at, message, process } of messages)
    file.write(messageLine(fate, nanoseconds(sent), nanoseconds(at), message, process));
  file.close();
  if (failure !== undefined) throw failure;
}
