/** Describes acknowledged writes that are gone: how many, who acknowledged them, and when. */
import { detailsOf } from '../../../../checkers/details.ts';
import { formatNsAsSeconds } from '../../../../checkers/wording.ts';
import type { CheckResult } from '../../../../checkers/types.ts';
import type { ObservedOperation } from '../operation.ts';
import { formatCompletionTime, describeOperation } from '../phrases.ts';
import { displayValue } from '../value.ts';
import { plural, joinWithAnd } from '../../../../history/wording.ts';
import { capitalize, type ViolationExplainer } from './topic.ts';

const MAX_NODES = 3;

export interface LostWrite {
  readonly text: string;
  /** The operation that was acknowledged. */
  readonly write: ObservedOperation;
}

/** `total` exceeds the length of `lost` if only the first losses are known. */
export function lossSentences(
  noun: string,
  lost: readonly LostWrite[],
  total = lost.length,
): readonly string[] {
  const byNode = new Map<string | undefined, ObservedOperation[]>();
  for (const { write } of lost.toSorted((a, b) => a.write.end - b.write.end))
    if (!byNode.get(write.node)?.push(write)) byNode.set(write.node, [write]);
  const subsetText = total > lost.length ? `the first ${lost.length}` : 'them';
  const acknowledgements = [...byNode].slice(0, MAX_NODES).map(([node, writes]) => {
    const first = writes[0]!;
    const last = writes.at(-1)!;
    const nodeSuffix = node === undefined ? '' : ` by ${node}`;
    if (writes.length === 1)
      return `${capitalize(describeOperation(first))} was acknowledged${nodeSuffix}${formatCompletionTime(first)}.`;
    const [from, to] = last.completed
      ? [formatNsAsSeconds(first.completed!), formatNsAsSeconds(last.completed)]
      : [];
    const period = to === undefined ? '' : from === to ? ` at ${to}` : ` from ${from} to ${to}`;
    const subject = writes.length === total ? 'They' : `${writes.length} of ${subsetText}`;
    return `${subject} were acknowledged${nodeSuffix}${period}, starting with ${describeOperation(first)}.`;
  });
  const values = joinWithAnd(
    lost.slice(0, 3).map(({ text }) => text),
    3,
    total,
  );
  return [
    `${plural(total, `acknowledged ${noun}`)} ${total === 1 ? 'is' : 'are'} lost: ${values}.`,
    ...acknowledgements,
  ];
}

/** Describes an operation and its response, such as `process 2's read (op 9), answered by n2 at 1.200 s`. */
export function describeResponse(read: ObservedOperation): string {
  const nodeAndTime = `${read.node === undefined ? '' : ` by ${read.node}`}${formatCompletionTime(read)}`;
  return `${describeOperation(read)}${nodeAndTime && `, answered${nodeAndTime}`}`;
}

export function lostAppends(check: CheckResult): ViolationExplainer {
  const { first, count } = detailsOf([check], 'durability')!.lost;
  const citedIndices = new Set(first.flatMap(({ op, read }) => [op, read]));
  return {
    retain: (operation) => (citedIndices.has(operation.op) ? operation : undefined),
    explain(operations) {
      const find = (index: number): ObservedOperation => operations.find(({ op }) => op === index)!;
      const lost = first.map(({ key, element, op }) => ({
        text: `${displayValue(element)} in ${key}`,
        write: find(op),
      }));
      const { key, element, read, reads } = first[0]!;
      const readsText =
        reads === 1 ? `the final read of ${key}` : `all ${reads} final reads of ${key}, the last of which is`;
      return {
        pattern: 'lost append',
        sentences: [
          ...lossSentences('append', lost, count),
          `${displayValue(element)} is missing from ${readsText}${reads === 1 ? ',' : ''} ${describeResponse(find(read))}.`,
        ],
        citedOperations: operations,
        isLoss: true,
      };
    },
  };
}
