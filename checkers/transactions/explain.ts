/** What rules out a level, in words: the name that the literature has for it, who saw what, and the transactions. */
import type { Dependencies } from './dependencies.ts';
import type { Line } from './edges.ts';
import { GATE, READ_WRITE, SESSION, sourceOf, TIME, WRITE_READ, WRITE_WRITE } from './graph.ts';
import type { Proof } from './judge.ts';
import { OK, type Recording } from './recording.ts';
import { toldOfRegisters } from './registers/telling.ts';
import { CIRCLE, shown } from './words.ts';

export type Anomaly = {
  /** `write skew`, `lost update`, … */
  readonly name: string;
  readonly sentences: readonly string[];
  /** Those that the sentences speak of, as T1, T2, …: first op, last op (null: none), and process. */
  readonly transactions: readonly {
    readonly begin: number;
    readonly end: number | null;
    readonly process: number;
    readonly steps: string;
  }[];
  /** Where they go in a circle: each one, and by what it came before the next, the last before the first. */
  readonly circle?: readonly { readonly transaction: number; readonly before: string }[];
  /** How many more there are like it. */
  readonly more?: number;
};

export function anomalyOf(recording: Recording, proof: Proof): Anomaly {
  return new Telling(recording).tell(proof);
}

class Telling {
  readonly #recording: Recording;
  /** In the order in which they are spoken of. */
  readonly #named: number[] = [];

  constructor(recording: Recording) {
    this.#recording = recording;
  }

  tell(proof: Proof): Anomaly {
    const { name, sentences, circle } = this.#words(proof);
    const transactions = this.#named.map((one) => this.#transaction(one));
    const more = 'more' in proof ? proof.more : 0;
    return { name, sentences, transactions, ...(circle && { circle }), ...(more && { more }) };
  }

  #words(proof: Proof): Omit<Anomaly, 'transactions'> {
    switch (proof.kind) {
      case 'misread':
        return { name: proof.misread.name, sentences: this.#misread(proof.misread) };
      case 'cycle': {
        const steps = this.#steps(proof.dependencies, proof.edges);
        return this.#circle(proof.dependencies, this.#merged(proof.dependencies, steps));
      }
      case 'lack': {
        const { reader, key, element, path } = proof.lack;
        const steps = this.#steps(proof.dependencies, path);
        const lacking = { from: reader, to: steps[0]!.from, kind: READ_WRITE, element, key };
        return this.#circle(proof.dependencies, this.#merged(proof.dependencies, [...steps, lacking]));
      }
      case 'forced':
      case 'cases':
        return toldOfRegisters(this.#recording, proof, (one) => this.#name(one));
    }
  }

  #misread({ name, reader, key, element, other }: Extract<Proof, { kind: 'misread' }>['misread']): string[] {
    const { keys, values, isOfRegisters } = this.#recording;
    const wrote = isOfRegisters ? 'wrote' : 'appended';
    const at = keys[key]!.name;
    const what = element < 0 ? '' : shown(values[element]!);
    const found = reader < 0 ? this.#readerOf(key, element, name === 'duplicate element' ? 2 : 1) : reader;
    const who = found < 0 ? 'A read' : this.#name(found);
    switch (name) {
      case 'garbage read':
        return [
          `${who} returned ${what} from ${at}, which no transaction ${wrote}.`,
          // A lookup in a Go map or a default dictionary yields such a value for a missing key.
          ...(isOfRegisters && ['0', '-1', '""', '[]'].includes(what)
            ? ['A key that was never written reads `null`.']
            : []),
        ];
      case 'duplicate element':
        return [
          `${who} returned ${what} from ${at} twice, and ${this.#name(this.#recording.writers.at(element))} appended it once.`,
        ];
      case 'incompatible order':
        return [
          `${who} shows ${what} in ${at} where another read, or its own transaction, has another order.`,
        ];
      case 'aborted read':
        return [
          `${who} read ${what} from ${at}, which ${this.#name(other)} ${wrote}, and that one failed.`,
          TIMEOUT,
        ];
      case 'intermediate read':
        if (isOfRegisters)
          return [
            `${who} read ${what} from ${at}, which ${this.#name(other)} replaced itself before it ended.`,
          ];
        return [
          `${who} read ${at} up to ${what}, before ${this.#name(other)} had appended all that it did to ${at}.`,
        ];
      case 'future read':
        return [`${who} read ${what} from ${at} before it ${wrote} it itself.`];
      case 'internal':
        if (isOfRegisters)
          return [
            `${who} had read or written ${what === '' ? 'null' : what} in ${at}, and then read something else there.`,
          ];
        return element >= 0 && this.#recording.writers.at(element) === reader
          ? [`${who} read ${at} without ${what}, which it had appended itself.`]
          : [`${who} read ${at} twice, and it had changed in between.`];
      case 'fractured read':
        return [
          `${who} read something that ${this.#name(other)} appended, and ${at} without ${what}, which it appended too.`,
        ];
      case 'lost update':
        return [
          `${this.#name(other)} and ${who} both read ${isOfRegisters ? `${what === '' ? 'null' : what} from ${at}` : `the same ${at}`}, and both ${isOfRegisters ? 'wrote' : 'appended'} to it.`,
        ];
    }
  }

  /** The first that returned an element so many times; -1 where there is none. */
  #readerOf(key: number, element: number, times: number): number {
    const { keys, reads, odd, length, firsts, stepKeys, stepValues } = this.#recording;
    const timesIn = (list: readonly number[]): number => list.filter((other) => other === element).length;
    for (let one = 0; one < length; one++) {
      for (let step = firsts.at(one); stepKeys.at(step) >= 0; step++) {
        if (stepKeys.at(step) !== key || stepValues.at(step) >= 0) continue;
        const read = reads.at(-1 - stepValues.at(step));
        const list = read < 0 ? odd[-1 - read]! : keys[key]!.spine.slice(0, read);
        if (timesIn(list) >= times) return one;
      }
    }
    return -1;
  }

  #circle(dependencies: Dependencies, steps: readonly Step[]): Omit<Anomaly, 'transactions'> {
    const sentences = [...steps.map((step) => this.#step(dependencies, step)), CIRCLE];
    const circle = steps.map((step) => ({
      transaction: this.#named.indexOf(step.from),
      before: this.#before(step),
    }));
    return { name: cycleName(steps), sentences, circle };
  }

  /** What `#step` says in a sentence, in a few words. */
  #before({ kind, element, key }: Step): string {
    const { values, keys } = this.#recording;
    const what = element < 0 ? 'an append' : shown(values[element]!);
    const where = key < 0 ? 'a key' : keys[key]!.name;
    switch (kind) {
      case WRITE_WRITE:
        return `appended to ${where} first`;
      case WRITE_READ:
        return `its ${what} in ${where} was read by`;
      case SESSION:
        return 'earlier in the same session';
      case TIME:
        return 'over before the beginning of';
      default:
        return `read ${where} without ${what} of`;
    }
  }

  /** One after another, with gates and moments left out: a way through them is one step. */
  #steps({ graph }: Dependencies, edges: readonly number[]): Step[] {
    const { length } = this.#recording;
    const rows = graph.rows();
    const sources = edges.map((place) => sourceOf(rows, place));
    // From a transaction on, so that no step is cut in two.
    const start = Math.max(
      0,
      sources.findIndex((node) => node < length),
    );
    const steps: Step[] = [];
    let open: Step | undefined;
    for (let at = 0; at < edges.length; at++) {
      const place = edges[(start + at) % edges.length]!;
      const from = sources[(start + at) % edges.length]!;
      const element = graph.element(place);
      open ??= { from, to: from, kind: graph.kind(place), element, key: -1 };
      if (graph.to(place) >= length) continue;
      steps.push({
        ...open,
        to: graph.to(place),
        key: element < 0 ? -1 : this.#recording.elementKeys.at(element),
      });
      open = undefined;
    }
    return steps;
  }

  /** With steps that follow each other on one key, or in one session, as one. */
  #merged({ lines }: Dependencies, steps: readonly Step[]): readonly Step[] {
    const all = [...steps];
    const areMisses = (one: Step, next: Step): boolean => isMiss(one) && isMiss(next);
    const isAdjacent = steps.some((step, at) => areMisses(step, steps[(at + 1) % steps.length]!));
    for (let at = 0; at + 1 < all.length && all.length > 2;) {
      const merged = this.#asOne(lines, all[at]!, all[at + 1]!);
      // Two misses in a row prove less than two apart: none are made.
      if (merged === undefined || (!isAdjacent && areMisses(merged, all[(at + 2) % all.length]!))) at++;
      else all.splice(at, 2, merged);
    }
    return all;
  }

  #asOne(lines: readonly Line[], one: Step, next: Step): Step | undefined {
    if (one.kind === SESSION && next.kind === SESSION) return { ...one, to: next.to };
    if (one.key < 0 || one.key !== next.key) return undefined;
    const { writers } = this.#recording;
    const { elements } = lines[one.key]!;
    if (next.kind === WRITE_READ && one.kind === WRITE_WRITE) {
      // A list that has what came later has this too.
      const element = elements.findLast((element) => writers.at(element) === one.from)!;
      return { ...next, from: one.from, element };
    }
    if (next.kind !== WRITE_WRITE || !(one.kind === WRITE_WRITE || isMiss(one))) return undefined;
    // What was appended after something that is missing is missing too.
    const element = elements.find((element) => writers.at(element) === next.to) ?? -1;
    return { ...one, to: next.to, element };
  }

  #step(dependencies: Dependencies, { from, to, kind, element, key }: Step): string {
    const { values, keys, begins, ends } = this.#recording;
    const [one, other] = [this.#name(from), this.#name(to)];
    const what = element < 0 ? undefined : shown(values[element]!);
    const where = key < 0 ? undefined : keys[key]!.name;
    switch (kind) {
      case WRITE_WRITE:
        return `${other} appended to ${where} after ${one}${what === undefined ? '' : `, as reads of it show`}.`;
      case WRITE_READ:
        return `${other} read ${what} from ${where}, which ${one} appended, so ${other} came after ${one}.`;
      case SESSION:
        return `${other} came after ${one} in the same session.`;
      case TIME:
        return `${one} was over (op ${ends.at(from)}) before ${other} began (op ${begins.at(to)}).`;
      default:
        return what === undefined
          ? `${one} read ${where ?? this.#common(dependencies, from, to)} without what ${other} appended, so ${one} came before ${other}.`
          : `${one} read ${where} without ${what}, which ${other} appended, so ${one} came before ${other}.`;
    }
  }

  /** The key that one read to its end and the other appended to, where no read shows the element. */
  #common({ lines, outside }: Dependencies, reader: number, writer: number): string {
    const read = outside.find((one) => one.reader === reader && lines[one.key]!.unread.includes(writer));
    return read === undefined ? 'a key' : this.#recording.keys[read.key]!.name;
  }

  #name(transaction: number): string {
    if (!this.#named.includes(transaction)) this.#named.push(transaction);
    return `T${this.#named.indexOf(transaction) + 1}`;
  }

  #transaction(one: number): Anomaly['transactions'][number] {
    const { begins, ends, processes, outcomes, firsts, stepKeys, stepValues, keys, values, isOfRegisters } =
      this.#recording;
    const steps: string[] = [];
    for (let step = firsts.at(one); stepKeys.at(step) >= 0; step++) {
      const key = keys[stepKeys.at(step)]!.name;
      const value = stepValues.at(step);
      steps.push(
        value < 0
          ? `read ${key} → ${this.#returned(stepKeys.at(step), -1 - value)}`
          : `${isOfRegisters ? 'write' : 'append'} ${shown(values[value]!)} to ${key}`,
      );
    }
    const text = steps.join(', ');
    const outcome =
      outcomes.at(one) === OK ? '' : ends.at(one) < 0 ? ' (never answered)' : ' (not acknowledged)';
    return {
      begin: begins.at(one),
      end: ends.at(one) < 0 ? null : ends.at(one),
      process: processes.at(one),
      steps: `${text}${outcome}`,
    };
  }

  /** Of a list the end says most. */
  #returned(key: number, read: number): string {
    const { reads, odd, keys, values, isOfRegisters } = this.#recording;
    const length = reads.at(read);
    if (isOfRegisters) return length === 0 ? 'null' : shown(values[length - 1]!);
    const elements = length < 0 ? odd[-1 - length]! : keys[key]!.spine.slice(0, length);
    const end = elements.slice(-SHOWN).map((element) => shown(values[element]!));
    return `[${elements.length > SHOWN ? `${elements.length - SHOWN} more, ` : ''}${end.join(' ')}]`;
  }
}

interface Step {
  readonly from: number;
  readonly to: number;
  readonly kind: number;
  readonly element: number;
  readonly key: number;
}

function isMiss({ kind }: Step): boolean {
  return (kind & (READ_WRITE | GATE)) !== 0;
}

const SHOWN = 8;
const TIMEOUT = 'If a transaction that timed out was recorded as fail, record it as info.';

/** Names by Adya and by Elle, in words. */
function cycleName(steps: readonly Step[]): string {
  const has = (kind: number): boolean => steps.some((step) => (step.kind & kind) !== 0);
  const suffix = has(TIME) ? ', in real time' : has(SESSION) ? ', within sessions' : '';
  const misses = steps.map(isMiss);
  const count = misses.filter(Boolean).length;
  if (count === 0) return `${has(WRITE_READ) ? 'circular information flow' : 'write cycle'}${suffix}`;
  if (count === 1) {
    const miss = steps.find((_, at) => misses[at])!;
    const isUpdate = steps.length === 2 && has(WRITE_WRITE) && steps.every(({ key }) => key === miss.key);
    if (isUpdate) return 'lost update';
    return has(TIME) || has(SESSION) ? `stale read${suffix}` : 'read skew';
  }
  const isAdjacent = misses.some((miss, at) => miss && misses[(at + 1) % misses.length]);
  return `${isAdjacent ? 'write skew' : 'long fork'}${suffix}`;
}
