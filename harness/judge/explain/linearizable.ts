/**
 * Puts a counterexample of linearizability into words. A claim such as "no operation wrote it" is checked against all
 * operations on the violated object. The sentences prefer those of the proof, and any other that they cite joins its table.
 */
import { violationDetailsOf } from '../../../checkers/details.ts';
import { heldHistoryOf } from '../../../checkers/linearizable/held-histories.ts';
import type { KeyDetails, LinearizableDetails } from '../../../checkers/linearizable/linearizable.ts';
import { firstStopBetween } from '../../../checkers/run/fault-sentences.ts';
import type { CheckResult } from '../../../checkers/types.ts';
import { tryParseJson } from '../../../history/json.ts';
import type { Json, Op } from '../../../history/op.ts';
import { contextRowsFor } from './context-rows.ts';
import { Excerpt } from './excerpt.ts';
import { familyOf, findReason, formatNodeAndTime } from './families.ts';
import type { ObservedOperation } from './operation.ts';
import { displayValue } from './value.ts';
import { ViolationContext } from './violation-context.ts';
import type { Explanation } from '../../store/verdict.ts';
import { periodOf, sceneOf, type Facts } from '../story/facts.ts';
import { narrate } from '../story/narrator.ts';

export interface LeaderOptions {
  /** The `NodeStatus.role` of a leader. */
  readonly leaderRole?: string;
  /** The operations that are examined on each side of the violation. */
  readonly contextSize?: number;
}

/** The model whose registers form one object, regardless of an op's key. */
const KEYLESS_MODEL = 'multi-register';

/** Explains a linearizability violation in a second pass over the history. */
export class Explainer {
  /** After `facts`: the name under which `families.ts` lists the reason. */
  reason: string | undefined;
  readonly #violationContext: ViolationContext;
  readonly #excerpt: Excerpt | undefined;
  readonly #details: LinearizableDetails;
  readonly #key: KeyDetails;
  readonly #options: LeaderOptions;

  private constructor(details: LinearizableDetails, key: KeyDetails, options: LeaderOptions) {
    this.#details = details;
    this.#key = key;
    const objectKey = objectKeyOf(key, details);
    const kind = familyOf(details.model)?.excerpt;
    const { operations, blocked } = key.counterexample!;
    const end = operations.find(({ invoke }) => invoke === blocked)?.complete ?? Infinity;
    this.#violationContext = new ViolationContext(objectKey, kind === 'effects' ? end : Infinity);
    this.#excerpt =
      kind === 'values' || kind === 'elements'
        ? new Excerpt(objectKey!, key.counterexample!, kind === 'elements', options.contextSize)
        : undefined;
    this.#options = options;
  }

  /** Returns undefined if there is no linearizability counterexample. */
  static forChecks(checks: readonly CheckResult[], options: LeaderOptions = {}): Explainer | undefined {
    return Explainer.forFirstKey(violationDetailsOf(checks, 'linearizable'), options);
  }

  /** Returns the explainer of the first key in `details`, if that key has a counterexample. */
  static forFirstKey(
    details: LinearizableDetails | undefined,
    options: LeaderOptions = {},
  ): Explainer | undefined {
    const key = details?.keys?.[0];
    return key?.counterexample == null ? undefined : new Explainer(details!, key, options);
  }

  push(op: Op): void {
    (this.#excerpt ?? this.#violationContext).push(op);
  }

  /** Pushes the history that the checker still holds, if that is enough. Returns false if the caller must push the ops. */
  pushHeldHistory(): boolean {
    const isEnough = this.#options.leaderRole === undefined;
    const replay = isEnough ? heldHistoryOf(this.#key.counterexample!) : undefined;
    replay?.((op) => this.push(op));
    return replay !== undefined;
  }

  finish(): Explanation {
    return narrate(this.facts());
  }

  facts(): Facts {
    const { blocked, operations, related, part } = this.#key.counterexample!;
    const scene = this.#violationContext;
    for (const op of this.#excerpt?.ops() ?? []) scene.push(op);
    const proof = new Map(operations.map(({ invoke, needed }) => [invoke, needed]));
    const setAside = new Set(this.#key.setAside);
    const acts = scene.operations
      .filter(({ op }) => !setAside.has(op))
      .map((operation) => {
        const isInProof = proof.has(operation.op);
        const isRelated = related?.includes(operation.op) === true;
        return isInProof || isRelated
          ? { ...operation, isInProof, isNeeded: proof.get(operation.op) === true, isRelated }
          : operation;
      });
    const failingOperation = acts.find(({ op }) => op === blocked)!;
    const family = familyOf(this.#details.model);
    const at = formatNodeAndTime(failingOperation);
    const { description, complete, completed, invoked, node } = operations.find(
      ({ invoke }) => invoke === blocked,
    )!;
    const resultText =
      family?.describeResult(failingOperation, at) ??
      `process ${failingOperation.process} got the result ${description}${at}`;
    const objectContext = {
      initialValue: parseInitialState(this.#details.initial),
      part,
      isFaultlineRun: scene.isFaultlineRun,
      finalReads: scene.finalReads,
      crashBetween: (write: ObservedOperation, read: ObservedOperation) =>
        firstStopBetween(scene.faults, write.node, write.end, read.end)?.index,
      otherKeyWithValue: (value: Json) => scene.otherKeyWithValue(value),
    };
    const subject = { failingOperation, operations: acts, context: objectContext };
    const { reason, pattern, sentences: reasons } = findReason(family, subject);
    this.reason = reason;
    const key = objectKeyOf(this.#key, this.#details) ?? '';
    const keyPrefix = key === '' ? '' : `key ${displayValue(key)}: `;
    const context = contextRowsFor(reasons, acts, this.#details.model);
    const spans = operations.map((one) => ({
      from: one.invoke,
      until: one.complete ?? one.invoke,
      node: one.node,
    }));
    const until = complete ?? blocked;
    const around = sceneOf(
      scene.faults,
      spans.map((one) => ({ ...one, until: Math.min(one.until, until) })),
      pattern.startsWith('lost'),
    );
    const leaders = scene.twoLeadersAt(completed ?? invoked, around.nodes, this.#options.leaderRole);
    return {
      finding: {
        pattern: leaders ? `split brain: ${pattern}` : pattern,
        sentences: [`${keyPrefix}${resultText} (op ${failingOperation.op}).`, ...reasons],
        ...(context.length > 0 && { context }),
      },
      period: { from: periodOf(operations).from, endTime: completed ?? invoked },
      scene: { ...around, answeredBy: node ?? undefined },
      events: leaders ? [leaders] : [],
    };
  }
}

/**
 * Returns the key as operations name it, or undefined if all keys form one object. The checker may treat elements or ids
 * under one key as separate objects.
 */
export function objectKeyOf(
  { key, counterexample }: KeyDetails,
  { model, key: store }: LinearizableDetails & { readonly key?: string },
): string | undefined {
  if (model === KEYLESS_MODEL) return store;
  const last = counterexample?.operations.find(({ invoke }) => invoke === counterexample.blocked);
  return last?.key === undefined ? key : (last.key ?? '');
}

/** Parses an initial state as models print it: `null`, `"a"`, `1 left`, `{x:0}`. */
function parseInitialState(state: string | undefined): Json | undefined {
  if (state === undefined) return undefined;
  const jsonState = state.replace(/^(-?\d+) left$/, '$1').replaceAll(/([{,])([^"{},:[\]]+):/g, '$1"$2":');
  return tryParseJson(jsonState);
}
