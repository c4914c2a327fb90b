/** A run under the tracer, of a plan or a seed of `exec`, that can be replayed with tools. */
import { rmSync } from 'node:fs';
import {
  enableTracerReuse,
  readHolds,
  type HoldOptions,
  type ToolOptions,
  type TracerSummary,
} from '../../../tracer/index.ts';
import { nodeNames, type Plan } from '../../plan/index.ts';
import { runPlanWithoutChecking } from '../../run/plan/run.ts';
import { usesPlaceholderValues } from '../../run/plan/sandbox/surroundings.ts';
import { holdOptionsOf } from '../../run/command/hold-settings.ts';
import type { SavedCommand } from '../../run/command/saved-command.ts';
import { createTracedRuns } from '../../run/command/traced-runs.ts';

export interface Recording {
  readonly folder: string;
  readonly summary: TracerSummary;
  /** Undefined for a command. */
  readonly nodes: readonly string[] | undefined;
  /** Replays the run, and calls `use` with the folder of the replay, which is then removed. */
  replay<Result>(
    tools: ToolOptions,
    signal: AbortSignal,
    use: (folder: string) => Result | Promise<Result>,
  ): Promise<Result>;
  /** Gives later replays this machine's environment variables instead of stand-ins. Returns false if that changes nothing. */
  useOwnVariables(): boolean;
  close(): Promise<void>;
}

interface RecordingLocation {
  readonly folder: string;
  readonly summary: TracerSummary;
  /** The folder that holds the replays. */
  readonly resultsFolder: string;
}

export function createPlanRecording(plan: Plan, place: RecordingLocation): Recording {
  const { folder, resultsFolder } = place;
  const quiet = { isLatest: false, onEvent: () => undefined, reproduce: () => [] };
  return createRecording(place, nodeNames(plan), (usesOwnVariables) => async (tools, signal, use) => {
    const { path } = (
      await runPlanWithoutChecking(plan, {
        ...quiet,
        resultsFolder,
        signal,
        tools,
        recording: folder,
        usesOwnVariables,
      })
    ).folder;
    try {
      return await use(path);
    } finally {
      rmSync(path, { recursive: true, force: true });
    }
  });
}

/** `seedFolder` is the folder of the seed. It differs from the recording's folder for the seed's shrunk run. */
export function createCommandRecording(
  { argv, cwd, seed, settings }: SavedCommand,
  seedFolder: string,
  place: RecordingLocation,
): Recording {
  const { folder, summary, resultsFolder } = place;
  // The recording has no holds if the program noticed them.
  const holds: HoldOptions | undefined =
    summary.holds &&
    (folder === seedFolder
      ? holdOptionsOf(settings)
      : { list: readHolds(folder)?.held.map(({ hold }) => hold) ?? [] });
  return createRecording(
    { ...place, surroundings: seedFolder },
    undefined,
    (usesOwnVariables) => (tools, signal, use) => {
      const runs = createTracedRuns(settings, {
        parent: resultsFolder,
        cwd,
        recording: seedFolder,
        usesOwnVariables,
      });
      const located = holds && { ...holds, locates: tools.timeline !== undefined };
      return runs
        .runWithHolds(argv, seed, located, signal, (run) => use(run.folder), { tools })
        .finally(runs.close);
    },
  );
}

function createRecording(
  { folder, summary, surroundings = folder }: RecordingLocation & { readonly surroundings?: string },
  nodes: Recording['nodes'],
  replayWith: (usesOwnVariables: boolean) => Recording['replay'],
): Recording {
  let usesOwnVariables = false;
  return {
    folder,
    summary,
    nodes,
    replay: (...args) => replayWith(usesOwnVariables)(...args),
    useOwnVariables: () => !usesOwnVariables && (usesOwnVariables = usesPlaceholderValues(surroundings)),
    // Going back takes many replays, and a tracer that has served one starts the next much faster.
    close: enableTracerReuse(),
  };
}
