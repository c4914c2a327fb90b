/** Runs a recorded simulation again, to list what no folder holds: every message, mark and change of state. */
import { observeSample } from '../../../checkers/invariants/breaches.ts';
import type { Op } from '../../../history/op.ts';
import { readHistory } from '../../../history/reader.ts';
import { createOpFromEntry } from '../../../history/recorder.ts';
import type { RecordedMessage } from '../../judge/explain/messages/recorded.ts';
import { loadModuleSystem } from '../../hosts/system.ts';
import { storedBody, messageJson } from '../../run/plan/recorders/message-line.ts';
import { runSimulation } from '../../run/plan/simulation.ts';
import { isSameOp } from '../../run/plan/source/replay.ts';
import type { PlanRecording } from '../recording/plan-recording.ts';
import { ChangeFilter } from './changes.ts';
import type { DetailSpans } from './detail-spans.ts';
import type { TraceEvent } from './event.ts';
import { messageEvent } from './messages.ts';
import { historyEvents } from './recorded.ts';
import { StateTracker, type StatusEvent } from './states.ts';
import { secretsOf } from '../../secrets/secrets.ts';

/**
 * Calls `add` with the events of the run, in no particular order, and with details only for `spans`, if given. Returns
 * false if the replay is not the recorded run.
 */
export async function simulateEvents(
  { plan, run, verdict, findings }: Pick<PlanRecording, 'plan' | 'run' | 'verdict' | 'findings'>,
  signal: AbortSignal,
  add: (event: TraceEvent) => void,
  spans?: DetailSpans,
): Promise<boolean> {
  const { marks = {}, invariants = [] } = await loadModuleSystem(plan.system.name);
  // The run saw these broken in a sample. Here they see every state, which shows when they broke.
  const watched = new Set(
    invariants
      .map((create) => create())
      .filter(({ name }) => findings.some(({ checker, kind }) => checker === 'invariants' && kind === name)),
  );
  const secrets = secretsOf(plan);
  const recorded = readHistory(run.history)[Symbol.iterator]();
  const diverged = new AbortController();
  const starts = new Map<string, number>();
  const opOrders: number[] = [];
  const latest = new Map<string, StatusEvent>();
  const changes = new ChangeFilter(new StateTracker((text) => secrets.hide(text)), spans, (event) => {
    latest.set(event.nodes[0]!, event);
    if (event.changed.length > 0) add(event);
  });
  const isShown = (time: number): boolean => spans?.overlaps(time) ?? true;
  let order = 0;
  // A mark follows the change of state of its handler, so that the states at its row show what it announces.
  const reached: TraceEvent[] = [];
  const addMarks = (): void => {
    while (reached.length > 0) add({ ...reached.shift()!, order: order++ });
  };
  let now = (): number => 0;
  const record = (op: Op): Op => {
    if (!isSameOp(op, recorded.next().value as Op | undefined)) diverged.abort();
    opOrders.push(order++);
    const status = op.f === 'node.status' && spans === undefined ? latest.get(op.node!) : undefined;
    if (status !== undefined)
      add({ ...status, time: op.time, text: 'unchanged', changed: [], order: order++, op });
    return op;
  };
  try {
    await runSimulation(plan, {
      recorder(time) {
        now = time;
        return { record: (entry) => record(createOpFromEntry(opOrders.length, time(), entry)) };
      },
      // The checks matter only if they ended the run.
      checksOnline: verdict?.seen !== null,
      signal: AbortSignal.any([signal, diverged.signal]),
      onEvent: () => undefined,
      onFate(fate, sentMs, src, dest, body, process) {
        const sent = Math.round(sentMs * 1e6);
        if (!isShown(sent) && !isShown(now())) return;
        const message = JSON.parse(
          secrets.hideInJson(messageJson(src, dest, storedBody(plan, body))),
        ) as RecordedMessage['message'];
        add(
          messageEvent(
            { sent, at: now(), fate, message, ...(process !== undefined && { process }) },
            order++,
          ),
        );
      },
      onChange(node, state, status) {
        changes.push({ node, state, status, time: now(), order: order++ });
        if (status === undefined) starts.set(node, (starts.get(node) ?? 0) + 1);
        for (const invariant of watched) {
          const copy = status && (JSON.parse(JSON.stringify(status)) as typeof status);
          const broken = observeSample(invariant, {
            node,
            incarnation: starts.get(node) ?? 0,
            isPrinted: true,
            time: now(),
            index: opOrders.length,
            state,
            status: copy,
          });
          if (broken === undefined) continue;
          watched.delete(invariant);
          spans?.addTurn(now());
          changes.flush();
          const text = secrets.hide(`${invariant.name} is broken: ${broken.what}`);
          add({
            time: now(),
            kind: 'event',
            nodes: broken.nodes,
            text,
            invariant: invariant.name,
            order: order++,
          });
        }
        addMarks();
      },
      onMark(node, mark) {
        if (!isShown(now())) return;
        const text = Object.hasOwn(marks, mark) ? `${mark}: ${marks[mark]}` : mark;
        reached.push({ time: now(), kind: 'mark', nodes: [node], text, mark });
      },
      onLog(node, _, event, data) {
        if (!isShown(now())) return;
        const text = secrets.hide(plan.system.described ? event : `${event} ${JSON.stringify(data)}`);
        add({ time: now(), kind: 'log', nodes: [node], text, order: order++ });
      },
    });
    changes.flush();
    addMarks();
    signal.throwIfAborted();
    if (diverged.signal.aborted || recorded.next().done !== true) return false;
  } finally {
    recorded.return(undefined);
  }
  for (const event of historyEvents(() => readHistory(run.history), opOrders, spans))
    if (event.kind !== 'status') add(event);
  return true;
}
