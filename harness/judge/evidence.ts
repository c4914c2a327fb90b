/** The rules that every check's result must pass through, and the caveats that belong to the run rather than to one check. */
import { invalidResultFields, type Anomaly } from '../../checkers/anomalies.ts';
import { entryOfCheck } from '../../checkers/catalogue.ts';
import {
  describeCaveat,
  NO_FAULTS,
  withCaveats,
  type Caveat,
  type OwnCaveat,
} from '../../checkers/caveats.ts';
import { TOO_FEW_OPERATIONS } from '../../checkers/conclusion.ts';
import { detailsOf } from '../../checkers/details.ts';
import type { AnswersDetails } from '../../checkers/run/answers.ts';
import { formatLogLine } from '../../checkers/run/crashes/log-lines.ts';
import { anomalyKindFromOutput } from '../../checkers/run/crashes/log-template.ts';
import { PROGRAMMING_ERROR } from '../../checkers/run/error-kind.ts';
import { undeclaredActionOf } from '../../checkers/run/membership.ts';
import type { FailureContext } from '../../checkers/run/disturbances.ts';
import { FailedDuplicates, TrailingFailures } from '../../checkers/run/failed-operations.ts';
import { caveatsOfFailures } from '../../checkers/run/operation-caveats.ts';
import { OperationTable } from '../../checkers/run/operation-table.ts';
import type { CheckResult } from '../../checkers/types.ts';
import type { Op } from '../../history/op.ts';
import { undecidedChecks } from './findings/undecided.ts';

/** Beside a failure, scope with these causes would only distract. */
const ONLY_FOR_PASSES: readonly Caveat['cause'][] = [
  'no-faults',
  'late-work',
  'not-judged',
  'by-plan',
  'tolerated',
];

/** A check that has compared nothing is `unknown` if the user asked for it, and has a caveat otherwise. */
export function requireComparisons(result: CheckResult, isRequested: boolean): CheckResult {
  if (result.verdict !== 'valid' || result.compared !== 0) return result;
  if (isRequested) return { ...result, ...TOO_FEW_OPERATIONS };
  return withCaveats(result, [
    {
      stance: 'scope',
      cause: 'nothing-compared',
      reason: `${result.checker} compared nothing: ${result.summary}`,
    },
  ]);
}

/** Turns the caveats that a setting has accepted into scope. */
export function withScopeOnly(result: CheckResult, isAccepted: (caveat: Caveat) => boolean): CheckResult {
  if (result.caveats?.some(isAccepted) !== true) return result;
  const caveats = result.caveats.map((one): Caveat => (isAccepted(one) ? { ...one, stance: 'scope' } : one));
  return withCaveats({ ...result, caveats: [] }, caveats);
}

/**
 * Adds two kinds of violation to the check `answers`. A result of the wrong type leaves its own check undecided, since the file of a
 * history from elsewhere may be at fault; if Faultline has driven the system, that is what the client returned. `thrown` is the first
 * operation that the user's own system ended with a programming error, without any fault.
 */
export function withWrongAnswers(
  results: readonly CheckResult[],
  thrown: Op | undefined,
): readonly CheckResult[] {
  if (results.some(({ checker, verdict }) => checker === 'answers' && verdict === 'invalid')) return results;

  const malformed = undecidedChecks(results).find(({ malformedResult }) => malformedResult !== undefined);
  const wrong = [...(malformed ? [wrongTypeOf(malformed)] : []), ...(thrown ? [thrownErrorOf(thrown)] : [])];
  if (wrong.length === 0) return results;

  const details: AnswersDetails = {
    answered: detailsOf(results, 'non-vacuity')?.okOps ?? 0,
    wrong: { count: wrong.length, first: wrong.map(({ index, node, what }) => ({ index, node, what })) },
    never: {},
  };
  const anomalies = wrong.map(({ kind, summary }) => ({ kind, summary }));
  return [
    ...results.filter(({ checker }) => checker !== 'answers'),
    { checker: 'answers', ...invalidResultFields(anomalies, '; '), details },
  ];
}

type WrongAnswer = AnswersDetails['wrong']['first'][number] & Anomaly;

function wrongTypeOf({ malformedResult, summary }: CheckResult): WrongAnswer {
  const what = `returned a result of the wrong type: ${summary}`;
  const kind = entryOfCheck('answers')!.anomaly!;
  return { index: malformedResult!, node: null, what, kind, summary: `the system or its client ${what}` };
}

function thrownErrorOf({ index, node, f, error = '' }: Op): WrongAnswer {
  const text = formatLogLine(PROGRAMMING_ERROR.exec(error)?.[0] ?? error);
  const what = `ended ${f} with ${text}, although no fault was active`;
  const summary = `${node ?? 'a node'} ${what} (op ${index}); if the error is intended, throw \`Refused\``;
  return { index, node: node ?? null, what, kind: `${f} threw ${anomalyKindFromOutput(text)}`, summary };
}

/** Collects the caveats of a run: those of its plan, those that the runner and the host recorded, and those of its failed operations. */
export class RunCaveats {
  /** The check `non-vacuity` fills the table. */
  readonly operations: OperationTable;
  readonly #caveats: Caveat[] = [];
  readonly #context: FailureContext;
  readonly #duplicates = new FailedDuplicates();
  readonly #trailing = new TrailingFailures();
  readonly #isRun: boolean;

  constructor(planned: readonly Caveat[], context: FailureContext, isRun: boolean) {
    this.operations = new OperationTable(context);
    this.#context = context;
    this.#isRun = isRun;
    for (const caveat of planned) this.#add(caveat);
  }

  push(op: Op): void {
    this.#duplicates.push(op);
    if (!this.#isRun) this.#trailing.push(op);
    if (op.f === 'do.start') for (const caveat of undeclaredActionOf(op)) this.#add(caveat);
    if (op.f === 'caveat' && op.process === 'runner')
      this.#add({ stance: 'scope', ...(op.value as object) } as Caveat);
  }

  /** The first operation that the user's own system ended with a programming error, without any fault. */
  get thrown(): Op | undefined {
    return this.operations.firstThrown;
  }

  #add(caveat: Caveat): void {
    if (!this.#caveats.some((other) => describeCaveat(other) === describeCaveat(caveat)))
      this.#caveats.push(caveat);
  }

  /** Adds each caveat to its check, or else to `non-vacuity`. */
  addTo(results: readonly CheckResult[]): readonly CheckResult[] {
    const isValid = results.every(({ verdict }) => verdict === 'valid');
    const isFaultless = this.#isRun && detailsOf(results, 'non-vacuity')?.faults.on === 0;
    const caveats: readonly OwnCaveat[] = [
      ...caveatsOfFailures(this.operations, this.#context.isUsersModule, this.#isRun),
      ...this.#duplicates.caveats,
      ...this.#caveats,
      ...this.#trailing.caveats,
      ...(isFaultless ? [NO_FAULTS] : []),
    ]
      .filter(({ stance, cause }) => isValid || stance !== 'scope' || !ONLY_FOR_PASSES.includes(cause))
      // The operation that threw is a finding.
      .filter(({ cause }) => cause !== 'type-error' || this.thrown === undefined)
      // It only serves to explain a violation.
      .filter(({ cause }) => !isValid || cause !== 'undeclared-action')
      // One mistake shows in the history, and in the log of each node.
      .filter(
        ({ cause }, at, all) => cause !== 'type-error' || at === all.findIndex((one) => one.cause === cause),
      );

    const names = results.map(({ checker }) => checker);
    const ownerOf = ({ check = '' }: OwnCaveat): string => (names.includes(check) ? check : 'non-vacuity');
    return results.map((result) =>
      withCaveats(
        result,
        caveats.filter((caveat) => ownerOf(caveat) === result.checker),
      ),
    );
  }
}
