/** Lists the attempts of the operations that a violation names, if their clients sent them more than once. */
import { readFileSync } from 'node:fs';
import { basename, dirname } from 'node:path';
import type { CheckResult } from '../../../checkers/types.ts';
import { formatNsAsSeconds } from '../../../checkers/wording.ts';
import { isRunHistory } from '../../../history/long.ts';
import { isClientOp, type Op, type OpAttempt } from '../../../history/op.ts';
import { readHistory } from '../../../history/reader.ts';
import { joinWithAnd, plural } from '../../../history/wording.ts';
import { isSafeFile } from '../../store/run-files.ts';
import { RunFolder } from '../../store/run-folder.ts';
import type { RunVerdict } from '../../store/verdict.ts';
import { evidenceOf } from './evidence.ts';
import { suspectPeriods } from './service/index.ts';
import { displayValue } from './value.ts';

const MAX_OPERATIONS = 2;
/** Of more attempts, only the first ones and the last are listed. */
const MAX_ATTEMPTS = 4;
const OUTCOMES = { ok: 'acknowledged', fail: 'failed', info: 'unknown' } as const;

interface Resent {
  readonly invocation: Op;
  readonly completion: Op;
}

/** `sentences` are those of the explanation so far. */
export function attemptSentences(
  history: string,
  check: CheckResult,
  sentences: readonly string[],
): readonly string[] {
  // The plan spares other runs a pass over their history.
  const { path, plan } = new RunFolder(dirname(history));
  if (
    !isRunHistory(basename(history)) ||
    !isSafeFile(path, plan) ||
    !readFileSync(plan, 'utf8').includes('resend: true')
  )
    return [];

  const ops = [...readHistory(history)];
  const { indexes } = evidenceOf([check] as RunVerdict['checks'], { sentences });
  const suspects = suspectPeriods(ops, check);
  const named = ops.filter(
    ({ index, time, attempts }) =>
      indexes.includes(index) ||
      suspects.some(({ from, endTime }) => endTime === time && from === attempts?.[0]?.time),
  );
  return describeResent(ops, named);
}

/** If none of the `named` ops was resent, as for a wrong sum, describes the last resent operation on their key. */
export function describeResent(ops: readonly Op[], named: readonly Op[]): readonly string[] {
  const invocations = new Map<Op['process'], Op>();
  const resent = ops.filter(isClientOp).flatMap((op): Resent[] => {
    if (op.type === 'invoke') invocations.set(op.process, op);
    return op.attempts ? [{ invocation: invocations.get(op.process)!, completion: op }] : [];
  });
  const cited = resent.filter(
    ({ invocation, completion }) => named.includes(invocation) || named.includes(completion),
  );
  if (cited.length > 0) return cited.slice(0, MAX_OPERATIONS).map(sentenceOf);

  const first = named.find(isClientOp);
  const earlier = resent.filter(
    ({ invocation: { key, index } }) => first && key === first.key && index < first.index,
  );
  if (earlier.length === 0) return [];
  return [
    `Before op ${first!.index}, clients had resent ${plural(earlier.length, 'operation')} on this object, which need not be the cause.`,
    sentenceOf(earlier.at(-1)!),
  ];
}

function sentenceOf({ invocation: { f, value, index }, completion: { attempts = [] } }: Resent): string {
  const operation = `The ${f}${value === undefined ? '' : ` of ${displayValue(value)}`} (op ${index})`;
  return `${operation} was ${describeAttempts(attempts)}.`;
}

/** Returns a phrase such as `sent 2 times: to n1 at 0.100 s (unknown: timeout) and to n2 at 1.150 s (acknowledged)`. */
export function describeAttempts(attempts: readonly OpAttempt[]): string {
  const texts = attempts.map(
    ({ time, type, node, error }) =>
      `${node ? `to ${node} ` : ''}at ${formatNsAsSeconds(time)} (${OUTCOMES[type]}${error ? `: ${error}` : ''})`,
  );
  const omitted = texts.length - MAX_ATTEMPTS;
  if (omitted > 0) texts.splice(MAX_ATTEMPTS - 1, omitted, plural(omitted, 'more time'));
  return `sent ${attempts.length} times: ${joinWithAnd(texts)}`;
}
