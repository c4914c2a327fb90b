/**
 * Runs a check with a user's model. The result becomes `unknown` if the model throws, or if `ModelAudit` finds a defect
 * in it. The check is repeated if an assumption about the model turns out to be wrong: that it ignores the process
 * (`user-model.ts`), or that a repeated argument is a result (`echoes.ts`).
 */
import { isDeepStrictEqual } from 'node:util';
import { findMisnamedMembers, ILLEGAL, ModelAudit, splittersOf, type Model } from 'porcupine-ts';
import { isClientOp, type Op } from '../../history/op.ts';
import { withCaveats, type OwnCaveat } from '../caveats.ts';
import { CHANCE, DEFECT } from '../conclusion.ts';
import { detailsOf } from '../details.ts';
import { IgnoredResults } from '../linearizable/ignored-results.ts';
import { OperationReader, type Input, type Output } from '../linearizable/operations.ts';
import { MalformedHistoryError, Pairing } from '../pairing.ts';
import type { Checker, CheckResult } from '../types.ts';
import { Echoes, withoutResults } from './echoes.ts';
import { EqualAdvice } from './equal-advice.ts';
import { isUserModel, ModelError, type UserModel } from './user-model.ts';

/** Returns a plain checker for a built-in model. */
export function wrapWithModelAudit(
  name: string,
  model: Model | undefined,
  createChecker: () => Checker,
  timeout = Infinity,
): Checker {
  return isUserModel(model) ? new ModelAuditChecker(name, model, createChecker, timeout) : createChecker();
}

class ModelAuditChecker implements Checker {
  readonly #name: string;
  readonly #model: UserModel;
  readonly #createChecker: () => Checker;
  readonly #timeout: number;
  readonly #reader: OperationReader;
  readonly #ops: Op[] = [];

  constructor(name: string, model: Model & UserModel, createChecker: () => Checker, timeout: number) {
    this.#name = name;
    this.#model = model;
    this.#createChecker = createChecker;
    this.#timeout = timeout;
    this.#reader = new OperationReader(model);
  }

  push(op: Op): void {
    if (isClientOp(op)) this.#ops.push(op);
  }

  async finish(): Promise<CheckResult> {
    const keyless = this.#findKeylessOperations();
    const keyed = new Set(this.#ops.filter(({ key }) => key !== undefined).map(({ f }) => f));
    // An operation such as `size` or `clear` concerns all keys, but would be checked as an object of its own.
    const spanning = keyless.find(({ f }) => !keyed.has(f));
    const { name } = this.#model.unguarded;
    if (spanning !== undefined)
      return this.#unknownResult(
        `${spanning.f} (op ${spanning.index}) has no key, but other operations do, and each key is checked separately; give your model "${name}" \`keyOf: () => 'all'\` to check them together, or \`keyOf: ({ key }) => key\` if ${spanning.f} is independent of the keys`,
      );

    const misnamed = findMisnamedMembers(this.#model.source).map(([member, replacement]): OwnCaveat => ({
      stance: 'scope',
      cause: 'advice',
      reason: `\`${member}\` of your model has no effect`,
      remedy: `name it \`${replacement}\``,
    }));
    const result = withCaveats(await this.#checkEitherReading(), misnamed);
    if (keyless.length === 0) return result;
    return withCaveats(result, [
      {
        stance: 'scope',
        cause: 'advice',
        reason: `${keyless[0]!.f} occurs with and without a key, and the operations without one were checked as an object of their own`,
        remedy: "give your model `keyOf: ({ key }) => key` if that is right, or else `keyOf: () => 'all'`",
      },
    ]);
  }

  async #checkEitherReading(): Promise<CheckResult> {
    const result = await this.#check(this.#ops);
    if (result.verdict === 'valid') return result;

    const functions = this.#findFunctionsWithoutResult();
    if (functions.length === 0) return result;
    const other = await this.#check(withoutResults(this.#ops, functions));
    if (other.verdict === 'invalid' && failingIndexOf(other) < failingIndexOf(result)) return result;
    return withCaveats(
      other,
      functions.map((f) => ({
        stance: 'scope',
        cause: 'not-judged',
        part: f,
        reason: `every ${f} repeats its argument, so it was read as having no result`,
        remedy: 'if it has one, let `step` accept only `output === undefined` as unknown',
      })),
    );
  }

  async #check(ops: readonly Op[]): Promise<CheckResult> {
    const model = this.#model;
    const advice = new EqualAdvice(model.source, ops.length / 2);
    const audit = new ModelAudit(model.unguarded);
    const readProcess = model.readsProcess;
    const writes = new Set<string>();
    model.takeError();
    model.onStep = (state, input, output, next) => {
      audit.observe(state, input, output, next);
      advice.observeStep(state);
      const { f } = input as Input;
      if (next !== state && next !== ILLEGAL && !writes.has(f) && !isDeepStrictEqual(next, state))
        writes.add(f);
      model.absentFields.probe(state, input, output);
    };

    let result: CheckResult | undefined;
    try {
      const checker = this.#createChecker();
      for (const op of ops) checker.push(op);
      result = await checker.finish();
    } catch (error) {
      if (!(error instanceof ModelError)) throw error;
      result = this.#unknownResult(error.message);
    } finally {
      model.onStep = undefined;
    }
    if (model.readsProcess !== readProcess) return this.#check(ops);

    const error = model.takeError();
    this.#visitOperations(ops, (input, output) => audit.add({ label: model.keyOf!(input), input, output }));
    const defect = audit.findDefect(result.verdict, this.#timeout);
    if (defect !== undefined) return this.#unknownResult(defect);

    // A verdict that the search reached despite an exception, such as one in describeState(), still holds.
    if (result.verdict === 'unknown' && error !== undefined) return this.#unknownResult(error.message);
    if (result.verdict === 'unknown' && advice.text !== undefined)
      return { ...result, summary: `${result.summary}; ${advice.text}` };
    if (result.verdict !== 'valid') return result;
    if (!audit.acceptsMadeUpResults) {
      const withArguments = new Set<string>();
      const ignored = new IgnoredResults();
      this.#visitOperations(ops, ({ f }, output, _, invocation) => {
        if (writes.has(f)) ignored.add(invocation, output?.value);
        if (invocation.value != null) withArguments.add(f);
      });
      const unjudged = ignored.caveats.filter(({ part }) => audit.acceptsMadeUpResultsOf(part!));
      const ofWrites = unjudged.filter(({ part }) => withArguments.has(part!));
      // An update without an argument, such as `pop`, returns what it has found, as a read does.
      for (const { part } of unjudged) if (!withArguments.has(part!)) writes.delete(part!);
      return withCaveats(result, [...unjudgedReads(ops, writes, audit), ...ofWrites]);
    }

    // The only function whose results the model judges may never have succeeded.
    const succeeded = new Set(ops.filter(({ type }) => type === 'ok').map(({ f }) => f));
    const summary = `step() of your model "${model.unguarded.name}" also accepts made-up results, so it checks nothing; return ILLEGAL for a wrong result`;
    return {
      checker: this.#name,
      ...(ops.every(({ f }) => succeeded.has(f)) ? DEFECT : CHANCE),
      summary,
      details: null,
    };
  }

  /** Returns the invocations without a key, if others have one and the model does not say how to split them. */
  #findKeylessOperations(): readonly Op[] {
    const { keyOf, partition } = splittersOf(this.#model.source);
    if (keyOf !== undefined || partition !== undefined) return [];

    if (this.#ops.every(({ key }) => key === undefined)) return [];
    return this.#ops.filter(({ type, key }) => type === 'invoke' && key === undefined);
  }

  #findFunctionsWithoutResult(): readonly string[] {
    const echoes = new Echoes(this.#model);
    this.#visitOperations(this.#ops, (input, output, { type }) => {
      if (type === 'ok') echoes.add(input, output!);
    });
    try {
      return echoes.functionsWithoutResult;
    } catch (error) {
      if (!(error instanceof ModelError)) throw error;
      return [];
    }
  }

  #visitOperations(
    ops: readonly Op[],
    visit: (input: Input, output: Output | undefined, completion: Op, invocation: Op) => void,
  ): void {
    const pairing = new Pairing();
    try {
      for (const op of ops) {
        const paired = pairing.push(op);
        if (paired?.kind !== 'completed' || op.type === 'fail') continue;
        const outcome = this.#reader.outcomeOf(paired.invocation, op);
        visit(
          this.#reader.inputOf(paired.invocation),
          outcome.kind === 'known' ? outcome.output : undefined,
          op,
          paired.invocation,
        );
      }
    } catch (error) {
      // The check has reported these.
      if (!(error instanceof ModelError || error instanceof MalformedHistoryError)) throw error;
    }
  }

  #unknownResult(summary: string): CheckResult {
    return { checker: this.#name, ...DEFECT, summary, details: null };
  }
}

/** A function that never changed the state is a read. */
function unjudgedReads(
  ops: readonly Op[],
  writes: ReadonlySet<string>,
  audit: { acceptsMadeUpResultsOf(f: string): boolean },
): readonly OwnCaveat[] {
  const functions = new Set(
    ops
      .filter(
        (op) =>
          op.type === 'ok' &&
          op.value !== undefined &&
          !writes.has(op.f) &&
          audit.acceptsMadeUpResultsOf(op.f),
      )
      .map(({ f }) => f),
  );
  return [...functions].map((f) => ({
    stance: 'unchecked',
    cause: 'not-judged',
    part: f,
    reason: `your model also accepts made-up results of ${f}`,
    remedy: 'return ILLEGAL for a wrong one, or record no result if any is right',
  }));
}

/** The later that a reading of the history fails, the more of it that reading explains. */
function failingIndexOf(result: CheckResult): number {
  return detailsOf([result], 'linearizable')?.keys[0]?.counterexample?.blocked ?? NaN;
}
