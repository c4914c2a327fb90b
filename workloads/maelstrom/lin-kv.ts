/** Maelstrom's `lin-kv` workload: a linearizable key-value store of integers. */
import { register as registerModel } from 'porcupine-ts';
import { KeyedGenerator, type Vocabulary } from '../keyed.ts';
import type { Workload } from '../types.ts';
import { translateFunctions } from './wording.ts';

const vocabulary: Vocabulary = {
  kinds: { read: 'read', write: 'write', cas: 'cas' },
  read: 'read',
  value: (n) => n,
};

export const linKv: Workload = {
  name: 'lin-kv',
  about: 'Maelstrom: read, write and cas integers by key; must be linearizable',
  functions: { read: 2, write: 1, cas: 1 },
  defaultKeys: 5,
  checks: ['linearizable', 'answers'],
  ...translateFunctions({ read: 'read-key', write: 'write-key', cas: 'cas-key' }),
  generator: (options, random) => {
    const generator = new KeyedGenerator(vocabulary, options, random);
    return {
      takesTurns: true,
      next: () => generator.next(),
      completed: (invocation, completion) => generator.completed(invocation, completion),
      final: () => generator.final(),
    };
  },
  model: registerModel(),
};
