/**
 * Completes a history that begins in the middle of operations. A completion that is the first op of its process gets an invocation
 * before all other ops, because the operation may have begun at any earlier time.
 *
 * In a list of completions alone, each gets its invocation directly before it. That keeps the order of each client, but invents one
 * between clients, so such a list can be judged only without real time.
 */
import type { FileFacts } from './formats/facts.ts';
import { functionKind } from './formats/function-kind.ts';
import { isList } from './json.ts';
import { isClientOp, type Json, type Op, type ProcessId } from './op.ts';
import { stepsOf, withoutReadResults } from './steps.ts';

export const BEGINS_MID_OPERATION =
  'this is an excerpt: operations without an invocation are taken to have begun before its first line';

const ONLY_COMPLETIONS =
  'no operation has an invocation, so only the order of each client is known, and no real time';

/** How many ops are held back to look for such completions. */
const HEAD_LENGTH = 2000;

type Emit = (op: Op, line: number) => void;

export class ExcerptCompleter {
  readonly #emit: Emit;
  readonly #onChange: (change: string) => void;
  #head: (readonly [Op, line: number])[] | undefined = [];
  /** Added to each index, if the new invocations do not fit below the first. */
  #shift = 0;

  readonly #facts: FileFacts;
  #count = 0;

  constructor(emit: Emit, onChange: (change: string) => void, facts: FileFacts) {
    this.#facts = facts;
    this.#emit = emit;
    this.#onChange = onChange;
  }

  push(op: Op, line: number): void {
    if (this.#head === undefined && this.#facts.hasOnlyCompletions) this.#emitWhole(op, line);
    else if (this.#head === undefined)
      this.#emit(this.#shift === 0 ? op : { ...op, index: op.index + this.#shift }, line);
    else if (this.#head.push([op, line]) === HEAD_LENGTH) this.flush();
  }

  /** The file's own indices leave no room for invocations. */
  #emitWhole(op: Op, line: number): void {
    const { time, process, f, key } = op;
    if (isClientOp(op))
      this.#emit(
        { index: this.#count++, time, process, type: 'invoke', f, key, value: argumentOf(op, []) },
        line,
      );
    this.#emit({ ...op, index: this.#count++ }, line);
  }

  flush(): void {
    const head = this.#head ?? [];
    this.#head = undefined;
    const seen = new Set<ProcessId>();
    const orphans = head.filter(
      ([op]) => isClientOp(op) && !seen.has(op.process) && seen.add(op.process) && op.type !== 'invoke',
    );
    const ops = head.map(([op]) => op);
    if (orphans.length > 0 && !ops.some((op) => isClientOp(op) && op.type === 'invoke')) {
      this.#facts.hasOnlyCompletions = true;
      this.#onChange(ONLY_COMPLETIONS);
      if (ops[0]!.index > 1) this.#onChange(BEGINS_MID_OPERATION);
    } else if (orphans.length > 0) {
      this.#onChange(BEGINS_MID_OPERATION);
      const { index: first, time } = ops[0]!;
      this.#shift = Math.max(0, orphans.length - first);
      for (const [at, [completion, line]] of orphans.entries()) {
        const { process, f, key, final } = completion;
        const index = first + this.#shift - orphans.length + at;
        const value = argumentOf(completion, ops);
        this.#emit({ index, time, process, type: 'invoke', f, key, value, ...(final && { final }) }, line);
      }
    }
    for (const [op, line] of head) this.push(op, line);
  }
}

/** Returns the argument if the completion shows it, judging by the complete operations of the same function. */
function argumentOf({ f, value }: Op, ops: readonly Op[]): Json | undefined {
  if (stepsOf(value) !== undefined) return withoutReadResults(value);
  const at = ops.findIndex((op) => op.type === 'invoke' && op.f === f);
  const example = ops[at];
  if (isList(value) && value.length === 2) {
    if (stepsOf(value[1]) !== undefined) return [value[0]!, withoutReadResults(value[1])!];
    if (isList(example?.value) && example.value[1] === null) return [value[0]!, null];
  }
  if (functionKind(f) === 'read') return undefined;

  const answer = ops.find((op, later) => later > at && op.process === example?.process);
  const isRepeated = answer?.type !== 'ok' || JSON.stringify(answer.value) === JSON.stringify(example?.value);
  return isRepeated ? value : undefined;
}
