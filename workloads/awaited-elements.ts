/** Repeats the final reads of a set or a queue until they have returned every element, so that lag is not reported as loss. */
import { identityKey } from '../checkers/identity.ts';
import { isList } from '../history/json.ts';
import type { Json } from '../history/op.ts';
import type { Generator } from './types.ts';

type Elements = Set<number | string>;

/** A read is settled once it has every element that was acknowledged, or that an earlier read returned. */
export function withSetVisibilityWait(generator: Generator): Generator {
  const known = new Map<string | undefined, Elements>();
  const countMissing: NonNullable<Generator['countMissing']> = ({ f, key }, { value }) => {
    const present = new Set(listOf(value).map(identityKey));
    return f === 'read' ? [...(known.get(key) ?? [])].filter((element) => !present.has(element)).length : 0;
  };
  return withWait(generator, {
    completed({ f, key, value = null }, completion) {
      if (completion.type !== 'ok') return;
      const elements = known.getOrInsertComputed(key, () => new Set());
      for (const element of f === 'add' ? [value] : listOf(completion.value))
        elements.add(identityKey(element));
    },
    isSettled: (read, completion) => countMissing(read, completion) === 0,
    countMissing,
  });
}

/** An empty queue is settled once no more elements are missing than unanswered dequeues may have taken. */
export function withQueueDeliveryWait(generator: Generator): Generator {
  const queues = new Map<
    string | undefined,
    { enqueued: Elements; dequeued: Elements; unanswered: number }
  >();
  return withWait(generator, {
    completed({ f, key, value = null }, { type, value: result = null }) {
      const queue = queues.getOrInsertComputed(key, () => ({
        enqueued: new Set(),
        dequeued: new Set(),
        unanswered: 0,
      }));
      if (f === 'dequeue' && type === 'info') queue.unanswered++;
      if (type !== 'ok') return;
      if (f === 'enqueue') queue.enqueued.add(identityKey(value));
      else
        for (const element of f === 'drain' ? listOf(result) : [result])
          queue.dequeued.add(identityKey(element));
    },
    isSettled({ f, key }, { value = null }) {
      const queue = queues.get(key);
      if (queue === undefined || (f === 'dequeue' && value !== null)) return true;
      return [...queue.enqueued].filter((element) => !queue.dequeued.has(element)).length <= queue.unanswered;
    },
  });
}

function withWait(
  generator: Generator,
  wait: Required<Pick<Generator, 'completed' | 'isSettled'>> & Pick<Generator, 'countMissing'>,
): Generator {
  return {
    ...(generator.takesTurns !== undefined && { takesTurns: generator.takesTurns }),
    next: (process) => generator.next(process),
    listed: (invocation) => generator.listed?.(invocation),
    final: () => generator.final(),
    completed(invocation, completion) {
      generator.completed?.(invocation, completion);
      wait.completed(invocation, completion);
    },
    hasMore: (invocation, completion) => generator.hasMore?.(invocation, completion) === true,
    isSettled: wait.isSettled,
    ...(wait.countMissing && { countMissing: wait.countMissing }),
  };
}

function listOf(value: Json | undefined): readonly Json[] {
  return isList(value) ? value : [];
}
