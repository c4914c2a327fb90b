/**
 * Checks read-after-write for registers, which quorum stores promise. This is weak regularity for several writers: each
 * read, taken alone, can be linearized with all writes. So a read returns a write that began before the read ended, and
 * that no acknowledged write has replaced. Write `b` replaces `a` for a read if `a` was acknowledged before `b` began,
 * and `b` before the read began.
 *
 * Unlike linearizability, this lets reads disagree about concurrent writes. A write of unknown outcome never ends, so
 * reads may show and miss it in turn.
 *
 * Functions: `read` or `get`; `write` or `put`; `delete`, which writes null; `cas`, of which only the write is checked.
 * `details`: `BreachDetails` for each invalid key.
 */
import { isList } from '../../history/json.ts';
import { formatValue } from '../../history/notation.ts';
import type { Json, Op } from '../../history/op.ts';
import { judgementOfBreaches, type RuleViolation } from '../breaches.ts';
import { TOO_FEW_OPERATIONS, valid } from '../conclusion.ts';
import { identityKey } from '../identity.ts';
import { plural } from '../../history/wording.ts';
import { MalformedOpError, PerObjectChecker, type Judgement, type ObjectJudge } from './objects.ts';
import { countLeading } from '../sorted.ts';
import type { StalenessLimit } from './staleness-limit.ts';

export const REGULAR_REGISTER_FUNCTIONS = ['read', 'write', 'get', 'put', 'cas', 'delete'] as const;

export function createRegularRegisterChecker(initial: Json = null, limit?: StalenessLimit): PerObjectChecker {
  return new PerObjectChecker({
    name: 'regular-register',
    functions: REGULAR_REGISTER_FUNCTIONS,
    judge: () => new RegularRegisterJudge(initial, limit),
  });
}

/** Positions are op indices. */
interface Write {
  readonly value: Json;
  readonly start: number;
  /** Infinity unless the write was acknowledged. */
  end: number;
  hasFailed: boolean;
}

interface Read {
  readonly value: Json;
  readonly start: number;
  readonly startTime: number;
  readonly end: number;
  /** Of the writes that were acknowledged before the read began, the one that began last. */
  readonly latestWrite: Write;
}

class RegularRegisterJudge implements ObjectJudge {
  /** In the order of invocation. The first stands for the initial value. */
  readonly #writes: Write[];
  /** In the order of completion. */
  readonly #reads: Read[] = [];
  /** For each pending invocation: its own write, or the `latestWrite` of a read. */
  readonly #pending = new Map<number, Write>();
  #latestWrite: Write;
  /** Each write that has been `#latestWrite`, with the time of its acknowledgement. Kept only with a limit. */
  readonly #replacements: { readonly write: Write; readonly time: number }[] = [];
  readonly #limit: StalenessLimit | undefined;

  constructor(initial: Json, limit: StalenessLimit | undefined) {
    this.#limit = limit;
    this.#latestWrite = { value: initial, start: -2, end: -1, hasFailed: false };
    this.#writes = [this.#latestWrite];
  }

  onInvocation(invocation: Op): void {
    if (isRead(invocation)) return void this.#pending.set(invocation.index, this.#latestWrite);
    const write = {
      value: writtenValue(invocation),
      start: invocation.index,
      end: Infinity,
      hasFailed: false,
    };
    this.#writes.push(write);
    this.#pending.set(invocation.index, write);
  }

  onCompletion(invocation: Op, { type, index: end, time, value = null }: Op): void {
    const write = this.#pending.get(invocation.index)!;
    this.#pending.delete(invocation.index);
    if (isRead(invocation)) {
      if (type === 'ok')
        this.#reads.push({
          value,
          start: invocation.index,
          startTime: invocation.time,
          end,
          latestWrite: write,
        });
      return;
    }
    write.hasFailed = type === 'fail';
    if (type !== 'ok') return;
    write.end = end;
    if (write.start < this.#latestWrite.start) return;
    this.#latestWrite = write;
    if (this.#limit !== undefined) this.#replacements.push({ write, time });
  }

  finish(): Judgement {
    if (this.#reads.length === 0)
      return { ...TOO_FEW_OPERATIONS, summary: 'no read succeeded', details: null };
    /** For each value, the write so far that a read has the best claim to. */
    const sources = new Map<string | number, Write>();
    const breaches: RuleViolation[] = [];
    let next = 0;
    for (const read of this.#reads) {
      for (; (this.#writes[next]?.start ?? Infinity) < read.end; next++) {
        const write = this.#writes[next]!;
        const best = sources.get(identityKey(write.value));
        if (best === undefined || best.hasFailed || (!write.hasFailed && write.end > best.end))
          sources.set(identityKey(write.value), write);
      }
      const breach = this.#judgeRead(read, sources.get(identityKey(read.value)));
      if (breach !== undefined) breaches.push(breach);
    }
    if (breaches.length > 0) return judgementOfBreaches(breaches);
    const summary = `${plural(this.#reads.length, 'read')} returned the latest write or a concurrent one${this.#limit ? ', within the limit on staleness' : ''}`;
    return { ...valid(this.#reads.length), summary, details: null };
  }

  #judgeRead(read: Read, source: Write | undefined): RuleViolation | undefined {
    const breach = findBreach(read, source);
    if (this.#limit === undefined || breach?.kind !== 'stale read') return breach;

    // A value is stale from its first replacement on.
    const first =
      this.#replacements[countLeading(this.#replacements, ({ write }) => write.start < source!.end)]!;
    const age = read.startTime - first.time;
    this.#limit.countStaleRead(age);
    if (this.#limit.allows(age)) return undefined;

    const { kind, what, ops } = findBreach({ ...read, latestWrite: first.write }, source)!;
    return { kind, what: what + this.#limit.describeExcess(age), ops, age };
  }
}

function findBreach(
  { value, start, latestWrite }: Read,
  source: Write | undefined,
): RuleViolation | undefined {
  const result = `the read in op ${start} returned ${formatValue(value)}`;
  if (source === undefined)
    return { kind: 'phantom value', what: `${result}, which no write had sent by then`, ops: [start] };
  if (source.hasFailed)
    return {
      kind: 'dirty read',
      what: `${result}, whose write failed (op ${source.start})`,
      ops: [source.start, start],
    };
  if (source.end > latestWrite.start) return undefined;
  const isInitial = source.start < 0;
  const origin = isInitial ? 'the initial value' : `written in op ${source.start}`;
  return {
    kind: 'stale read',
    what: `${result} (${origin}) after the later write of ${formatValue(latestWrite.value)} was acknowledged (op ${latestWrite.start})`,
    ops: [...(isInitial ? [] : [source.start]), latestWrite.start, start],
  };
}

function isRead({ f }: Op): boolean {
  return f === 'read' || f === 'get';
}

export function writtenValue(invocation: Op): Json {
  const { f, value } = invocation;
  if (f === 'delete') return null;
  if (value === undefined) throw new MalformedOpError(invocation, 'expected a value');
  if (f !== 'cas') return value;
  if (!isList(value) || value.length !== 2)
    throw new MalformedOpError(invocation, 'expected [expected, new]');
  return value[1]!;
}
