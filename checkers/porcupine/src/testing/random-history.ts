/**
 * Generates small histories with random results, of which about half are valid. Intervals overlap heavily and may share
 * endpoints, a third of the outcomes are unknown, and there are few distinct values.
 */
import type { Operation } from '../model.ts';
import type { KvInput, KvOutput } from '../models/kv.ts';
import type { RegisterInput, RegisterOutput } from '../models/register.ts';
import type { Random } from './random.ts';

type InputAndOutput<I, O> = readonly [input: I, output: O | undefined];

export function randomHistory<I, O>(
  random: Random,
  maxOperations: number,
  step: (random: Random) => InputAndOutput<I, O>,
): Operation<I, O>[] {
  const span = 3 + random.int(12);
  return Array.from({ length: random.int(maxOperations + 1) }, (_, id) => {
    const [input, output] = step(random);
    const call = random.int(span);
    const isOutcomeKnown = random.fraction() < 0.65;
    const end = isOutcomeKnown ? call + random.int(6) : Infinity;
    return { id, process: id, input, output: isOutcomeKnown ? output : undefined, call, return: end };
  });
}

export function registerStep(random: Random): InputAndOutput<RegisterInput, RegisterOutput> {
  const value = (): number | null => pick(random, [null, 1, 2]);
  switch (random.pickWeighted({ read: 2, write: 1, cas: 2 })) {
    case 'read':
      return [{ f: 'read' }, { value: value() }];
    case 'write':
      return [{ f: 'write', value: value() }, {}];
    case 'cas':
      return [{ f: 'cas', value: [value(), value()] }, casAnswer(random)];
  }
}

export function kvStep(random: Random): InputAndOutput<KvInput, KvOutput> {
  const value = (): string | null => pick(random, [null, '', 'a', 'b', 'ab']);
  switch (random.pickWeighted({ get: 3, put: 2, append: 3, delete: 1, cas: 3 })) {
    case 'get':
      return [{ f: 'get' }, { value: value() }];
    case 'put':
      return [{ f: 'put', value: value() }, {}];
    case 'append':
      return [{ f: 'append', value: pick(random, ['a', 'b', '']) }, {}];
    case 'delete':
      return [{ f: 'delete' }, {}];
    case 'cas':
      return [{ f: 'cas', value: [value(), value()] }, casAnswer(random)];
  }
}

/** Returns a random cas result: usually success or failure, and occasionally undefined (unknown). */
function casAnswer(random: Random): { readonly ok: boolean } | undefined {
  return random.int(12) === 0 ? undefined : { ok: random.int(2) === 0 };
}

function pick<T>(random: Random, from: readonly T[]): T {
  return from[random.int(from.length)]!;
}
