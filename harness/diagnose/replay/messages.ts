/** Replays Maelstrom nodes in lockstep from a recording made without the tracer, and compares the messages. */
import { resolveExecutionMode } from '../../hosts/execution.ts';
import { firstDifferentMessage, type MessageDivergence } from '../../judge/explain/messages/divergence.ts';
import { findMessageLog } from '../../judge/explain/messages/recorded.ts';
import { loadCatalogue, loadPlan } from '../../plan/index.ts';
import { RunFolder } from '../../store/run-folder.ts';
import type { RunVerdict } from '../../store/verdict.ts';
import type { PlanRecording } from '../recording/plan-recording.ts';
import type { ReplayRequest } from './request.ts';

export interface MessageReplay {
  readonly kind: 'messages';
  readonly folder: string;
  /** Null if the recording has no order of messages to compare with. */
  readonly parting: MessageDivergence | null;
  readonly verdict: RunVerdict;
}

export async function replayMessages(
  recording: PlanRecording,
  request: ReplayRequest,
): Promise<MessageReplay> {
  const { run, plan } = recording;
  const isComparable = findMessageLog(run.history) !== undefined && (await wasInLockstep(run));
  const { folder, verdict } = await recording.record(plan, {
    ...request,
    purpose: 'replay',
    isNewRun: true,
    avoidsTracer: isComparable,
  });
  const parting = isComparable
    ? await firstDifferentMessage(run.messages, new RunFolder(folder).messages)
    : null;
  return { kind: 'messages', folder, parting, verdict };
}

async function wasInLockstep({ plan }: RunFolder): Promise<boolean> {
  const loaded = loadPlan(plan, {}, await loadCatalogue([plan]));
  return 'plan' in loaded && resolveExecutionMode(loaded.plan).ordersMessages;
}
