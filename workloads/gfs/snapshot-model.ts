/**
 * Models a file that is overwritten as a whole, together with its snapshots, as one object.
 *
 * - `write token` replaces the content. Existing snapshots are unchanged.
 * - `read` → the current token, or null before the first write.
 * - `snapshot n` → `done`, and snapshot `n` holds the current content; or `exists` if snapshot `n` already exists.
 *   Before the first write `no-such-file` is also allowed, but not required: a write first creates an empty file.
 * - `read-snapshot n` → the snapshot's token, null if the file was empty, or `no-such-file` if the snapshot does not
 *   exist.
 */
import { ILLEGAL, type Answer, type Model, type Value } from 'porcupine-ts';
import { DONE, EXISTS, NO_SUCH_FILE } from './namespace-model.ts';

export interface SnapshotInput {
  readonly f: string;
  readonly key?: string;
  readonly value?: Value;
}

export interface SnapshotState {
  readonly content: Value;
  /** The content of each snapshot, by snapshot number. */
  readonly taken: ReadonlyMap<number, Value>;
  /** A string form of `content` and `taken`, for comparing and hashing states. */
  readonly text: string;
}

export function snapshotModel(): Model<SnapshotState, SnapshotInput, Answer> {
  return {
    name: 'snapshots',
    init: () => createSnapshotState(null, new Map()),
    step(state, { f, value = null }, output) {
      const result = output?.value;
      const says = (...answers: readonly Value[]): boolean =>
        result === undefined || answers.some((answer) => answer === result);
      const { content, taken } = state;
      switch (f) {
        case 'write':
          return createSnapshotState(value, taken);
        case 'read':
          return says(content) ? state : ILLEGAL;
        case 'snapshot': {
          if (taken.has(Number(value))) return says(EXISTS) ? state : ILLEGAL;
          if (result === NO_SUCH_FILE) return content === null ? state : ILLEGAL;
          if (!says(DONE)) return ILLEGAL;
          return createSnapshotState(content, new Map([...taken, [Number(value), content]]));
        }
        case 'read-snapshot': {
          const snapshotValue = taken.get(Number(value));
          return says(snapshotValue === undefined ? NO_SUCH_FILE : snapshotValue) ? state : ILLEGAL;
        }
        default:
          throw new TypeError(`a file with snapshots has no ${f}`);
      }
    },
    equal: (a, b) => a.text === b.text,
    hash: ({ text }) => text,
    keyOf: ({ key = '' }) => key,
    pure: ({ f }) => f === 'read' || f === 'read-snapshot',
    describeOperation: ({ f, key, value }, output) => {
      const callWords = [f, key, f === 'read' ? undefined : value].filter((word) => word !== undefined);
      const resultText = output === undefined ? '?' : f === 'write' ? 'ok' : String(output.value ?? null);
      return `${callWords.join(' ')} → ${resultText}`;
    },
    describeState: ({ text }) => text,
  };
}

/** Builds a state. Snapshots are sorted by number so that equal states have the same `text`. */
function createSnapshotState(content: Value, snapshots: ReadonlyMap<number, Value>): SnapshotState {
  const inOrder = [...snapshots].sort(([a], [b]) => a - b);
  const snapshotTexts = inOrder.map(([n, value]) => `${n}: ${JSON.stringify(value)}`);
  const text = [JSON.stringify(content), ...snapshotTexts].join(', ');
  return { content, taken: snapshots, text };
}
