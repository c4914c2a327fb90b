/** Adds to each operation of a short conflict the updates that tie it to the others. */
import { isList } from '../../history/json.ts';
import type { ProcessId } from '../../history/op.ts';
import { isSameValue } from '../identity.ts';
import type { RecordedOperations } from '../linearizable/recorded-operations.ts';

export type ExplainedOperation = {
  readonly invoke: number;
  readonly process: ProcessId;
  readonly key: string;
  readonly description: string;
};

/** Operations are given by their invocation index. */
export type ConflictOperation = ExplainedOperation & {
  /** The last acknowledged update of its process: on its key if the conflict has no other, or else on any key. */
  readonly after?: number;
  /** For a read: the one operation that can have written its result, or null if none can. */
  readonly writer?: number | null;
};

/** A longer conflict is only listed. */
export const MAX_LINKED = 6;
const READS = ['read', 'get'];
const WRITES = ['write', 'put', 'cas'];
const UPDATES = [...WRITES, 'append', 'delete'];

export function withLinks(
  conflict: readonly ExplainedOperation[],
  operations: RecordedOperations,
): readonly ConflictOperation[] {
  if (conflict.length > MAX_LINKED) return conflict;
  const all = Array.from({ length: operations.length }, (_, at) => operations.at(at));
  const cited = conflict.map(({ invoke }) => all.find(({ id }) => id === invoke)!);
  const isOneKey = new Set(cited.map(({ input }) => input.key)).size === 1;
  const updates = all.filter(({ input, output }) => UPDATES.includes(input.f) && output?.ok !== false);
  const hasPlainWrites =
    ['kv', 'register'].includes(operations.recording.model.name) &&
    all.every(({ input }) => READS.includes(input.f) || WRITES.includes(input.f));

  return cited.map(({ id, process, input: { f, key }, output }, at) => {
    const own = updates.filter((one) => one.process === process && one.return < id);
    const after = own.findLast(({ input }) => isOneKey && input.key === key) ?? own.at(-1);
    const linked = { ...conflict[at]!, ...(after && { after: after.id }) };
    const seen = output?.value ?? null;
    if (!hasPlainWrites || !READS.includes(f) || seen === null) return linked;

    const writers = updates.filter(({ input: { value = null, ...write } }) => {
      const written = write.f === 'cas' && isList(value) ? value[1]! : value;
      return write.key === key && isSameValue(written, seen);
    });
    return writers.length > 1 ? linked : { ...linked, writer: writers[0]?.id ?? null };
  });
}
