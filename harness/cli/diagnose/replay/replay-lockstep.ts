/** Replays Maelstrom nodes in lockstep from a recording made without the tracer, and compares the messages. */
import { realpathSync } from 'node:fs';
import { relative } from 'node:path';
import { resolveExecutionMode } from '../../../hosts/execution.ts';
import { bodyText } from '../../../judge/explain/messages/diagram.ts';
import { firstDifferentMessage, type MessageDivergence } from '../../../judge/explain/messages/divergence.ts';
import { findMessageLog, type RecordedMessage } from '../../../judge/explain/messages/recorded.ts';
import { loadPlan, loadCatalogue, type Plan } from '../../../plan/index.ts';
import { runPlan } from '../../../run/plan/run.ts';
import { RunFolder } from '../../../store/run-folder.ts';
import { shellWord } from '../../../../platform/text/shell-words.ts';
import { elideMiddle, formatRunTime, plural } from '../../../../platform/text/text.ts';
import { EXIT, type ExitCode } from '../../exit-codes.ts';
import { addRunFolderTracking } from '../../failure.ts';
import { stdout } from '../../output.ts';
import { plainPrinter } from '../../../views/terminal/plain.ts';
import type { ExactReplayOptions } from './replay-exact.ts';
import { exitCodeForVerdict } from '../../verdict-exit.ts';

export async function replayInLockstep(
  { path }: RunFolder,
  plan: Plan,
  options: ExactReplayOptions,
): Promise<ExitCode> {
  const { out, signal, json, write } = options;
  // Resolve the path now, because the `latest` link will point to the new run.
  const run = new RunFolder(realpathSync(path));
  const isComparable = findMessageLog(run.history) !== undefined && (await wasInLockstep(run));
  const { folder, verdict } = await runPlan(plan, {
    avoidsTracer: isComparable,
    resultsFolder: out,
    signal,
    onEvent: addRunFolderTracking(plainPrinter(write, options)),
    reproduce: (folder) => [`faultline replay ${shellWord(relative(process.cwd(), folder) || '.')}`],
  });
  const parting = isComparable
    ? await firstDifferentMessage(run.messages, new RunFolder(folder).messages)
    : undefined;
  if (json) stdout.json({ folder, parting: parting ?? null, verdict });
  if (signal.aborted) return EXIT.interrupted;
  if (parting === undefined) {
    write('this run was recorded in lockstep, so it can be replayed message by message');
    return exitCodeForVerdict(verdict);
  }
  for (const line of firstDifferenceLines(parting)) write(line);
  return parting.recorded === undefined && parting.now === undefined ? EXIT.met : exitCodeForVerdict(verdict);
}

/** Returns whether the recorded run used lockstep mode. A real-time run has no message order to compare with. */
async function wasInLockstep({ plan }: RunFolder): Promise<boolean> {
  const loaded = loadPlan(plan, {}, await loadCatalogue([plan]));
  return 'plan' in loaded && resolveExecutionMode(loaded.plan).ordersMessages;
}

function firstDifferenceLines({ same, recorded, now }: MessageDivergence): readonly string[] {
  if (recorded === undefined && now === undefined)
    return [`the same ${plural(same, 'message')} in the same order`];
  return [
    `diverged from the recording after ${plural(same, 'message')}: a node uses its own timer, clock or random numbers`,
    `  recorded:  ${formatRecordedMessage(recorded)}`,
    `  now:       ${formatRecordedMessage(now)}`,
  ];
}

function formatRecordedMessage(one: RecordedMessage | undefined): string {
  if (one === undefined) return 'no further messages';
  const { src, dest, body } = one.message;
  return elideMiddle(`${formatRunTime(one.sent / 1e6)}  ${src} → ${dest}  ${bodyText(body)}`);
}
