/**
 * Puts the ops of a history in the words of a model or a checker, on their way to it: names of functions, keys
 * that stand in values, transactions of one step. An argument that is known only when its operation completes
 * is put where it belongs; what came meanwhile waits for it, so that the order stays.
 */
import { excerpt } from '../../history/notation.ts';
import { extended } from '../../history/extended.ts';
import { isList } from '../../history/json.ts';
import { KeyNames } from '../../history/formats/key-names.ts';
import { isClientOp, MISMATCH, type Op, type ProcessId } from '../../history/op.ts';
import { needsArgument, type FunctionNames } from './function-names.ts';
import { stepsOf } from '../../history/steps.ts';
import { keyedCas, pairOf } from './shapes.ts';

/** What ops are put into. */
export interface Wording {
  /** Those that have another name; undefined where none has. */
  readonly functions: FunctionNames | undefined;
  readonly keys: 'as they are' | 'in values' | 'in steps';
  /** Some argument is known only when its operation completes: then one that is nil is none. */
  readonly hasLateArguments: boolean;
  /** What a model means by sets, steps and failed compare-and-sets. */
  readonly words: ((op: Op) => Op) | undefined;
  /** What is wrong with an op for the model. */
  readonly problemOf: ((op: Op) => string | undefined) | undefined;
}

export class Translator {
  readonly #wording: Wording;
  readonly #give: (op: Op) => void;
  readonly #isPlain: boolean;
  readonly #names = new KeyNames();
  /** Ops since the first that waits for its argument, which are given after it. */
  readonly #held: Op[] = [];
  readonly #waiting = new Map<ProcessId, number>();
  /** Of steps, where a completion repeats none. */
  readonly #doing = new Map<ProcessId, Pick<Op, 'f' | 'key'>>();
  /** Who writes `false`, to whom the answer `false` is its own value. */
  readonly #writesFalse = new Set<ProcessId>();

  constructor(wording: Wording, give: (op: Op) => void) {
    this.#wording = wording;
    this.#give = give;
    this.#isPlain = wording.functions === undefined && wording.keys === 'as they are';
  }

  /** What is wrong with the op, if anything; else it is given, at once or later. */
  push(read: Op): string | undefined {
    if (!isClientOp(read)) {
      this.#pass(read);
      return undefined;
    }
    const op = this.#isPlain ? read : this.#worded(read);
    if (typeof op === 'string') return op;
    if (op.type === 'invoke') {
      if ((op.value === undefined || op.value === null) && this.#waitsFor(op)) {
        this.#waiting.set(op.process, this.#held.push(op) - 1);
        return undefined;
      }
      if (op.value === false) this.#writesFalse.add(op.process);
      return this.#check(op);
    }
    const at = this.#waiting.size === 0 ? undefined : this.#waiting.get(op.process);
    const problem = at === undefined ? undefined : this.#completeLate(at, op);
    return problem ?? this.#complete(op);
  }

  /** There are no more ops. What is wrong with one that still waits, if anything. */
  end(): string | undefined {
    for (const at of this.#waiting.values()) {
      const op = this.#held[at]!;
      const problem = this.#unknownArgument(op);
      if (problem !== undefined) return `op ${op.index}: ${problem}`;
    }
    this.#waiting.clear();
    this.#flush();
    return undefined;
  }

  #waitsFor(op: Op): boolean {
    return needsArgument(op.f) || (this.#wording.keys === 'in values' && op.key === undefined);
  }

  #completeLate(at: number, completion: Op): string | undefined {
    const invocation = this.#held[at]!;
    const { key = completion.key } = invocation;
    const value = needsArgument(invocation.f) ? (completion.value ?? invocation.value) : invocation.value;
    const whole: Op = {
      ...invocation,
      ...(key !== undefined && { key }),
      ...(value !== undefined && { value }),
    };
    if (
      needsArgument(invocation.f) &&
      (value === undefined || value === null) &&
      completion.type !== 'fail'
    ) {
      const problem = this.#unknownArgument(invocation);
      if (problem !== undefined) return problem;
    }
    const problem =
      completion.type === 'fail' && value === undefined ? undefined : this.#wording.problemOf?.(whole);
    if (problem !== undefined) return problem;
    this.#held[at] = this.#wording.words?.(whole) ?? whole;
    this.#waiting.delete(completion.process);
    return undefined;
  }

  /** Of one that completes without it, or not at all. */
  #unknownArgument({ f, value }: Op): string | undefined {
    if (!needsArgument(f)) return undefined;
    if (value === undefined) return `expected a value for ${f} to work with, but found none`;
    return this.#wording.hasLateArguments
      ? `expected the value of this ${f}, which others have when they complete: without it nothing is known of what came after`
      : undefined;
  }

  #complete(op: Op): string | undefined {
    const { type, f, value } = op;
    const hasWrittenFalse = this.#writesFalse.size > 0 && this.#writesFalse.delete(op.process);
    if (type !== 'ok' || (value !== false && f !== 'cas')) return this.#check(op);
    if (f === 'cas') {
      if (value === false) return this.#check(failed(op, MISMATCH));
      if (value === undefined || value === null || value === true || isList(value)) return this.#check(op);
      return `expected true or false from cas, or nothing, but found ${excerpt(value)}`;
    }
    if (f === 'acquire' || f === 'release') return this.#check(failed(op, 'refused'));
    if (hasWrittenFalse || !needsArgument(f) || f === 'contains') return this.#check(op);
    return `expected ${f} to be ok, but it answered false: say fail where it took no effect, info where that is not known`;
  }

  #check(op: Op): string | undefined {
    const problem = this.#wording.problemOf?.(op);
    if (problem !== undefined) return problem;
    this.#pass(this.#wording.words?.(op) ?? op);
    return undefined;
  }

  #pass(op: Op): void {
    if (this.#held.length === 0) {
      this.#give(op);
      return;
    }
    this.#held.push(op);
    if (this.#waiting.size === 0) this.#flush();
  }

  #flush(): void {
    for (const op of this.#held.splice(0)) this.#give(op);
  }

  /** With functions and keys as the model has them; a text says what keeps it from that. */
  #worded(read: Op): Op | string {
    const { functions, keys } = this.#wording;
    const op = keys === 'in steps' ? this.#stepped(read) : read;
    if (typeof op === 'string') return op;
    const named = { ...op, f: functions?.get(op.f) ?? op.f };
    return keys === 'in values' ? this.#keyed(named) : named;
  }

  #keyed({ value, ...op }: Op): Op | string {
    if (op.key !== undefined) return value === undefined ? op : extended(op, { value });
    if (value === undefined || value === null) return op;
    const pair = pairOf(value) ?? (op.f === 'cas' ? keyedCas(value) : undefined);
    if (pair !== undefined) {
      const isAsked = op.type === 'invoke' && !needsArgument(op.f) && pair[1] === null;
      const key = this.#names.of(pair[0]);
      return isAsked ? extended(op, { key }) : extended(op, { key, value: pair[1] });
    }
    // `acquire door`: what needs no argument has its key there.
    if (op.type !== 'invoke') return extended(op, { value });
    if (!needsArgument(op.f)) return extended(op, { key: this.#names.of(value) });
    return `expected a value [key value], but found ${excerpt(value)}`;
  }

  #stepped({ value, ...op }: Op): Op | string {
    const [step, ...more] = stepsOf(value) ?? [];
    if (step === undefined && op.type !== 'invoke') return extended(op, this.#doing.get(op.process) ?? {});
    if (step === undefined || step.f === 'other' || more.length > 0)
      return `expected a transaction of one read or write, but found ${excerpt(value ?? null)}`;
    const doing = { f: step.f, key: this.#names.of(step.key) };
    if (op.type === 'invoke') this.#doing.set(op.process, doing);
    const isAsked = op.type === 'invoke' && step.f === 'read';
    return extended(op, isAsked ? doing : { value: step.value, ...doing });
  }
}

function failed({ value: _, ...op }: Op, error: string): Op {
  return extended(op, { type: 'fail' as const, error });
}
