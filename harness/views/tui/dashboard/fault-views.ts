/** Tracks the faults of a run for the dashboard: their nemesis entry, type and time span. */
import { procedureOf, stepNameOf } from '../../../../checkers/run/procedures.ts';
import { getOwnProperty, listAt } from '../../../../history/json.ts';
import { isManualLane } from '../../../../nemesis/index.ts';
import type { Op } from '../../../../history/op.ts';
import type { BandFault } from '../../page/cluster/data.ts';

const MAX_FAULTS = 2000;

export interface FaultView {
  /** The index of the nemesis entry, or the name of a manual lane or of one below a procedure, such as `0.1`. */
  readonly lane: number | string;
  readonly name: string;
  /** Set for a step of a procedure. */
  readonly step?: string;
  /** Times in ms since the start of the run. `endTime` is undefined while the fault is active. */
  readonly from: number;
  readonly endTime: number | undefined;
  /** A description of the fault's targets. Undefined until the fault has taken effect. */
  readonly description: string | undefined;
  readonly nodes?: readonly string[];
}

/** Returns the faults that have taken effect. Active ones last until `now`. */
export function bandFaults(faults: readonly FaultView[], now: number): readonly BandFault[] {
  return faults.flatMap(({ name, step, description, from, endTime = now, nodes = [] }) => {
    if (description === undefined) return [];
    // A narrow band keeps the first words, which must tell the steps apart.
    const text =
      step !== undefined && description.startsWith(step) ? description : `${step ?? name} ${description}`;
    return { from, until: endTime, text, nodes };
  });
}

/** Returns the fault list updated with a nemesis op. */
export function applyNemesisOp(before: readonly FaultView[], op: Op): readonly FaultView[] {
  const lane = laneOf(op);
  const [name, step] = op.f.split('.');
  if (lane === undefined || name === undefined || op.f === 'procedure.output') return before;
  const ms = op.time / 1e6;
  const procedure = procedureOf(op.value);
  if (step === 'start' && op.type === 'invoke') {
    return [
      ...before.slice(-MAX_FAULTS + 1),
      {
        lane,
        name: procedure === undefined ? name : `${procedure}: ${name}`,
        ...(procedure !== undefined && { step: stepNameOf({ name, parameters: op.value ?? null }) }),
        from: ms,
        endTime: undefined,
        description: undefined,
      },
    ];
  }
  const at = before.findLastIndex((fault) => fault.lane === lane && fault.endTime === undefined);
  const fault = before[at];
  if (fault === undefined || op.type === 'invoke') return before;
  if (step === 'stop') return before.with(at, { ...fault, endTime: ms });
  // Remove a fault that was skipped or failed to start.
  if (op.type !== 'ok' || getOwnProperty(op.value, 'skipped') !== undefined) return before.toSpliced(at, 1);
  const description = getOwnProperty(op.value, 'about');
  return before.with(at, {
    ...fault,
    nodes: listAt(op.value, 'targets').map(String),
    description: typeof description === 'string' ? description : '',
  });
}

/** A fault must overlap a chart column by at least this many ms to be shown in it. */
const MIN_OVERLAP_MS = 50;

/** Returns the faults that were active between `from` and `until`, in ms. */
export function faultsDuring(
  faults: readonly FaultView[],
  from: number,
  until: number,
): readonly FaultView[] {
  return faults.filter(({ description, ...fault }) => {
    const end = fault.endTime ?? Infinity;
    const shared = Math.min(until, end) - Math.max(from, fault.from);
    return (
      description !== undefined &&
      shared > 0 &&
      shared >= Math.min(MIN_OVERLAP_MS, (until - from) / 2, end - fault.from)
    );
  });
}

function laneOf({ process }: Op): FaultView['lane'] | undefined {
  const name = /^nemesis-(.+)$/.exec(String(process))?.[1];
  return name === undefined || isManualLane(name) || name.includes('.') ? name : Number(name);
}
