/**
 * Executes a run whose nodes are external programs in a child process, which is sandboxed if the machine allows
 * (`platform/sandbox/enter.ts`). This module relays the child's events and forwards commands to the child.
 */
import type { SandboxProcess } from '../../../hosts/definition.ts';
import { sandboxEnvironment } from '../../../../platform/sandbox/enter.ts';
import { withoutRedirectingVariables } from '../../../../platform/sandbox/environment.ts';
import { MAX_OUTPUT_BYTES } from '../../../../platform/os/output-limit.ts';
import { EPOCH } from '../../../../tracer/index.ts';
import { resolveExecutionMode } from '../../../hosts/execution.ts';
import { hosts } from '../../../hosts/registry.ts';
import {
  MissingFunctionError,
  ProgramSetupError,
  SetupError,
} from '../../../../platform/node/setup-error.ts';
import { isSystemPath } from '../../../hosts/system-path.ts';
import type { Plan } from '../../../plan/index.ts';
import { connect, deserializeError, type Peer, type SerializedError } from '../../../../platform/node/rpc.ts';
import { describeFailure } from '../../../../platform/text/failure-cause.ts';
import type { RunHandle } from '../live.ts';
import { startContainedSandbox } from './contained-sandbox.ts';
import { isSandboxReusable } from './reusable-sandbox.ts';
import type { ExecutionResult, RunExecutor, RunOptions } from '../executor.ts';
import type { RunRequest, SandboxApi, SandboxOwner } from './sandbox-protocol.ts';
import { startSandbox } from './sandbox-process.ts';
import { buildSandboxRun, sandboxStartForPlan } from './sandbox-run-of.ts';
import { setUpSandbox } from './sandbox-setup.ts';
import { recordSurroundings } from './surroundings.ts';
import { protectUserFiles, tracedUserFiles } from './user-files.ts';
import { saveWritesAsMessages } from '../recorders/program-writes.ts';
import { secretsOf } from '../../../secrets/secrets.ts';
import { withoutAddresses } from '../inherited-addresses.ts';
import { appendLines } from '../../../store/writer/files.ts';

/** How many characters of the sandbox's output are kept to explain a crash. */
const OUTPUT_TAIL_CHARS = 20_000;
/** Time in ms for the sandbox to exit after an interrupt. Needed if a client module is stuck in an endless loop. */
const END_TIMEOUT_MS = 15_000;
/**
 * A copy is prepared this much before the start of a virtual clock, or its data would come from the future. The clients' clock
 * moves too, because servers refuse a signature or a token from another time.
 */
const BACKDATING_SECONDS = 3600;

export const sandboxExecutor: RunExecutor = async (plan, folder, options) => {
  const { signal, schedule, onEvent } = options;
  // Ignore the dashboard in a deterministic run: its commands arrive in real time, so the run could not be repeated.
  const live = resolveExecutionMode(plan).isDeterministic ? undefined : options.liveControl;
  const sandbox = await startSandboxFor(plan, folder.path, options);
  if (sandbox === undefined) {
    appendLines(folder.history, '');
    return { interrupted: true, seen: undefined };
  }
  const { secrets = secretsOf(plan) } = options;
  if (sandbox.plan.system.launches !== undefined) secrets.add(sandbox.plan.system);
  const output = captureOutput(sandbox, folder.clientLog);
  let executionResult: ExecutionResult | undefined;
  let failure: SerializedError | undefined;
  const peer: Peer<SandboxApi> = connect<SandboxApi, SandboxOwner>(sandbox.channel, {
    calls: { mayEnd: (violation) => live?.mayEnd?.(violation) ?? true },
    events: {
      event: onEvent,
      controllable: () => live?.onHandle(forwardingRunHandle(peer)),
      over: (result) => void (executionResult = result),
      failed: (error) => void (failure = secrets.hideIn(error)),
    },
  });
  let endTimer: NodeJS.Timeout | undefined;
  const end = (): void => {
    void peer.emit('interrupt');
    endTimer = setTimeout(() => {
      executionResult ??= { interrupted: true, seen: undefined };
      sandbox.kill();
    }, END_TIMEOUT_MS);
  };
  signal.addEventListener('abort', end, { once: true });
  void peer.emit('run', {
    plan: sandbox.plan,
    schedule,
    task: options.task,
    copy: options.copy,
    cutOff: options.cutOff,
    question: options.question,
    folder: folder.path,
    log: options.log ?? [],
    isLive: live !== undefined,
    asks: live?.mayEnd !== undefined,
  });
  if (signal.aborted) end();
  const { how, abandoned: reason, mistake } = await sandbox.whenEnded;
  signal.removeEventListener('abort', end);
  clearTimeout(endTimer);
  peer.close(new Error('the sandbox has ended'));
  if (options.tools?.timeline?.hasWrites === true) saveWritesAsMessages(folder, secrets);
  if (reason !== undefined) {
    const realTimeHost = (await hosts.netns.available?.())?.available === false ? 'proxies' : 'netns';
    const advice =
      hosts[plan.host].runs === 'maelstrom' ? 'run it without lockstep' : `use --host ${realTimeHost}`;
    return {
      interrupted: signal.aborted,
      seen: undefined,
      abandoned: `${reason}; lockstep cannot repeat that, so ${advice}`,
    };
  }
  if (failure?.code === MissingFunctionError.code) throw new MissingFunctionError(failure.message);
  if (failure?.code === ProgramSetupError.code) throw new ProgramSetupError(failure.message);
  if (failure !== undefined)
    throw failure.name === 'SetupError' ? new SetupError(failure.message) : deserializeError(failure);
  if (mistake !== undefined && executionResult?.seen === undefined && !signal.aborted)
    throw new SetupError(mistake);
  if (executionResult !== undefined) return { ...executionResult, interrupted: signal.aborted };
  const availability = await hosts[plan.host].available?.({
    hasImages: sandbox.plan.system.launches !== undefined,
  });
  if (availability?.available === false)
    throw new SetupError(`host ${plan.host} is not available: ${availability.why}`);
  throw new Error(secrets.hide(describeFailure(`the sandbox ended unexpectedly (${how})`, output())));
};

/** Returns the sandbox with the plan to send to it, or undefined if the run was interrupted first. */
async function startSandboxFor(
  givenPlan: Plan,
  folder: string,
  options: RunOptions,
): Promise<(SandboxProcess & Pick<RunRequest, 'plan'>) | undefined> {
  const setup = await setUpSandbox(givenPlan, options).catch((error: unknown) => {
    if (!options.signal.aborted) throw error;
  });
  if (setup === undefined) return undefined;
  const { container } = setup;
  const isShipped = givenPlan.system.described === undefined && !isSystemPath(givenPlan.system.name);
  const isTraced = 'spawn' in sandboxStartForPlan(givenPlan);
  const { plan, env, alias, referenceTime, startTime } = recordSurroundings(
    { plan: setup.plan, env: withoutRedirectingVariables(sandboxEnvironment(), { isShipped }) },
    { ...options, folder, isTraced },
  );
  const isReusable = isTraced && options.task === undefined && (await isSandboxReusable(setup.plan));
  const userFiles = isTraced ? tracedUserFiles(setup.plan, folder, alias, options) : undefined;
  const { covers, wrapper } = isTraced || container ? {} : await protectUserFiles(plan, folder, options);
  const tools = { ...(options.tools ?? { dumps: true }), userFiles };
  const request = {
    plan,
    run: {
      ...buildSandboxRun(plan, folder, options),
      isReusable,
      alias,
      referenceTime,
      startTime: options.copy?.kind === 'save' ? (startTime ?? EPOCH) - BACKDATING_SECONDS : startTime,
      tools,
      covers,
    },
    env: hosts[plan.host].sharesNetwork ? withoutAddresses(env, plan, options) : env,
  };
  return {
    ...(container ? startContainedSandbox(container, request) : await startSandbox(request, wrapper)),
    plan,
  };
}

/** Returns a handle that forwards dashboard commands to the sandbox. */
function forwardingRunHandle(sandbox: Peer<SandboxApi>): RunHandle {
  return {
    pauseWorkload: () => void sandbox.emit('command', 'pauseWorkload'),
    resumeWorkload: () => void sandbox.emit('command', 'resumeWorkload'),
    healFault: () => void sandbox.emit('command', 'healFault'),
    end: () => void sandbox.emit('command', 'end'),
    // Report that the fault did not start if the sandbox has already ended.
    startFault: (entry) => sandbox.call('startFault', entry).catch(() => false),
  };
}

/** Appends the sandbox's output, mostly that of client programs, to `file`. Returns a function that gives its last lines. */
function captureOutput({ output }: SandboxProcess, file: string): () => readonly string[] {
  let tail = '';
  let size = 0;
  for (const stream of output) {
    stream.setEncoding('utf8').on('data', (chunk: string) => {
      tail = (tail + chunk).slice(-OUTPUT_TAIL_CHARS);
      if (size > MAX_OUTPUT_BYTES) return;
      size += Buffer.byteLength(chunk);
      appendLines(
        file,
        size > MAX_OUTPUT_BYTES ? '\n[faultline: output beyond 64 MiB is not kept]\n' : chunk,
      );
    });
  }
  return () => tail.split('\n');
}
