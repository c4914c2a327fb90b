/** Explains results that no order of the operations allows: violations of sequential consistency, and wrong tokens. */
import { detailsOf } from '../../../../checkers/details.ts';
import type { CheckResult } from '../../../../checkers/types.ts';
import { isList } from '../../../../history/json.ts';
import type { Json, ProcessId } from '../../../../history/op.ts';
import { isBefore, mayTakeEffect, type ObservedOperation } from '../../../../checkers/observed.ts';
import { describeOperation } from '../phrases.ts';
import { isSameValue } from '../../../../checkers/identity.ts';
import { displayValue } from '../value.ts';
import { outcomeSentence, type ViolationExplainer } from './topic.ts';

const MAX_CITED_OPS = 6;
const READ_FUNCTIONS = ['read', 'get'];
const WRITE_FUNCTIONS = ['write', 'put', 'cas'];
const UPDATE_FUNCTIONS = [...WRITE_FUNCTIONS, 'append', 'delete'];

const valueWrittenBy = ({ f, value }: ObservedOperation): Json =>
  f === 'cas' && isList(value) ? value[1]! : value;
const keySuffix = ({ key }: ObservedOperation): string =>
  key === undefined ? '' : ` to key ${displayValue(key)}`;

export function sequentialExplainer(check: CheckResult): ViolationExplainer {
  const { conflict, model } = detailsOf([check], 'sequential')!;
  const citedIndices = new Set(conflict?.map(({ invoke }) => invoke));
  const citedKeys = new Set(conflict?.map(({ key }) => key));
  // Other models may divide their state by something other than the key.
  const isRegisters = ['kv', 'register'].includes(model);
  let hasPlainWrites = isRegisters;
  const lastUpdateByProcess = new Map<ProcessId, ObservedOperation>();
  /** By cited operation: the last acknowledged update of its process, on any key. */
  const precedingUpdates = new Map<number, ObservedOperation>();
  return {
    notice(operation) {
      const { op, process, f, outcome } = operation;
      hasPlainWrites &&= READ_FUNCTIONS.includes(f) || WRITE_FUNCTIONS.includes(f);
      const last = lastUpdateByProcess.get(process);
      if (citedIndices.has(op) && last !== undefined && last.op < op) precedingUpdates.set(op, last);
      if (outcome === 'ok' && UPDATE_FUNCTIONS.includes(f)) lastUpdateByProcess.set(process, operation);
    },
    retain(operation) {
      const { op, f, key = '' } = operation;
      const isRelevantUpdate = UPDATE_FUNCTIONS.includes(f) && (!isRegisters || citedKeys.has(key));
      return isRelevantUpdate || citedIndices.has(op) ? operation : undefined;
    },
    explain(operations) {
      const results = operations.filter(({ op }) => citedIndices.has(op));
      if (results.length === 0 || results.length > MAX_CITED_OPS) return undefined;
      const writes = hasPlainWrites
        ? operations.filter((operation) => WRITE_FUNCTIONS.includes(operation.f) && mayTakeEffect(operation))
        : undefined;
      const isOneKey = results.every(({ key }) => key === results[0]!.key);
      const sentences = results.flatMap((operation, index) => {
        const earlier = results.slice(0, index).findLast(({ process }) => process === operation.process);
        const isOwnWriteToKey = ({ f, outcome, process, op, key }: ObservedOperation): boolean =>
          op < operation.op &&
          process === operation.process &&
          key === operation.key &&
          outcome === 'ok' &&
          UPDATE_FUNCTIONS.includes(f);
        const ownWrite =
          (isOneKey ? operations.findLast(isOwnWriteToKey) : undefined) ?? precedingUpdates.get(operation.op);
        const sentence = outcomeSentence(operation);
        return [
          operation.key === undefined
            ? sentence
            : `Key ${displayValue(operation.key)}: ${sentence.replace(/^P/, 'p')}`,
          ...(earlier === undefined ? [] : [`It comes after op ${earlier.op} of the same process.`]),
          ...(ownWrite === undefined || ownWrite.op < (earlier?.op ?? -1)
            ? []
            : [`It comes after ${describeOperation(ownWrite)}${keySuffix(ownWrite)}.`]),
          ...(writes === undefined ? [] : describeWriteOfRead(operation, writes)),
        ];
      });
      const resultsText = results.length === 1 ? 'this result' : 'all of these results';
      const rule = `No order of the operations preserves the order of each process and produces ${resultsText}.`;
      return { pattern: 'no order explains it', sentences: [...sentences, rule], citedOperations: results };
    },
  };
}

/** Names the write whose value a read returned, if there is exactly one. */
function describeWriteOfRead(
  read: ObservedOperation,
  writes: readonly ObservedOperation[],
): readonly string[] {
  if (!READ_FUNCTIONS.includes(read.f) || read.result === null) return [];
  const [write, ...otherWrites] = writes.filter(
    (one) => one.key === read.key && isSameValue(valueWrittenBy(one), read.result),
  );
  const value = `${displayValue(read.result)}${keySuffix(read)}`;
  if (write === undefined) return [`No operation wrote ${value}.`];
  return otherWrites.length === 0 ? [`Only ${describeOperation(write)} wrote ${value}.`] : [];
}

export function drawsCheckExplainer(check: CheckResult): ViolationExplainer {
  const proof = detailsOf([check], 'draws')?.keys[0]?.counterexample;
  return {
    explain(operations) {
      const read = operations.find(({ op, f }) => op === proof?.blocked && f === 'read');
      if (read === undefined) return undefined;
      const draws = operations.filter(({ f, outcome }) => f === 'draw' && outcome === 'ok');
      const old = draws.find(({ result }) => isSameValue(result, read.result));
      if (old === undefined && read.result !== null) return undefined;
      const newer = draws.findLast(
        (draw) => isBefore(draw, read) && (old === undefined || isBefore(old, draw)),
      );
      if (newer === undefined) return undefined;
      const citedOperations = [...(old ? [old] : []), newer, read];
      const order = citedOperations
        .slice(1)
        .map(
          (operation, index) =>
            `Op ${operation.op} was invoked after op ${citedOperations[index]!.op} had completed.`,
        );
      const rule = 'A read must return the most recently drawn token.';
      return {
        pattern: 'wrong token',
        sentences: [...citedOperations.map(outcomeSentence), ...order, rule],
        citedOperations,
      };
    },
  };
}
