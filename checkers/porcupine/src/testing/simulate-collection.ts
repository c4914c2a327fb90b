/**
 * Generates histories of a correct collection with distinct elements. Each operation takes effect atomically. Half of
 * the operations of unknown outcome take effect, some long after the client timed out. The same options always produce
 * the same history.
 */
import type { Operation } from '../model.ts';
import type { CollectionInput, CollectionOutput, Kind } from './collection.ts';
import { Random } from './random.ts';

export interface CollectionSimulation {
  readonly seed: number;
  readonly kind: Kind;
  readonly operations: number;
  readonly clients: number;
  readonly weights: Readonly<Record<Exclude<CollectionInput['f'], 'contains' | 'peek'>, number>> & {
    readonly peek?: number;
    readonly contains?: number;
  };
  /** The share of operations of unknown outcome. */
  readonly unknownOutcomeShare: number;
}

export type CollectionOperation = Operation<CollectionInput, CollectionOutput>;

const CLIENT_TIMEOUT = 100;

export function simulateCollection(options: CollectionSimulation): CollectionOperation[] {
  const random = new Random(options.seed);
  const drafts = scheduleOperations(options, random);
  const inside = new CollectionState(options.kind, random);
  const outputs = new Map<number, CollectionOutput>();
  const effects = drafts.filter(({ effect }) => effect < Infinity).sort((a, b) => a.effect - b.effect);
  for (const { id, input } of effects) outputs.set(id, inside.apply(input));
  return drafts.map(({ id, process, input, call, return: returned }) => {
    const output = returned === Infinity ? undefined : outputs.get(id);
    return { id, process, input, output, call, return: returned };
  });
}

interface PlannedOperation extends CollectionOperation {
  readonly effect: number;
}

/** Chooses the times of all operations. After an unknown outcome, the client continues as a new process. */
function scheduleOperations(
  { kind, operations, clients, weights, unknownOutcomeShare }: CollectionSimulation,
  random: Random,
): PlannedOperation[] {
  const free = Array.from({ length: clients }, (_, process) => ({ process, at: random.fraction() * 10 }));
  let processes = clients;
  return Array.from({ length: operations }, (_, id) => {
    const client = free.reduce((first, other) => (other.at < first.at ? other : first));
    const { process, at: call } = client;
    const lost = random.fraction() < unknownOutcomeShare;
    const maxDelay = lost && random.fraction() < 0.1 ? 20 * CLIENT_TIMEOUT : CLIENT_TIMEOUT;
    const effect = call + random.fraction() * (lost ? maxDelay : 10);
    const returned = lost ? Infinity : effect + random.fraction() * 10;
    client.at = lost ? call + CLIENT_TIMEOUT : returned + random.fraction() * 2;
    if (lost) client.process = processes++;
    const hasNoEffect = lost && random.fraction() < 0.5;
    const f = random.pickWeighted({ contains: 0, peek: 0, ...weights });
    const value = f === 'contains' ? random.int(id + 1) : kind === 'least' ? scatter(id) : id;
    const input = f === 'insert' || f === 'contains' ? { f, value } : { f };
    return {
      id,
      process,
      input,
      output: undefined,
      call,
      return: returned,
      effect: hasNoEffect ? Infinity : effect,
    };
  });
}

/** Maps ids to distinct priorities in no particular order. The first eight ids keep their range. */
function scatter(id: number): number {
  return id < 8 ? (id * 5) % 8 : 8 + ((id * 7919) % 1_000_003);
}

class CollectionState {
  readonly #kind: Kind;
  readonly #random: Random;
  readonly #elements: number[] = [];
  /** For a queue: the number of elements already removed. */
  #removedCount = 0;

  constructor(kind: Kind, random: Random) {
    this.#kind = kind;
    this.#random = random;
  }

  apply({ f, value }: CollectionInput): CollectionOutput {
    if (f === 'whole') return { values: [...this.#elements] };
    if (f === 'contains') return { found: this.#elements.includes(value!) };
    if (f === 'remove') return { value: this.#remove() ?? null };
    if (f === 'peek')
      return { value: this.#elements.at(this.#kind === 'fifo' ? this.#removedCount : -1) ?? null };
    this.#elements.push(value!);
    if (this.#kind === 'least') this.#elements.sort((a, b) => b - a);
    return {};
  }

  #remove(): number | undefined {
    if (this.#kind === 'fifo')
      return this.#removedCount < this.#elements.length ? this.#elements[this.#removedCount++] : undefined;
    if (this.#kind !== 'bag' || this.#elements.length === 0) return this.#elements.pop();
    const at = this.#random.int(this.#elements.length);
    const removed = this.#elements[at];
    this.#elements[at] = this.#elements.at(-1)!;
    this.#elements.pop();
    return removed;
  }
}
