/**
 * Applies one random mutation to a valid history. The result may be valid or invalid; tests require only that all
 * algorithms give the same verdict.
 */
import type { Random } from './random.ts';
import type { KvOperation } from './simulate.ts';

const MUTATIONS = {
  /** Replaces a read's result with that of a random read, or inverts the result of a cas. */
  answer(history: readonly KvOperation[], random: Random): KvOperation[] {
    const seen = history.flatMap(({ output }) => (output?.value === undefined ? [] : [output.value]));
    return changeRandomOperation(history, random, isObserver, (operation) =>
      operation.input.f === 'cas'
        ? { ...operation, output: { ok: !operation.output!.ok } }
        : { ...operation, output: { value: seen[random.int(seen.length)] ?? null } },
    );
  },
  /** Swaps the results of two reads. */
  swap(history: readonly KvOperation[], random: Random): KvOperation[] {
    const reads = history.filter(({ input, output }) => input.f === 'get' && output);
    if (reads.length < 2) return [...history];
    const at = random.int(reads.length - 1);
    const one = reads[at]!;
    const other = reads[Math.min(reads.length - 1, at + 1 + random.int(8))]!;
    return history.map((operation) => {
      if (operation === one) return { ...one, output: other.output };
      return operation === other ? { ...other, output: one.output } : operation;
    });
  },
  /** Shortens a completed operation to a tenth of its duration. */
  hurry(history: readonly KvOperation[], random: Random): KvOperation[] {
    return changeRandomOperation(
      history,
      random,
      ({ output }) => output !== undefined,
      (operation) => ({ ...operation, return: operation.call + (operation.return - operation.call) * 0.1 }),
    );
  },
  /** Removes a write, which other operations may have observed. */
  lose(history: readonly KvOperation[], random: Random): KvOperation[] {
    const writes = history.filter(({ input }) => input.f === 'put' || input.f === 'append');
    const lost = writes[random.int(writes.length)];
    return history.filter((operation) => operation !== lost);
  },
};

export type Mutation = keyof typeof MUTATIONS;
export const MUTATION_NAMES = Object.keys(MUTATIONS) as readonly Mutation[];

export function mutate(history: readonly KvOperation[], mutation: Mutation, random: Random): KvOperation[] {
  return MUTATIONS[mutation](history, random);
}

function isObserver({ input, output }: KvOperation): boolean {
  return output !== undefined && (input.f === 'get' || input.f === 'cas');
}

function changeRandomOperation(
  history: readonly KvOperation[],
  random: Random,
  predicate: (operation: KvOperation) => boolean,
  change: (operation: KvOperation) => KvOperation,
): KvOperation[] {
  const candidates = history.filter(predicate);
  const one = candidates[random.int(candidates.length)];
  return history.map((operation) => (operation === one ? change(operation) : operation));
}
