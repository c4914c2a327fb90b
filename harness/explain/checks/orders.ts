/** Explains results that no order of the operations allows: violations of sequential consistency, and wrong tokens. */
import type { LinearizableDetails } from '../../../checkers/linearizable/linearizable.ts';
import type { SequentialDetails } from '../../../checkers/sequential/sequential.ts';
import type { CheckResult } from '../../../checkers/types.ts';
import { isList } from '../../../history/json.ts';
import type { Json } from '../../../history/op.ts';
import { isBefore, mayTakeEffect, type ObservedOperation } from '../operation.ts';
import { describeOperation } from '../phrases.ts';
import { isSameValue, displayValue } from '../value.ts';
import { outcomeSentence, type ViolationExplainer } from './topic.ts';

const MAX_CITED_OPS = 6;
const READ_FUNCTIONS = ['read', 'get'];
const WRITE_FUNCTIONS = ['write', 'put', 'cas'];

const valueWrittenBy = ({ f, value }: ObservedOperation): Json =>
  f === 'cas' && isList(value) ? value[1]! : value;
const keySuffix = ({ key }: ObservedOperation): string =>
  key === undefined ? '' : ` to key ${displayValue(key)}`;

export function sequentialExplainer({ details }: CheckResult): ViolationExplainer {
  const { conflict, model } = details as SequentialDetails;
  const wanted = new Set(conflict?.map(({ invoke }) => invoke));
  return {
    // Keep every operation. That is affordable, because the `sequential` check supports only small histories.
    retain: (act) => act,
    explain(acts) {
      const results = acts.filter(({ op }) => wanted.has(op));
      if (results.length === 0 || results.length > MAX_CITED_OPS) return undefined;
      const hasPlainWrites =
        ['kv', 'register'].includes(model) &&
        acts.every(({ f }) => READ_FUNCTIONS.includes(f) || WRITE_FUNCTIONS.includes(f));
      const writes = hasPlainWrites
        ? acts.filter((act) => WRITE_FUNCTIONS.includes(act.f) && mayTakeEffect(act))
        : undefined;
      const sentences = results.flatMap((act, index) => {
        const earlier = results.slice(0, index).findLast(({ process }) => process === act.process);
        const ownWrite = writes?.findLast(({ process, op }) => process === act.process && op < act.op);
        const sentence = outcomeSentence(act);
        return [
          act.key === undefined ? sentence : `Key ${displayValue(act.key)}: ${sentence.replace(/^P/, 'p')}`,
          ...(writes === undefined ? [] : describeWriteOfRead(act, writes)),
          ...(earlier === undefined ? [] : [`It comes after op ${earlier.op} of the same process.`]),
          ...(ownWrite === undefined || ownWrite.op < (earlier?.op ?? -1)
            ? []
            : [`It comes after ${describeOperation(ownWrite)}${keySuffix(ownWrite)}.`]),
        ];
      });
      const these = results.length === 1 ? 'this result' : 'all of these results';
      const rule = `No order of the operations preserves the order of each process and produces ${these}.`;
      return { pattern: 'no order explains it', sentences: [...sentences, rule], cited: results };
    },
  };
}

/** Names the write whose value a read returned, if there is exactly one. */
function describeWriteOfRead(
  read: ObservedOperation,
  writes: readonly ObservedOperation[],
): readonly string[] {
  if (!READ_FUNCTIONS.includes(read.f) || read.result === null) return [];
  const [write, ...more] = writes.filter(
    (one) => one.key === read.key && isSameValue(valueWrittenBy(one), read.result),
  );
  const value = `${displayValue(read.result)}${keySuffix(read)}`;
  if (write === undefined) return [`No operation wrote ${value}.`];
  return more.length === 0 ? [`Only ${describeOperation(write)} wrote ${value}.`] : [];
}

export function drawsCheckExplainer({ details }: CheckResult): ViolationExplainer {
  const proof = (details as LinearizableDetails | null)?.keys?.[0]?.counterexample;
  const wanted = new Set(proof?.operations.map(({ invoke }) => invoke));
  return {
    retain: (act) => (wanted.has(act.op) ? act : undefined),
    explain(acts) {
      const read = acts.find(({ op, f }) => op === proof?.blocked && f === 'read');
      if (read === undefined) return undefined;
      const draws = acts.filter(({ f, outcome }) => f === 'draw' && outcome === 'ok');
      const old = draws.find(({ result }) => isSameValue(result, read.result));
      if (old === undefined && read.result !== null) return undefined;
      const newer = draws.findLast(
        (draw) => isBefore(draw, read) && (old === undefined || isBefore(old, draw)),
      );
      if (newer === undefined) return undefined;
      const cited = [...(old ? [old] : []), newer, read];
      const order = cited
        .slice(1)
        .map((act, index) => `Op ${act.op} was invoked after op ${cited[index]!.op} had completed.`);
      const rule = 'A read must return the most recently drawn token.';
      return { pattern: 'wrong token', sentences: [...cited.map(outcomeSentence), ...order, rule], cited };
    },
  };
}
