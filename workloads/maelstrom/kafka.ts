/**
 * Maelstrom's `kafka` workload: one log per key. Clients send messages, poll, commit their positions and resume from
 * the committed offsets. A key is replaced by a new one after `writesPerKey` sends, so logs stay short.
 */
import { identityKey } from '../../checkers/identity.ts';
import { isList, isObject, listAt } from '../../history/json.ts';
import type { Completion, Invocation, Json } from '../../systems/contract.ts';
import { keyName } from '../objects.ts';
import type { Generator, Random, Workload, WorkloadOptions } from '../types.ts';
import { Weights } from '../weights.ts';
import { translateFunctions } from './wording.ts';

const FUNCTION_WEIGHTS = { send: 10, poll: 9, commit: 2, assign: 1, 'poll-all': 0 };
/** Maelstrom's default for `--max-writes-per-key`. */
const WRITES_PER_KEY = 16;

export const kafka: Workload = {
  name: 'kafka',
  about: 'Maelstrom: send to logs and poll them; no message may be lost, moved or skipped',
  functions: FUNCTION_WEIGHTS,
  defaultKeys: 4,
  checks: ['logs', 'answers'],
  ...translateFunctions(Object.fromEntries(Object.keys(FUNCTION_WEIGHTS).map((f) => [f, f]))),
  generator: (options, random) => new LogGenerator(options, random),
};

interface ConsumerState {
  readonly keys: readonly string[];
  /** Whether a poll has returned messages since the `assign`. Maelstrom never sends an empty commit. */
  hasMessages: boolean;
  /** Whether the consumer has polled since all its keys were replaced. */
  isDone: boolean;
}

class LogGenerator implements Generator {
  readonly takesTurns = true;
  readonly #weights: Weights;
  readonly #random: Random;
  readonly #writesPerKey: number;
  /** The keys that receive sends now. */
  readonly #sendTargets: { readonly key: string; sends: number }[];
  /** The consumer state of each process. */
  readonly #consumers = new Map<number, ConsumerState>();
  readonly #processByInvocation = new WeakMap<Invocation, number>();
  /** The acknowledged offsets of every key that was sent to. */
  readonly #offsets = new Map<string, Json[]>();
  #keys = 0;
  #sentCount = 0;

  constructor({ keys, ops, writesPerKey = WRITES_PER_KEY }: WorkloadOptions, random: Random) {
    this.#weights = new Weights(ops, Object.keys(FUNCTION_WEIGHTS));
    this.#random = random;
    this.#writesPerKey = writesPerKey;
    this.#sendTargets = Array.from({ length: keys }, () => ({ key: keyName(++this.#keys), sends: 0 }));
  }

  next(process: number): Invocation {
    const f = this.#weights.draw(this.#random);
    const invocation =
      f === 'send' ? this.#send() : this.#consumerInvocation(f, this.#consumers.get(process));
    this.#processByInvocation.set(invocation, process);
    return invocation;
  }

  listed({ f, key }: Invocation): void {
    if (f === 'send' && key !== undefined && !this.#offsets.has(key)) this.#offsets.set(key, []);
  }

  completed(invocation: Invocation, { type, value }: Completion): void {
    const { f, key = '' } = invocation;
    if (type !== 'ok') return;
    if (f === 'send' && isList(value)) this.#offsets.get(key)?.push(value[0] ?? null);
    const process = this.#processByInvocation.get(invocation);
    if (process === undefined) return;
    if (f === 'assign')
      this.#consumers.set(process, { keys: invocation.value as string[], hasMessages: false, isDone: false });
    const consumer = this.#consumers.get(process);
    if (f === 'poll' && consumer !== undefined && isObject(value))
      consumer.hasMessages ||= Object.keys(value).some((polled) => listAt(value, polled).length > 0);
  }

  /** One read per key keeps responses short: Maelstrom's Go library cannot read lines above 64 KB. */
  final(): readonly Invocation[] {
    const keys = this.#offsets.size > 0 ? [...this.#offsets.keys()] : this.#activeKeys();
    return keys.map((key) => ({ f: 'poll-all', value: [key] }));
  }

  isSettled({ value: keys }: Invocation, { value }: Completion): boolean {
    return (keys as readonly string[]).every((key) => {
      const polled = new Set(listAt(value, key).map((pair) => identityKey((pair as readonly Json[])[0]!)));
      return (this.#offsets.get(key) ?? []).every((offset) => polled.has(identityKey(offset)));
    });
  }

  #send(): Invocation {
    const at = this.#random.int(this.#sendTargets.length);
    const log = this.#sendTargets[at]!;
    if (++log.sends === this.#writesPerKey) this.#sendTargets[at] = { key: keyName(++this.#keys), sends: 0 };
    const invocation = { f: 'send', key: log.key, value: ++this.#sentCount };
    this.listed(invocation);
    return invocation;
  }

  #consumerInvocation(f: string, consumer: ConsumerState | undefined): Invocation {
    const keys = this.#activeKeys();
    if (f === 'poll-all') return { f, value: keys };
    if (f === 'commit' && consumer?.hasMessages === true) return { f };
    if (f === 'assign' || consumer === undefined || consumer.isDone) return { f: 'assign', value: keys };
    consumer.isDone = !consumer.keys.some((key) => keys.includes(key));
    return { f: 'poll' };
  }

  #activeKeys(): readonly string[] {
    return this.#sendTargets.map(({ key }) => key);
  }
}
