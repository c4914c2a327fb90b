/** Collects the signs that a wrong element of a set or a queue has another cause than the one that its proof suggests. */
import { differsOnlyInType, isSameValue } from '../../../../checkers/identity.ts';
import type { ObservedOperation } from '../../../../checkers/observed.ts';
import { firstElementProofOf } from '../../../../checkers/proofs.ts';
import { wasActive } from '../../../../checkers/run/faults.ts';
import type { CheckResult } from '../../../../checkers/types.ts';
import { isList } from '../../../../history/json.ts';
import type { Json } from '../../../../history/op.ts';
import type { Fact } from '../../story/facts.ts';
import type { FactCollector } from './collector.ts';

/** Suggest a broken read only after this many lost elements and empty reads. A single crash can explain fewer. */
const MANY = 5;

export function elementHints(check: CheckResult): FactCollector | undefined {
  const { key, proof } = firstElementProofOf(check);
  if (proof === undefined || proof.class === 'duplicated' || proof.class === 'stale') return undefined;

  let written: Json | undefined;
  let emptyReads = 0;
  let lastRead: Json = null;
  /** The acknowledged adds that overlap the first lost one. */
  const rivals: ObservedOperation[] = [];
  const firstLost = 'acknowledged' in proof ? proof.writes[0]?.first : undefined;
  let firstLostEnd = Infinity;
  return {
    notice(operation) {
      const { key: own = '', op, end, f, value, outcome, result } = operation;
      if (own !== key) return;
      if (op === proof.read) lastRead = result;
      if (op === firstLost) firstLostEnd = end;
      else if (f === 'add' && outcome === 'ok' && end > (firstLost ?? Infinity) && op < firstLostEnd)
        rivals.push(operation);
      if ((f === 'add' || f === 'enqueue') && differsOnlyInType(value, proof.element)) written ??= value;
      if (f === 'read' && outcome === 'ok')
        emptyReads += isList(result) && result.length === 0 ? 1 : -Infinity;
    },
    facts(faults) {
      if ('failures' in proof)
        return proof.write === null && written !== undefined
          ? [{ kind: 'other type', value: proof.element, written }]
          : [];

      const kept = isList(lastRead) ? lastRead : [];
      const facts: Fact[] = [];
      if (proof.count >= MANY && emptyReads >= MANY) facts.push({ kind: 'empty reads', count: emptyReads });
      if (!faults.some(wasActive) && rivals.some(({ value }) => kept.some((one) => isSameValue(one, value))))
        facts.push({ kind: 'overlap' });
      return facts;
    },
  };
}
