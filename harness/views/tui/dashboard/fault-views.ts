/** Tracks the faults of a run for the dashboard: their nemesis entry, type and time span. */
import { getOwnProperty } from '../../../../history/json.ts';
import { MANUAL_LANE_NAME } from '../../../../nemesis/index.ts';
import type { Op } from '../../../../history/op.ts';

const MAX_FAULTS = 2000;

export interface FaultView {
  /** The index of the nemesis entry, or `MANUAL_LANE_NAME` for a manual fault. */
  readonly lane: number | typeof MANUAL_LANE_NAME;
  readonly name: string;
  /** Times in ms since the start of the run. `endTime` is undefined while the fault is active. */
  readonly from: number;
  readonly endTime: number | undefined;
  /** A description of the fault's targets. Undefined until the fault has taken effect. */
  readonly description: string | undefined;
}

/** The one-letter symbol of each fault type in the charts. */
const FAULT_LETTERS: Readonly<Record<string, string>> = {
  partition: 'P',
  pause: '‖',
  crash: 'C',
  shutdown: 'S',
  delay: 'D',
  packet: 'L',
  clock: 'T',
  disk: 'F',
  flip: 'B',
  do: 'A',
  'power-loss': 'W',
  quiet: 'Q',
  stall: 'X',
  hold: 'H',
};

/** The legend for the fault letters, split to fit a small terminal. */
export const FAULT_LEGEND_LINES: readonly string[] = [0, 7].map((from) =>
  Object.entries(FAULT_LETTERS)
    .slice(from, from + 7)
    .map(([name, letter]) => `${letter} ${name}`)
    .join('  '),
);

export function faultLetter(name: string): string {
  return FAULT_LETTERS[name] ?? '?';
}

/** Returns the fault list updated with a nemesis op. */
export function applyNemesisOp(before: readonly FaultView[], op: Op): readonly FaultView[] {
  const lane = laneOf(op);
  const [name, step] = op.f.split('.');
  if (lane === undefined || name === undefined) return before;
  const ms = op.time / 1e6;
  if (step === 'start' && op.type === 'invoke') {
    return [
      ...before.slice(-MAX_FAULTS + 1),
      { lane, name, from: ms, endTime: undefined, description: undefined },
    ];
  }
  const at = before.findLastIndex((fault) => fault.lane === lane && fault.endTime === undefined);
  const fault = before[at];
  if (fault === undefined || op.type === 'invoke') return before;
  if (step === 'stop') return before.with(at, { ...fault, endTime: ms });
  // Remove a fault that was skipped or failed to start.
  if (op.type !== 'ok' || getOwnProperty(op.value, 'skipped') !== undefined) return before.toSpliced(at, 1);
  const description = getOwnProperty(op.value, 'about');
  return before.with(at, { ...fault, description: typeof description === 'string' ? description : '' });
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
  const name = /^nemesis-(\d+|hand)$/.exec(String(process))?.[1];
  if (name === undefined) return undefined;
  return name === MANUAL_LANE_NAME ? MANUAL_LANE_NAME : Number(name);
}
