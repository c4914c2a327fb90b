/** Finds the reads of a register or key that are wrong in any order of the operations, whatever else is wrong. */
import type { Anomaly } from '../../../checkers/anomalies.ts';
import type { LinearizableDetails } from '../../../checkers/linearizable/linearizable.ts';
import { isList } from '../../../history/json.ts';
import type { Json, Op } from '../../../history/op.ts';
import { displayValue } from '../explain/value.ts';

const SUPPORTED_MODELS = ['register', 'cas-register', 'kv', 'string-append'];
export const READ_FUNCTIONS = ['get', 'read'];

export interface ImpossibleReads {
  readonly anomalies: readonly Anomaly[];
  /** The indexes of the invocations and completions of those reads. */
  readonly indexes: ReadonlySet<number>;
}

/** `ops` are the client ops of one key. */
export function findImpossibleReads(
  { model, initial = '' }: LinearizableDetails,
  ops: readonly Op[],
): ImpossibleReads {
  const indexes = new Set<number>();
  const appends = ops.filter(({ f, type }) => f === 'append' && type === 'invoke');
  // Appended text can be traced to its writer only if each piece is a word of its own.
  const isTraceable = appends.every(({ value }) => typeof value === 'string' && value.startsWith(' '));
  if (!SUPPORTED_MODELS.includes(model) || !isTraceable) return { anomalies: [], indexes };
  /** How many writes of each word were invoked, and how many of them did not fail. */
  const writes = new Map<string, { invoked: number; possible: number }>();
  const open = new Map<Op['process'], readonly string[]>();
  for (const op of ops) {
    if (READ_FUNCTIONS.includes(op.f)) continue;
    if (op.type === 'invoke')
      open.set(op.process, tokensOf(op.f === 'cas' && isList(op.value) ? op.value[1] : op.value));
    for (const word of open.get(op.process) ?? []) {
      const counts = writes.get(word) ?? { invoked: 0, possible: 0 };
      if (op.type === 'invoke')
        writes.set(word, { invoked: counts.invoked + 1, possible: counts.possible + 1 });
      else if (op.type === 'fail') counts.possible--;
    }
  }
  const found = new Map<string, Anomaly>();
  const invocations = new Map<Op['process'], number>();
  for (const { f, type, key = '', value, index, process } of ops) {
    if (type === 'invoke') invocations.set(process, index);
    if (type !== 'ok' || !READ_FUNCTIONS.includes(f)) continue;
    const times = new Map<string, number>();
    for (const word of tokensOf(value)) {
      times.set(word, (times.get(word) ?? 0) + 1);
      if (initial.includes(word)) continue;
      const [kind, reason] = classifyRead(writes.get(word), times.get(word)!, appends.length > 0) ?? [];
      if (kind === undefined) continue;
      indexes.add(index).add(invocations.get(process)!);
      const place = key === '' ? 'a read' : `a read of key ${displayValue(key)}`;
      if (!found.has(kind))
        found.set(kind, { kind, summary: `${place} returned ${displayValue(word)}${reason} (op ${index})` });
    }
  }
  return { anomalies: [...found.values()], indexes };
}

function classifyRead(
  writes: { readonly possible: number } | undefined,
  times: number,
  hasAppends: boolean,
): readonly [kind: string, why: string] | undefined {
  if (writes === undefined) return ['phantom value', ', which no operation wrote'];
  if (writes.possible === 0) return ['dirty read', ', although every attempt to write it failed'];
  return hasAppends && times > writes.possible
    ? ['duplicate append', ' more often than it was appended']
    : undefined;
}

function tokensOf(value: Json | undefined): readonly string[] {
  if (value === null || value === undefined) return [];
  if (typeof value === 'string') return value.split(' ').filter((word) => word !== '');
  return typeof value === 'object' ? Object.values(value).flatMap(tokensOf) : [String(value)];
}
