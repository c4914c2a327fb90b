/** Replays a simulation under Node.js's inspector, and stops in the user's code. */
import inspector from 'node:inspector';
import { pathToFileURL } from 'node:url';
import { builtModule } from '../../../platform/node/built.ts';
import { SetupError } from '../../../platform/node/setup-error.ts';
import { threadPool } from '../../../platform/node/thread-pool.ts';
import { nodeNames } from '../../plan/node-names.ts';
import type { SourcePlace } from '../../run/plan/source/locate.ts';
import { describeFrame } from '../../../platform/node/busy-stack.ts';
import { replayWithProbe, type ReplayProbe } from '../../run/plan/source/replay.ts';
import { citedOperations, targetsOf, type SourceTarget } from '../../run/plan/source/targets.ts';
import type { PlanRecording } from '../recording/plan-recording.ts';
import type { StopPointOptions } from './stop-point.ts';
import { sentencesOf } from '../../judge/story/wording.ts';

/** Chrome and VS Code look for this port. Whoever connects can run any code, so only loopback is offered. */
const DEFAULT_PORT = 9229;
const THREAD_MEMORY_BYTES = 2 ** 31;

export interface SimulationDebugOptions extends Pick<StopPointOptions, 'node' | 'at' | 'op'> {
  readonly port: number | undefined;
  readonly write: (line: string) => void;
}

/** Returns whether the replay was the recorded run. Blocks the thread until a debugger attaches, and while that has stopped it. */
export async function debugSimulation(
  recording: PlanRecording,
  options: SimulationDebugOptions,
): Promise<boolean> {
  const { port = DEFAULT_PORT, write } = options;
  const run = { plan: recording.plan, history: recording.run.history };
  if (inspector.url() !== undefined)
    throw new SetupError(
      'a debugger is already enabled for this process; run "faultline debug" in an ordinary terminal',
    );

  const targets = chosenTargets(recording, options);
  const thread = threadPool(builtModule(import.meta.url, 'locate-worker'), 1, THREAD_MEMORY_BYTES);
  const places = (await thread.run({ ...run, targets }).finally(() => thread.destroy())) as
    | readonly SourcePlace[]
    | undefined;
  if (places === undefined) return false;
  const { stop } =
    places.find(({ stop: one }) => one && (options.node ?? one.turn.node) === one.turn.node) ?? {};
  if (stop === undefined)
    throw new SetupError('none of your code ran there; choose an event with --op, or with --at and --node');
  for (const { text } of places.flatMap(({ facts }) => facts).flatMap(sentencesOf)) write(text);

  write(`The replay will stop on ${stop.turn.node}, in ${describeFrame(stop.frame)}.`);
  write('Waiting for a debugger: open chrome://inspect in Chrome, or attach to this port in VS Code.');
  // A separate wait would never end if a debugger had attached in between.
  inspector.open(port, '127.0.0.1', true);
  if (inspector.url() === undefined)
    throw new SetupError(`port ${port} is not free; choose another with --listen PORT`);

  const session = new inspector.Session();
  try {
    return await replayWithProbe(
      { ...run, signal: new AbortController().signal },
      stoppingProbe(session, stop),
    );
  } finally {
    session.disconnect();
    inspector.close();
  }
}

function chosenTargets(
  { plan, run, verdict }: PlanRecording,
  { node, at, op }: SimulationDebugOptions,
): readonly SourceTarget[] {
  const nodes = nodeNames(plan);
  if (node !== undefined && !nodes.includes(node))
    throw new SetupError(`the run has no node ${node}; its nodes are ${nodes.join(', ')}`);
  if (at === 'end') throw new SetupError('no code runs at the end of a simulation; give --at a time');
  if (op !== undefined) return citedOperations(run.history, { indexes: [op], values: [] });

  const ofFailure = at === undefined && verdict !== undefined ? targetsOf(run.history, verdict) : [];
  return ofFailure.length > 0
    ? ofFailure
    : [{ kind: 'time', time: typeof at === 'number' ? at * 1e6 : 0, node }];
}

/** A breakpoint of this process's own session stops the attached debugger too. */
function stoppingProbe(
  session: inspector.Session,
  { turn, frame }: NonNullable<SourcePlace['stop']>,
): ReplayProbe {
  const ignore = (): void => {};
  let turns = 0;
  session.connect();
  session.post('Debugger.enable');

  return {
    beforeTurn() {
      if (++turns !== turn.number) return;
      const { lineNumber, columnNumber = 0 } = frame.location;
      const place = { url: pathToFileURL(frame.file).href, lineNumber, columnNumber };
      session.post('Debugger.setBreakpointByUrl', place, (_, breakpoint) =>
        session.once('Debugger.paused', () => session.post('Debugger.removeBreakpoint', breakpoint)),
      );
    },
    onEntry: () => false,
    onStart: ignore,
    afterTurn: ignore,
    onSent: ignore,
    onRequest: ignore,
    onReply: ignore,
  };
}
