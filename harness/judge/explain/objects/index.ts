/** Puts a counterexample and its reason into words. It is given nothing else, so it can cite only what the proof holds. */
import type { CounterexampleDetails } from '../../../../checkers/linearizable/details.ts';
import type { Reason } from '../../../../checkers/linearizable/reasons/reason.ts';
import { indicesInText } from '../../../../checkers/named-operations.ts';
import type { Facts } from '../../story/facts.ts';
import { contextRowOf } from '../context-rows.ts';
import {
  describeAcknowledgement,
  describeOperation,
  describeProcess,
  formatCompletionTime,
} from '../phrases.ts';
import { COLLECTION_WORDS } from './collections.ts';
import { COUNT_WORDS } from './counts.ts';
import { describeResult } from './results.ts';
import { VALUE_WORDS } from './values.ts';
import type { Cast, Words } from './words.ts';

const WORDS: Words = { ...VALUE_WORDS, ...COLLECTION_WORDS, ...COUNT_WORDS };

/** `prefix` names the key. */
export function explainReason(
  model: string,
  { operations: table, blocked }: CounterexampleDetails,
  { pattern, claims, operations }: Reason,
  prefix: string,
): Facts['finding'] {
  const cited = operations.map((one) => ({ ...one, end: one.end ?? Infinity }));
  const find = (index: number) => cited.find(({ op }) => op === index)!;
  const failing = find(blocked);
  const cast: Cast = {
    failing,
    find,
    name: (index) => describeOperation(find(index)),
    who: (index) => describeProcess(find(index)),
    acknowledged: (index) => describeAcknowledgement(find(index), failing),
  };

  const at = `${failing.node === undefined ? '' : ` from ${failing.node}`}${formatCompletionTime(failing)}`;
  const { description } = table.find(({ invoke }) => invoke === blocked)!;
  const result =
    describeResult(model, failing, at) ?? `process ${failing.process} got the result ${description}${at}`;
  const sentences = [
    `${prefix}${result} (op ${blocked}).`,
    ...claims.flatMap((one) => WORDS[one.is](one as never, cast)),
  ];
  // The words for several equal operations count them, and name none.
  const named = sentences.flatMap(indicesInText);
  const context = cited
    .filter(({ op }) => named.includes(op) && !table.some(({ invoke }) => invoke === op))
    .map((one) => contextRowOf(one, model));
  return { pattern, sentences, ...(context.length > 0 && { context }) };
}
