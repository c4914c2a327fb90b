/**
 * The checks `read-your-writes`, `monotonic-reads` and `causal`, for registers and for sets that only grow. Causes cross
 * keys, so the history is not split. Each check also reports the other two guarantees and the staleness.
 *
 * `details`: `SessionDetails`.
 */
import { isClientOp, type Json, type Op } from '../../history/op.ts';
import { plural } from '../../history/wording.ts';
import { withCaveats, type OwnCaveat } from '../caveats.ts';
import { CHANCE, DEFECT, INVALID, SUSPECT, TOO_FEW_OPERATIONS, valid } from '../conclusion.ts';
import { timeLeft } from '../limits.ts';
import { MalformedOpError } from '../objects/objects.ts';
import { MalformedHistoryError } from '../pairing.ts';
import { describeStaleness, type Staleness } from '../staleness.ts';
import type { Checker, CheckResult, Verdict } from '../types.ts';
import { decideGuarantees, describeDecisions, type Decision } from './decide.ts';
import { byGuarantee, GUARANTEES, type Guarantee } from './guarantees.ts';
import { SessionHistory } from './history.ts';
import { isLinearizable } from './linearization.ts';
import type { SessionProof } from './proof.ts';
import { measureStaleness } from './stale-reads.ts';

export type SessionDetails = {
  /** The number of successful operations. */
  readonly operations: number;
  readonly invoked?: number;
  readonly guarantees: Readonly<Record<Guarantee, Verdict>>;
  readonly staleness: Staleness;
  /** One for each symptom, the shortest first. */
  readonly proofs: readonly SessionProof[];
};

export interface SessionOptions {
  readonly initial?: Json | undefined;
  /** The time limit in ms, and a value of `performance.now()` that shortens it. */
  readonly timeout?: number;
  readonly deadline?: number | undefined;
}

const MAX_LINEARIZATION_MS = 10_000;

const UNTESTED_REASONS: Readonly<Record<Guarantee, string>> = {
  'read-your-writes': 'no process read a key after writing it',
  'monotonic-reads': 'no process read a key again after seeing a write to it',
  causal: 'no read returned a write',
};

export class SessionChecker implements Checker {
  readonly #guarantee: Guarantee;
  readonly #options: SessionOptions;
  readonly #history: SessionHistory;
  #malformed: CheckResult | undefined;
  #unknownReads = 0;
  #invoked = 0;

  constructor(guarantee: Guarantee, options: SessionOptions = {}) {
    this.#guarantee = guarantee;
    this.#options = options;
    this.#history = new SessionHistory(options.initial ?? null);
  }

  push(op: Op): void {
    if (this.#malformed !== undefined) return;
    if (op.type === 'invoke' && isClientOp(op)) this.#invoked++;
    if (op.type === 'info' && (op.f === 'read' || op.f === 'get')) this.#unknownReads++;
    try {
      this.#history.push(op);
    } catch (error) {
      const result = { checker: this.#guarantee, details: null };
      // A number is the result of a counter, for which the check was chosen by mistake.
      const isWrongResult = op.type === 'ok' && typeof op.value !== 'number';
      if (error instanceof MalformedOpError)
        this.#malformed = {
          ...result,
          ...(isWrongResult ? error.conclusion : DEFECT),
          summary: error.message,
        };
      else if (error instanceof MalformedHistoryError)
        this.#malformed = { ...result, ...DEFECT, summary: `malformed history: ${error.message}` };
      else throw error;
    }
  }

  finish(): CheckResult {
    if (this.#malformed !== undefined) return this.#malformed;
    const checker = this.#guarantee;
    const history = this.#history;
    const staleness = measureStaleness(history);
    if (staleness.reads === 0)
      return { checker, ...TOO_FEW_OPERATIONS, summary: 'no read succeeded', details: null };

    const { timeout = Infinity, deadline } = this.#options;
    const decisions = decideGuarantees(history, () =>
      isLinearizable(history, timeLeft(Math.min(timeout, MAX_LINEARIZATION_MS), deadline)),
    );
    if (decisions === undefined) {
      const summary = `too many of the ${plural(history.sessionCount, 'session')} are unrelated to follow their causes; each timeout starts one, so check a shorter history or raise the clients' timeout`;
      return { checker, ...SUSPECT, summary, details: null };
    }

    const { verdict, proofs, obligedReads } = decisions[checker];
    const details: SessionDetails = {
      operations: history.successes.length,
      invoked: this.#invoked,
      guarantees: byGuarantee((guarantee) => decisions[guarantee].verdict),
      staleness,
      proofs,
    };
    const others = describeDecisions(
      decisions,
      GUARANTEES.filter((guarantee) => guarantee !== checker),
    );
    const report = (finding: string): Pick<CheckResult, 'checker' | 'summary' | 'details'> => ({
      checker,
      summary: `${finding}; ${others}; ${describeStaleness(staleness)}`,
      details,
    });

    if (verdict === 'unknown') return { ...report(whyUndecided(decisions[checker])), ...CHANCE };
    if (verdict === 'invalid') {
      const anomalies = proofs.map(({ kind, what }) => ({ kind, summary: `${kind}: ${what}` }));
      return { ...report(`${proofs[0]!.kind} (op ${proofs[0]!.blocked})`), ...INVALID, anomalies };
    }

    const passed: CheckResult = {
      ...report(`holds for ${plural(details.operations, 'successful operation')}`),
      ...valid(staleness.reads),
    };
    return withCaveats(passed, this.#caveats(obligedReads));
  }

  #caveats(obligedReads: number): readonly OwnCaveat[] {
    const caveats: OwnCaveat[] = [];
    if (obligedReads === 0 || this.#history.successes.every(({ previous }) => previous === undefined)) {
      const why =
        obligedReads === 0 ? UNTESTED_REASONS[this.#guarantee] : 'no process has two successful operations';
      caveats.push({
        stance: 'unchecked',
        remedy: 'let each client do more operations on fewer keys, or choose another check',
        cause: 'not-exercised',
        reason: `${this.#guarantee} was not put to the test: ${why}`,
      });
    }

    if (this.#unknownReads > 0)
      caveats.push({
        stance: 'scope',
        cause: 'not-judged',
        reason: `${plural(this.#unknownReads, 'read')} with an unknown outcome ended a session, so the client's later reads need not see its earlier writes`,
        remedy: 'record such a read as `fail`',
      });
    return caveats;
  }
}

function whyUndecided({ readsWithoutSource }: Decision): string {
  const [first] = readsWithoutSource;
  return `several writes can explain ${plural(readsWithoutSource.size, 'read')} (first op ${first!.start}), so write distinct values and do not delete`;
}
