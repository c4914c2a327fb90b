/** Lists the attempts of the operations that a violation names, if their clients sent them more than once. */
import { readFileSync } from 'node:fs';
import { basename, dirname } from 'node:path';
import { formatNsAsSeconds } from '../../../checkers/wording.ts';
import { isRunHistory } from '../../../history/long.ts';
import { isClientOp, type Op, type OpAttempt } from '../../../history/op.ts';
import { joinWithAnd, plural } from '../../../history/wording.ts';
import { isSafeFile } from '../../store/run-files.ts';
import { RunFolder } from '../../store/run-folder.ts';
import type { ProofPeriod } from './power-losses.ts';
import { displayValue } from './value.ts';

const MAX_OPERATIONS = 2;
/** Of more attempts, only the first ones and the last are listed. */
const MAX_ATTEMPTS = 4;
const OUTCOMES = { ok: 'acknowledged', fail: 'failed', info: 'unknown' } as const;

interface Resent {
  readonly invocation: Op;
  readonly completion: Op;
}

export function mayResend(history: string): boolean {
  const { path, plan } = new RunFolder(dirname(history));
  return (
    isRunHistory(basename(history)) &&
    isSafeFile(path, plan) &&
    readFileSync(plan, 'utf8').includes('resend: true')
  );
}

/** Takes all ops of the history in order. */
export class ResentOperations {
  readonly #invocations = new Map<Op['process'], Op>();
  readonly #resent: Resent[] = [];
  /** By index, with null for an op that is not a client's. Which ops a violation names is known only after the last one. */
  readonly #keys: (string | undefined | null)[] = [];

  push(op: Op): void {
    this.#keys[op.index] = isClientOp(op) ? op.key : null;
    if (!isClientOp(op)) return;
    if (op.type === 'invoke') this.#invocations.set(op.process, op);
    if (op.attempts) this.#resent.push({ invocation: this.#invocations.get(op.process)!, completion: op });
  }

  /**
   * Describes the attempts of the resent operations that the violation cites, by index (`named`) or by period (`suspects`). If it cites
   * none, as when a sum is wrong, describes the last earlier operation on the same key that was resent.
   */
  sentences(named: readonly number[], suspects: readonly ProofPeriod[]): readonly string[] {
    const periods = new Set(suspects.map(({ from, endTime }) => `${from} ${endTime}`));
    const cited = this.#resent.filter(
      ({ invocation, completion: { index, time, attempts } }) =>
        named.includes(invocation.index) ||
        named.includes(index) ||
        periods.has(`${attempts?.[0]?.time} ${time}`),
    );
    if (cited.length > 0) return cited.slice(0, MAX_OPERATIONS).map(sentenceOf);

    const first = Math.min(...named.filter((index) => index in this.#keys && this.#keys[index] !== null));
    const earlier = this.#resent.filter(
      ({ invocation: { key, index } }) => key === this.#keys[first] && index < first,
    );
    if (first === Infinity || earlier.length === 0) return [];
    return [
      `Before op ${first}, clients had resent ${plural(earlier.length, 'operation')} on this object, which need not be the cause.`,
      sentenceOf(earlier.at(-1)!),
    ];
  }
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
