/** The states of all lanes after any row. */
import type { ClusterData, Fields } from './data.ts';

/** Bounds the rows that one lookup applies. */
const CHECKPOINT_ROWS = 2048;
const byName = new Intl.Collator('en', { numeric: true }).compare;
const FIRST_COLUMNS = ['role', 'term', 'epoch', 'logEnd', 'commit', 'applied', 'leader'];

export interface ClusterState {
  /** By lane. */
  readonly fields: readonly Fields[];
  /** The names of the nodes' fields, in the order of a table. */
  readonly columns: readonly string[];
  /** The same names, starting with those that a narrow table must keep: the usual ones, then the latest to change. */
  readonly byImportance: readonly string[];
}

interface Checkpoint {
  readonly lanes: readonly Map<string, Fields[string]>[];
  /** The last row that changed each field. */
  readonly changedAt: Map<string, number>;
}

export class StateHistory {
  readonly #rows: ClusterData['rows'];
  readonly #checkpoints: Checkpoint[];

  constructor({ rows, lanes }: Pick<ClusterData, 'rows' | 'lanes'>) {
    this.#rows = rows;
    this.#checkpoints = [{ lanes: lanes.map(() => new Map<string, Fields[string]>()), changedAt: new Map() }];
    for (let row = CHECKPOINT_ROWS; row < rows.length; row += CHECKPOINT_ROWS)
      this.#checkpoints.push(this.#applyUntil(row - 1));
  }

  after(row: number): ClusterState {
    const { lanes, changedAt } = this.#applyUntil(row);
    const fields = lanes.map((one) => Object.fromEntries(one));
    const columns = columnsOf(fields.slice(1));
    const rank = (name: string): number => (FIRST_COLUMNS.includes(name) ? row + 1 : changedAt.get(name)!);
    return { fields, columns, byImportance: columns.toSorted((a, b) => rank(b) - rank(a)) };
  }

  #applyUntil(last: number): Checkpoint {
    const start = this.#checkpoints[Math.floor(last / CHECKPOINT_ROWS)]!;
    const lanes = start.lanes.map((fields) => new Map(fields));
    const changedAt = new Map(start.changedAt);
    for (let row = last - (last % CHECKPOINT_ROWS); row <= last; row++) {
      for (const [lane, changes] of this.#rows[row]!.changes ?? []) {
        for (const [name, value] of Object.entries(changes)) {
          if (value === null) lanes[lane]!.delete(name);
          else lanes[lane]!.set(name, value);
          if (lane > 0) changedAt.set(name, row);
        }
      }
    }
    return { lanes, changedAt };
  }
}

/** The column `role` also says if a node is not up. */
export function cellText(fields: Fields, column: string): string {
  const { state = 'up', role } = fields;
  if (column !== 'role' || state === 'up') return String(fields[column] ?? '');
  return role === undefined ? String(state) : `${role}, ${state}`;
}

export function columnsOf(nodes: readonly Fields[]): readonly string[] {
  const names = new Set(nodes.flatMap((fields) => Object.keys(fields)));
  names.delete('logTerms');
  if (names.delete('state')) names.add('role');
  const first = FIRST_COLUMNS.filter((name) => names.delete(name));
  return [...first, ...[...names].sort(byName)];
}
