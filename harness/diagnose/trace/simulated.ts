/** Runs a recorded simulation again, to list what no folder holds: every message, mark and change of state. */
import type { Json, Op } from '../../../history/op.ts';
import { readHistory } from '../../../history/reader.ts';
import { createOpFromEntry } from '../../../history/recorder.ts';
import type { RecordedMessage } from '../../judge/explain/messages/recorded.ts';
import { loadModuleSystem } from '../../hosts/system.ts';
import { messageJson } from '../../run/plan/recorders/message-line.ts';
import { MessageSecrets } from '../../run/plan/recorders/message-secrets.ts';
import { runSimulation } from '../../run/plan/simulation.ts';
import type { PlanRecording } from '../recording/plan-recording.ts';
import type { TraceEvent } from './event.ts';
import { messageEvent } from './messages.ts';
import { historyEvents } from './recorded.ts';
import { StateTracker, type StatusEvent } from './states.ts';

/** Calls `add` with all events of the run, in no particular order. Returns false if the replay is not the recorded run. */
export async function simulateEvents(
  { plan, run, findings }: Pick<PlanRecording, 'plan' | 'run' | 'findings'>,
  signal: AbortSignal,
  add: (event: TraceEvent) => void,
): Promise<boolean> {
  const { marks = {}, invariants = [] } = await loadModuleSystem(plan.system.name);
  // The run saw these broken in a sample. Here they see every state, which shows when they broke.
  const watched = new Set(
    invariants
      .map((create) => create())
      .filter(({ name }) => findings.some(({ checker, kind }) => checker === 'invariants' && kind === name)),
  );
  const secrets = new MessageSecrets(plan.system);
  const states = new StateTracker((text) => secrets.hide(text));
  const recorded = readHistory(run.history)[Symbol.iterator]();
  const diverged = new AbortController();
  const opOrders: number[] = [];
  const latest = new Map<string, StatusEvent>();
  let order = 0;
  let now = (): number => 0;
  const record = (op: Op): Op => {
    if (!isSameOp(op, recorded.next().value as Op | undefined)) diverged.abort();
    opOrders.push(order++);
    const status = op.f === 'node.status' ? latest.get(op.node!) : undefined;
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
      checksOnline: true,
      signal: AbortSignal.any([signal, diverged.signal]),
      onEvent: () => undefined,
      onFate(fate, sent, src, dest, body) {
        const message = JSON.parse(
          secrets.hideInJson(messageJson(src, dest, body)),
        ) as RecordedMessage['message'];
        add(messageEvent({ sent: Math.round(sent * 1e6), at: now(), fate, message }, order++));
      },
      onChange(node, state, status) {
        const event = states.next(now(), node, { state, ...status } as Json, order++);
        latest.set(node, event);
        if (event.changed.length === 0) return;
        add(event);
        for (const invariant of watched) {
          const copy = status && (JSON.parse(JSON.stringify(status)) as typeof status);
          const broken = invariant.observe({
            node,
            time: now(),
            index: opOrders.length,
            state,
            status: copy,
          });
          if (broken === undefined) continue;
          watched.delete(invariant);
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
      },
      onMark(node, mark) {
        const text = Object.hasOwn(marks, mark) ? `${mark}: ${marks[mark]}` : mark;
        add({ time: now(), kind: 'mark', nodes: [node], text, mark, order: order++ });
      },
      onLog(node, _, event, data) {
        const text = secrets.hide(`${event} ${JSON.stringify(data)}`);
        add({ time: now(), kind: 'log', nodes: [node], text, order: order++ });
      },
    });
    signal.throwIfAborted();
    if (diverged.signal.aborted || recorded.next().done !== true) return false;
  } finally {
    recorded.return(undefined);
  }
  for (const event of historyEvents(() => readHistory(run.history), opOrders))
    if (event.kind !== 'status') add(event);
  return true;
}

function isSameOp(one: Op, other: Op | undefined): boolean {
  const essence = ({ time, process, type, f, key, value, node }: Op): string =>
    JSON.stringify([time, process, type, f, key, value, node]);
  return other !== undefined && essence(one) === essence(other);
}
