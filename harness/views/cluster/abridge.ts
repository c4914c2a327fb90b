/** Shortens the cluster view of a long run to fit a page. The state at each remaining row stays exact. */
import { plural } from '../../../platform/text/text.ts';
import type { ClusterData, ClusterRow, FieldChanges } from '../page/cluster/data.ts';

const MAX_BYTES = 2_500_000;
const MAX_TEXT_LENGTH = 400;
/** The relative numbers of rows that are kept around the violation, the operations of its proof, and faults and new roles. */
const REACH = { focus: 40, cited: 8, turn: 1 } as const;

/** A page escapes `<` with six characters. */
const sizeOf = (value: unknown): number =>
  Buffer.byteLength(JSON.stringify(value).replaceAll('<', '\\u003c'));

export function abridge(data: ClusterData, maxBytes = MAX_BYTES): ClusterData {
  const distances = distancesOf(data);
  const sorted = distances.toSorted();
  for (let count = Math.min(sorted.length, Math.ceil(maxBytes / 80)); ;) {
    const limit = sorted[count] ?? Infinity;
    const result = keepRows(data, (index) => distances[index]! < limit || index === data.focus);
    const size = sizeOf(result.rows);
    if (size <= maxBytes || count === 0) return result;
    count = Math.floor((count * 0.95 * maxBytes) / size);
  }
}

/** Returns how far each row is from one that matters. */
function distancesOf({ rows, focus }: ClusterData): Float64Array {
  const distances = Float64Array.from(rows, (_, index) => Math.abs(index - focus) / REACH.focus);
  for (const weight of ['cited', 'turn'] as const) {
    for (const direction of [1, -1]) {
      let nearest = Infinity;
      for (
        let index = direction > 0 ? 0 : rows.length - 1;
        index >= 0 && index < rows.length;
        index += direction
      ) {
        if (rows[index]!.weight === weight) nearest = index;
        // Of too many faults, those near the violation remain.
        const distance = Math.abs(index - nearest) / REACH[weight] + Math.abs(index - focus) / rows.length;
        distances[index] = Math.min(distances[index]!, distance);
      }
    }
  }
  return distances;
}

function keepRows(data: ClusterData, isKept: (index: number) => boolean): ClusterData {
  const rows: ClusterRow[] = [];
  const pending = new Map<number, Record<string, FieldChanges[string]>>();
  let omitted = 0;
  let focus = 0;
  data.rows.forEach((row, index) => {
    if (index === data.focus) focus = rows.length;
    if (isKept(index)) {
      rows.push(
        row.text.length > MAX_TEXT_LENGTH ? { ...row, text: `${row.text.slice(0, MAX_TEXT_LENGTH)}…` } : row,
      );
      return;
    }
    omitted++;
    for (const [lane, changes] of row.changes ?? [])
      pending.set(lane, Object.assign(pending.get(lane) ?? {}, changes));
    if (index + 1 < data.rows.length && !isKept(index + 1)) return;
    const text = `${plural(omitted, 'event')} left out of this page; "faultline inspect" lists them`;
    rows.push({ time: row.time, kind: 'gap', lanes: [], text, changes: [...pending] });
    pending.clear();
    omitted = 0;
  });
  return { ...data, rows, focus };
}
