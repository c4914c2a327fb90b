/** The states of all lanes after any row. */
import { CLIENT_LANE, type ClusterData, type Fields } from './data.ts';

/** Bounds the rows that one lookup applies. */
const CHECKPOINT_ROWS = 2048;
const byName = new Intl.Collator('en', { numeric: true }).compare;
const FIRST_COLUMNS = ['role', 'term', 'epoch', 'logEnd', 'commit', 'applied', 'leader'];
/** A narrow table keeps the first ones, then a system's own fields, and then the last ones. */
const IMPORTANT = {
  first: ['role', 'term', 'epoch'],
  last: ['logEnd', 'commit', 'leader', 'applied'],
} as const;
/** If a run has more fields than this, such as one for each chunk, the others are shown only while a node has them. */
const MAX_FIXED_COLUMNS = 14;

export interface ClusterState {
  /** By lane. */
  readonly fields: readonly Fields[];
  /** The names of the nodes' fields, in the order of a table. They depend as little as possible on the row. */
  readonly columns: readonly string[];
  /** The same names, starting with those that a narrow table must keep. */
  readonly byImportance: readonly string[];
  /** The longest text of each column in the whole run. */
  readonly longest: ReadonlyMap<string, string>;
  /** Whether any node ever reports its log's terms, and its commands. */
  readonly hasLogs: boolean;
  readonly hasCommands: boolean;
}

interface Checkpoint {
  readonly lanes: readonly Map<string, Fields[string]>[];
  /** The last row that changed each field. */
  readonly changedAt: Map<string, number>;
}

export class StateHistory {
  readonly #rows: ClusterData['rows'];
  readonly #checkpoints: Checkpoint[];
  readonly #longest: ReadonlyMap<string, string>;
  readonly #fixedColumns: readonly string[];

  constructor({ rows, lanes }: Pick<ClusterData, 'rows' | 'lanes'>) {
    this.#rows = rows;
    this.#checkpoints = [{ lanes: lanes.map(() => new Map<string, Fields[string]>()), changedAt: new Map() }];
    for (let row = CHECKPOINT_ROWS; row < rows.length; row += CHECKPOINT_ROWS)
      this.#checkpoints.push(this.#applyUntil(row - 1));

    this.#longest = longestTexts(rows);
    const all = columnsOf([Object.fromEntries(this.#longest)]);
    this.#fixedColumns =
      all.length <= MAX_FIXED_COLUMNS
        ? all
        : all.filter((name) => !/\d/.test(name)).slice(0, MAX_FIXED_COLUMNS);
  }

  after(row: number): ClusterState {
    const { lanes, changedAt } = this.#applyUntil(row);
    const fields = lanes.map((one) => Object.fromEntries(one));
    const fixed = this.#fixedColumns;
    const passing = columnsOf(fields.slice(1)).filter((name) => !fixed.includes(name));
    const hasLogs = this.#longest.has('logTerms');

    // The logs beside the table are read with `logEnd` and `commit`.
    const first = [...IMPORTANT.first, ...(hasLogs ? IMPORTANT.last.slice(0, 2) : [])];
    const own = fixed.filter((name) => !FIRST_COLUMNS.includes(name));
    const latest = passing.toSorted((a, b) => (changedAt.get(b) ?? row) - (changedAt.get(a) ?? row));
    const columns = [...fixed, ...passing];
    const byImportance = [...new Set([...first, ...own, ...latest, ...IMPORTANT.last])].filter((name) =>
      columns.includes(name),
    );
    return {
      fields,
      columns,
      byImportance,
      longest: this.#longest,
      hasLogs,
      hasCommands: this.#longest.has('logCommands'),
    };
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

function longestTexts(rows: ClusterData['rows']): ReadonlyMap<string, string> {
  const longest = new Map<string, string>();
  const roles: Map<string, Fields[string]>[] = [];
  const note = (name: string, text: string): void => {
    if (text.length > (longest.get(name)?.length ?? -1)) longest.set(name, text);
  };
  for (const { changes = [] } of rows) {
    for (const [lane, changed] of changes) {
      if (lane === CLIENT_LANE) continue;
      for (const [name, value] of Object.entries(changed)) {
        if (name !== 'role' && name !== 'state') {
          if (value !== null) note(name, String(value));
          continue;
        }
        const role = (roles[lane] ??= new Map());
        if (value === null) role.delete(name);
        else role.set(name, value);
      }
      if ('role' in changed || 'state' in changed)
        note('role', cellText(Object.fromEntries(roles[lane]!), 'role'));
    }
  }
  return longest;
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
  names.delete('logCommands');
  if (names.delete('state')) names.add('role');
  const first = FIRST_COLUMNS.filter((name) => names.delete(name));
  return [...first, ...[...names].sort(byName)];
}
