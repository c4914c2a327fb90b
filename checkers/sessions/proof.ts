/** Puts the violations of a guarantee into words. The operations that a proof cites are a violation by themselves. */
import { formatValue } from '../../history/notation.ts';
import type { Json } from '../../history/op.ts';
import type { OperationDetails } from '../linearizable/details.ts';
import { findCycle } from './cycle.ts';
import type { Constraint, Evidence, Miss, Obligation, UnwrittenValue } from './evidence.ts';
import type { Guarantee } from './guarantees.ts';
import { NEVER, type Access, type SessionHistory } from './history.ts';

export type SessionProof = {
  /** The symptom, such as `own write not seen`. */
  readonly kind: string;
  /** The violation in one line. */
  readonly what: string;
  readonly sentences: readonly string[];
  /** In the order of invocation. */
  readonly operations: readonly OperationDetails[];
  /** The invocation of the read that completes the violation. */
  readonly blocked: number;
};

const RULE_BY_KIND = {
  'own write not seen': 'A process must see its own writes.',
  'read went back': 'A process must not lose sight of a write that it has seen.',
  'writes seen out of order': 'A process that sees a write must also see the earlier writes of that writer.',
  'effect without its cause':
    'A process that sees a write must also see everything that its writer had seen.',
  'conflicting orders':
    'The writes of a key must have one order for all processes, and none fits these reads.',
  'circular causes': 'Each of these operations depends on the one before it, and the first on the last.',
  'dirty read': 'A write that failed must have no effect.',
  'phantom value':
    'Every value must be the initial one, or come from a write that began before the read ended.',
  'phantom element': 'Every element must come from a write that began before it was returned.',
};
type Kind = keyof typeof RULE_BY_KIND;

const MAX_VALUE_LENGTH = 60;

/** Returns one proof for each symptom, the shortest first. Returns none if the evidence shows no violation. */
export function proofsOf(
  history: SessionHistory,
  evidence: Evidence,
  guarantee: Guarantee,
): readonly SessionProof[] {
  const writer = (): ProofWriter => new ProofWriter(evidence, history.hasSets);
  const proofs = [
    ...[...evidence.unwritten.values()].map((value) => writer().ofUnwritten(value)),
    ...[...evidence.misses[guarantee].values()].map((miss) => writer().ofMiss(miss)),
    ...(evidence.circle === undefined ? [] : [writer().ofCircle(evidence.circle)]),
  ].sort((a, b) => a.operations.length - b.operations.length || a.blocked - b.blocked);
  if (proofs.length > 0)
    return proofs.filter((proof) => proof === proofs.find(({ kind }) => kind === proof.kind));

  const constraints = evidence.constraints[guarantee];
  if (constraints.length === 0) return [];
  const cycle = findCycle(constraints.concat(evidence.writeOrder), history.length);
  return cycle === undefined ? [] : [writer().ofCycle(cycle)];
}

/** Writes one proof. */
class ProofWriter {
  readonly #evidence: Evidence;
  readonly #hasSets: boolean;
  readonly #cited = new Set<Access>();
  readonly #sentences: string[] = [];

  constructor(evidence: Evidence, hasSets: boolean) {
    this.#evidence = evidence;
    this.#hasSets = hasSets;
  }

  ofUnwritten({ read, value, failedWrite }: UnwrittenValue): SessionProof {
    const reason =
      failedWrite === undefined
        ? `nobody had written ${show(value)} by then`
        : `the write of ${show(value)} failed${this.#cite(failedWrite)}`;
    const what = `process ${read.process} ${this.#action(read, value)}, but ${reason}`;
    this.#say(what);

    const phantom = this.#hasSets ? 'phantom element' : 'phantom value';
    return this.#finish(failedWrite === undefined ? phantom : 'dirty read', what, read);
  }

  ofMiss(miss: Miss): SessionProof {
    const { read, write, source, earlierRead } = miss;
    const chain = this.#chainOf(miss);
    const clauses = this.#tell(chain, write.written);
    for (const clause of clauses) this.#say(clause);
    if (source !== undefined) this.#sayOlder(source, write);
    else if (!this.#hasSets) this.#say(`the initial value, ${show(read.read!)}, is older than every write`);

    const last = clauses.at(-1)!;
    if (earlierRead !== undefined) return this.#finish('read went back', last, read);
    if (clauses.length === 1) return this.#finish('own write not seen', last, read);
    if (clauses.length === 2 && chain[1]!.session === read.session)
      return this.#finish('read went back', last, read);

    const what = `${last}, although ${this.#nameOf(write)} came before what it had seen`;
    return this.#finish(
      clauses.length === 2 ? 'writes seen out of order' : 'effect without its cause',
      what,
      read,
    );
  }

  ofCycle(cycle: readonly Constraint[]): SessionProof {
    const observations: string[] = [];
    for (const { older, newer, obligation } of cycle) {
      if (obligation === undefined) {
        this.#sayOlder(older, newer);
        continue;
      }
      const clauses = this.#tell(this.#chainOf(obligation));
      observations.push(clauses.at(-1)!);
      for (const clause of clauses) this.#say(clause);
      this.#say(`so ${this.#nameOf(newer)} must be newer than ${this.#nameOf(older)}`);
    }

    const reads = cycle.flatMap(({ obligation }) => obligation?.read ?? []);
    const what = `${observations.slice(0, 2).join('; ')}${observations.length > 2 ? '; …' : ''}`;
    return this.#finish('conflicting orders', what, lastToBegin(reads));
  }

  ofCircle(circle: readonly Access[]): SessionProof {
    for (const clause of this.#tell(circle)) this.#say(clause);
    const last = lastToBegin(circle);
    return this.#finish(
      'circular causes',
      `process ${last.process} ${this.#action(last)}, which is among its own causes`,
      last,
    );
  }

  #chainOf({ read, write, earlierRead }: Obligation): readonly Access[] {
    return earlierRead === undefined
      ? this.#evidence.causes.chain(write, read, !this.#hasSets)
      : [write, earlierRead, read];
  }

  #sayOlder(older: Access, newer: Access): void {
    const reason = this.#tell(this.#evidence.causes.chain(older, newer)).join('; ');
    this.#say(`the value ${show(older.written!)} is older than ${show(newer.written!)}: ${reason}`);
  }

  /** Returns one clause for each session along a chain. If it ends in a read of a set, that read lacks `missing`. */
  #tell(chain: readonly Access[], missing?: Json): readonly string[] {
    const clauses: string[] = [];
    chain.forEach((access, at) => {
      const before = chain[at - 1];
      const continues = before?.session === access.session;
      const isLast = at === chain.length - 1;
      const action = this.#action(
        access,
        isLast && continues ? undefined : before?.written,
        isLast ? missing : undefined,
      );
      clauses.push(
        continues ? `${clauses.pop()}, and then ${action}` : `process ${access.process} ${action}`,
      );
    });
    return clauses;
  }

  /** `seen` and `missing` are the elements that matter in a read of a set. */
  #action(access: Access, seen?: Json, missing?: Json): string {
    const { f, key, read = null, written = null } = access;
    const object = key.name === undefined ? (this.#hasSets ? 'the set' : 'the register') : show(key.name);
    const place = this.#cite(access);

    if (f === 'add') return `added ${show(written)} to ${object}${place}`;
    if (f === 'delete') return `deleted ${object}${place}`;
    if (f === 'cas') return `changed ${object} from ${show(read)} to ${show(written)}${place}`;
    if (access.written !== undefined) return `wrote ${show(written)} to ${object}${place}`;
    if (!this.#hasSets) return `read ${show(read)} from ${object}${place}`;
    if (seen === undefined) return `did not find ${show(missing!)} in ${object}${place}`;
    return `found ${show(seen)}${missing === undefined ? '' : ` but not ${show(missing)}`} in ${object}${place}`;
  }

  #nameOf(write: Access): string {
    this.#cited.add(write);
    return `${write.f === 'delete' ? 'the deletion' : `the write of ${show(write.written!)}`} (op ${write.start})`;
  }

  #cite(access: Access): string {
    this.#cited.add(access);
    return `${access.node === undefined ? '' : ` on ${access.node}`} (op ${access.start})`;
  }

  #say(clause: string): void {
    this.#sentences.push(`${clause[0]!.toUpperCase()}${clause.slice(1)}.`);
  }

  /** Says why a cited write happened at all, and why a cited read has no other source. */
  #sayPremisesOf(access: Access): void {
    const reader = this.#evidence.confirmations.get(access);
    if (reader !== undefined && !this.#cited.has(reader))
      this.#say(
        `op ${access.start} was not acknowledged, but took effect: process ${reader.process} ${this.#action(reader)}`,
      );

    for (const miss of this.#evidence.ruledOut.get(access) ?? []) {
      const other = miss.source === undefined ? 'the initial value' : this.#nameOf(miss.source);
      const reason = this.#tell(this.#chainOf(miss)).join('; ');
      this.#say(`${other} is too old to explain op ${access.start}: ${reason}`);
      if (miss.source !== undefined) this.#sayOlder(miss.source, miss.write);
    }
  }

  #finish(kind: Kind, what: string, blocked: Access): SessionProof {
    // The loop also reaches the accesses that it cites itself.
    for (const access of this.#cited) this.#sayPremisesOf(access);
    this.#sentences.push(RULE_BY_KIND[kind]);

    const operations = [...this.#cited].sort((a, b) => a.start - b.start).map(operationDetailsOf);
    return { kind, what, sentences: [...new Set(this.#sentences)], operations, blocked: blocked.start };
  }
}

function operationDetailsOf(access: Access): OperationDetails {
  const { f, key, read = null, written, start, end } = access;
  const value = f === 'cas' ? [read, written!] : (written ?? null);
  const call = key.name === undefined ? f : `${f} ${key.name}`;
  return {
    invoke: start,
    complete: end === NEVER ? null : end,
    process: access.process,
    key: key.name ?? null,
    f,
    value,
    result: written === undefined ? read : null,
    outcome: end === NEVER ? 'unknown' : 'known',
    needed: true,
    description:
      written === undefined ? `${call} → ${show(read)}` : f === 'delete' ? call : `${call} ${show(value)}`,
    invoked: access.startTime,
    completed: end === NEVER ? null : access.endTime,
    node: access.node ?? null,
  };
}

function lastToBegin(accesses: readonly Access[]): Access {
  return accesses.reduce((last, access) => (access.start > last.start ? access : last));
}

function show(value: Json): string {
  const text = formatValue(value);
  return text.length > MAX_VALUE_LENGTH ? `${text.slice(0, MAX_VALUE_LENGTH)}…` : text;
}
