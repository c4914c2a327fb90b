/**
 * Cuts short parts out of a long history of registers, around a suspected operation. A part has some consecutive
 * operations, and every write of a value that they read. Any order of the history gives an order of the part, so a part that has no
 * order proves a violation.
 */
import { isList } from '../../history/json.ts';
import type { Json, Op } from '../../history/op.ts';
import { identityKey } from '../identity.ts';
import type { Input, RecordedOperations } from '../linearizable/recorded-operations.ts';

/** The number of consecutive operations in each attempt. A cycle within one key is the easiest to read, so that comes first. */
const ATTEMPTS = [
  { length: 16, isOneKey: true },
  { length: 256, isOneKey: true },
  { length: 2048, isOneKey: false },
  { length: 16_384, isOneKey: false },
] as const;
/** A part that has a larger share of the history would save too little. */
const MAX_SHARE = 1 / 4;

/** Yields ever longer parts. `suspect` is the index of an invocation. */
export function* partsAround(operations: RecordedOperations, suspect: number): Generator<readonly Op[]> {
  let center = operations.length - 1;
  while (operations.at(center).id !== suspect) center--;
  const { key = '' } = operations.at(center).input;

  for (const { length, isOneKey } of ATTEMPTS) {
    const near = new Set<number>();
    const valuesRead = new Map<string, Set<string | number>>();
    for (const step of [-1, 1]) {
      const size = near.size + (step < 0 ? length * 0.75 : length * 0.25);
      for (let at = center; at >= 0 && at < operations.length && near.size < size; at += step) {
        const { id, input, output } = operations.at(at);
        if (isOneKey && (input.key ?? '') !== key) continue;
        near.add(id);
        if (input.f !== 'cas' && !isRead(input)) continue;
        const read = input.f === 'cas' && isList(input.value) ? input.value[0]! : (output?.value ?? null);
        valuesRead.getOrInsertComputed(input.key ?? '', () => new Set()).add(identityKey(read));
      }
    }

    const isObserved = (input: Input): boolean =>
      !isRead(input) && valuesRead.get(input.key ?? '')?.has(identityKey(valueWrittenBy(input))) === true;
    const positions: number[] = [];
    for (let at = 0; at < operations.length; at++) {
      const { id, input } = operations.at(at);
      // An append makes values that no single operation has written.
      if (input.f === 'append') return;
      if (near.has(id) || isObserved(input)) positions.push(at);
    }
    if (positions.length > MAX_SHARE * operations.length) return;

    // The value that a distant cas has found may come from outside the part.
    yield positions
      .flatMap((at) => {
        const ops = operations.opsAt(at);
        const { index, f, value = null } = ops[0]!;
        if (f !== 'cas' || near.has(index)) return ops;
        return ops.map((op) => ({ ...op, f: 'write', value: valueWrittenBy({ f, value }) }));
      })
      .sort((a, b) => a.index - b.index);
  }
}

const isRead = ({ f }: Input): boolean => f === 'read' || f === 'get';

function valueWrittenBy({ f, value = null }: Input): Json {
  return f === 'cas' && isList(value) ? value[1]! : f === 'delete' ? null : value;
}
