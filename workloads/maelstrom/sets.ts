/**
 * Maelstrom's `broadcast` and `g-set` workloads: a set replicated on every node. Each client adds increasing integers
 * and reads on its own node. Every acknowledged element must eventually reach every node.
 */
import { isList } from '../../history/json.ts';
import { identityKey } from '../../checkers/identity.ts';
import type { Completion, Invocation, Json } from '../../systems/contract.ts';
import type { Generator, Random, Workload, WorkloadOptions } from '../types.ts';
import { Weights } from '../weights.ts';
import { translateFunctions } from './wording.ts';

const FUNCTION_WEIGHTS = { add: 1, read: 1 };

export const broadcast: Workload = setWorkload(
  'broadcast',
  'Maelstrom: broadcast; every acknowledged message must reach all nodes',
  { add: 'broadcast', read: 'read-messages' },
);

export const gSet: Workload = setWorkload(
  'g-set',
  'Maelstrom: a grow-only set; every added element must reach all nodes',
  { add: 'add-element', read: 'read-elements' },
);

function setWorkload(name: string, description: string, words: { readonly [f: string]: string }): Workload {
  return {
    name,
    about: description,
    functions: FUNCTION_WEIGHTS,
    defaultKeys: 1,
    checks: ['everywhere', 'answers'],
    ...translateFunctions(words),
    generator: (options, random) => new ReplicatedSetGenerator(options, random),
  };
}

class ReplicatedSetGenerator implements Generator {
  readonly takesTurns = true;
  readonly #weights: Weights;
  readonly #random: Random;
  readonly #acknowledgedElements: Json[] = [];
  #addedCount = 0;

  constructor({ ops }: WorkloadOptions, random: Random) {
    this.#weights = new Weights(ops, Object.keys(FUNCTION_WEIGHTS));
    this.#random = random;
  }

  next(): Invocation {
    const f = this.#weights.draw(this.#random);
    return f === 'read' ? { f } : { f, value: this.#addedCount++ };
  }

  completed({ f, value }: Invocation, { type }: Completion): void {
    if (f === 'add' && type === 'ok' && value !== undefined) this.#acknowledgedElements.push(value);
  }

  final(): readonly Invocation[] {
    return [{ f: 'read' }];
  }

  isSettled(_: Invocation, { value }: Completion): boolean {
    if (!isList(value)) return true;
    const presentElements = new Set(value.map(identityKey));
    return this.#acknowledgedElements.every((element) => presentElements.has(identityKey(element)));
  }
}
