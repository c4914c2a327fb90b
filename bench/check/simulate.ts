/**
 * Generates histories of a correct store in virtual time. Ops are streamed, so even a million need little memory. The
 * same options always produce the same history.
 *
 * Each operation takes effect atomically between its invocation and its completion, so the order of those instants is a
 * linearization and every history is valid. Of the operations that time out, half take effect, some much later, and
 * half never do.
 */
import { xoroshiro128plus } from 'pure-rand/generator/xoroshiro128plus';
import { createOp } from '../../history/formats/op-of.ts';
import type { Json, Op } from '../../history/op.ts';
import { EventQueue } from './agenda.ts';
import { createSimulatedObject, type ObjectResponse } from './objects.ts';

export interface TrafficSettings {
  readonly seed: number;
  readonly operations: number;
  readonly clients: number;
  /** Number of keys. With a single key, ops have no `key` field. */
  readonly keys: number;
  /** Weights by operation name, as in the `register`, `kv`, `queue` or `set` workload. */
  readonly weights: { readonly [f: string]: number };
  /** Number of distinct values written, or `unique` to write each value only once. */
  readonly values: number | 'unique';
  /** Fraction of operations whose outcome the client never learns. */
  readonly unknownOutcomeFraction: number;
}

/** Nanoseconds in a unit of virtual time. */
const NS_PER_TIME_UNIT = 100_000;
const CLIENT_TIMEOUT = 20;
const CLIENT_PAUSE = 0.5;
const SLOW_OPERATION_SETTINGS = { share: 0.05, factor: 4 };
/** Fraction of timed-out operations that take effect much later, and their delay factor. */
const LATE_EFFECT_SETTINGS = { share: 0.1, factor: 20 };

interface Client {
  process: number;
  /** The last value that the client read or wrote, by key. Used as the expected value of a cas. */
  readonly lastValueByKey: Map<number, Json>;
}

interface PendingOperation {
  readonly client: Client;
  readonly index: number;
  readonly f: string;
  readonly key: number;
  readonly value: Json | undefined;
  answer: ObjectResponse | undefined;
}

type SimulationStep =
  | { readonly kind: 'invoke'; readonly client: Client }
  | { readonly kind: 'apply' | 'complete' | 'give-up'; readonly operation: PendingOperation };

/** `applied` is called with the index of each invocation when it takes effect. */
export function* simulate(
  traffic: TrafficSettings,
  applied: (index: number) => void = () => {},
): Generator<Op> {
  const { operations, clients, keys, unknownOutcomeFraction } = traffic;
  const draw = new RandomChoices(traffic);
  const agenda = new EventQueue<SimulationStep>();
  const objects = Array.from({ length: keys }, () => createSimulatedObject(Object.keys(traffic.weights)));
  const names = objects.map((_, key) => (keys === 1 ? undefined : `k${key + 1}`));
  let processes = 0;
  for (; processes < clients; processes++) {
    agenda.add(draw.fraction() * 5, {
      kind: 'invoke',
      client: { process: processes, lastValueByKey: new Map() },
    });
  }
  let index = 0;
  let invoked = 0;
  for (let planned = agenda.takeEarliest(); planned; planned = agenda.takeEarliest()) {
    const { at, item: step } = planned;
    const time = Math.round(at * NS_PER_TIME_UNIT);
    if (step.kind === 'invoke') {
      if (invoked++ >= operations) continue;
      const { client } = step;
      const key = draw.int(keys);
      const { f, value } = draw.invocation(client.lastValueByKey.get(key) ?? null);
      const openOperation: PendingOperation = { client, index, f, key, value, answer: undefined };
      const { process } = client;
      yield createOp(index++, time, process, 'invoke', f, names[key], value, undefined, undefined);
      const latency = draw.latency();
      if (draw.fraction() >= unknownOutcomeFraction) {
        agenda.add(at + draw.fraction() * latency, { kind: 'apply', operation: openOperation });
        agenda.add(at + latency, { kind: 'complete', operation: openOperation });
      } else {
        agenda.add(at + CLIENT_TIMEOUT, { kind: 'give-up', operation: openOperation });
        if (draw.fraction() < 0.5) continue;
        const delayFactor = draw.fraction() < LATE_EFFECT_SETTINGS.share ? LATE_EFFECT_SETTINGS.factor : 1;
        agenda.add(at + draw.fraction() * latency * 3 * delayFactor, {
          kind: 'apply',
          operation: openOperation,
        });
      }
      continue;
    }
    const { operation } = step;
    const { client, f, key, value } = operation;
    const { process } = client;
    switch (step.kind) {
      case 'apply':
        operation.answer = objects[key]!.apply(f, value);
        applied(operation.index);
        continue;
      case 'complete': {
        const answer = operation.answer!;
        yield createOp(
          index++,
          time,
          process,
          answer.type,
          f,
          names[key],
          answer.value,
          undefined,
          answer.error,
        );
        const learned = answer.value ?? (answer.type === 'ok' ? valueAfterOperation(f, value) : undefined);
        if (learned !== undefined) client.lastValueByKey.set(key, learned);
        break;
      }
      case 'give-up':
        yield createOp(index++, time, process, 'info', f, names[key], undefined, undefined, 'timeout');
        client.process = processes++;
    }
    agenda.add(at + draw.fraction() * CLIENT_PAUSE, { kind: 'invoke', client });
  }
}

/** Returns the key's value after the operation took effect, or undefined if it depends on the previous value. */
function valueAfterOperation(f: string, value: Json | undefined): Json | undefined {
  if (f === 'cas') return Array.isArray(value) ? value[1] : undefined;
  return f === 'append' ? undefined : value;
}

/** Source of all random choices. */
class RandomChoices {
  readonly #generator;
  readonly #trafficSettings: TrafficSettings;
  readonly #functions: readonly string[];
  readonly #cumulativeWeights: readonly number[];
  /** The `kv` workload stores strings, and `register` stores numbers. */
  readonly #storesStrings: boolean;
  #freshValueCounter = 0;

  constructor(traffic: TrafficSettings) {
    this.#generator = xoroshiro128plus(traffic.seed);
    this.#trafficSettings = traffic;
    this.#functions = Object.keys(traffic.weights);
    let total = 0;
    this.#cumulativeWeights = this.#functions.map((f) => (total += traffic.weights[f]!));
    this.#storesStrings = 'get' in traffic.weights;
  }

  fraction(): number {
    return (this.#generator.next() >>> 0) / 2 ** 32;
  }

  int(bound: number): number {
    return bound === 1 ? 0 : Math.floor(this.fraction() * bound);
  }

  latency(): number {
    const baseLatency = 1 + 9 * this.fraction();
    return this.fraction() < SLOW_OPERATION_SETTINGS.share
      ? baseLatency * SLOW_OPERATION_SETTINGS.factor
      : baseLatency;
  }

  /**
   * With few values, a cas guesses the expected value. With unique values a guess would never match, so it uses `seen`.
   */
  invocation(seen: Json): { readonly f: string; readonly value?: Json } {
    const at = this.fraction() * this.#cumulativeWeights.at(-1)!;
    const f = this.#functions[this.#cumulativeWeights.findIndex((limit) => at < limit)]!;
    switch (f) {
      case 'get':
      case 'read':
      case 'dequeue':
        return { f };
      case 'cas':
        return {
          f,
          value: [this.#trafficSettings.values === 'unique' ? seen : this.#nextValue(), this.#nextValue()],
        };
      case 'append':
        return { f, value: ` ${String(this.#nextValue())}` };
      default:
        return { f, value: this.#nextValue() };
    }
  }

  #nextValue(): Json {
    const { values } = this.#trafficSettings;
    const number = values === 'unique' ? ++this.#freshValueCounter : this.int(values);
    return this.#storesStrings ? String(number) : number;
  }
}
