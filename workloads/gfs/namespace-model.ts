/**
 * Models a file system namespace as a set of paths. Rejections are results too, because they are observations: `exists`
 * shows that the path was present.
 *
 * - `create path`, `delete path` → `done`, `exists` or `no-such-file`.
 * - `rename [from, to]`, `snapshot [from, to]` → the same. If both errors apply, either is allowed.
 * - `stat path` → true or false.
 * - `list` → all paths, sorted.
 *
 * The whole namespace is one object because a rename affects two paths. The model checks that no client sees a renamed
 * file at both paths or at neither.
 */
import { isList } from '../../history/json.ts';
import { ILLEGAL, type Answer, type Illegal, type Model, type Value } from 'porcupine-ts';

export const DONE = 'done';
export const EXISTS = 'exists';
export const NO_SUCH_FILE = 'no-such-file';

export interface NamespaceInput {
  readonly f: string;
  readonly key?: string;
  readonly value?: Value;
}

/** All paths, sorted and joined by newlines. Paths never contain a newline. */
export type NamespaceState = string;

export function namespaceModel(): Model<NamespaceState, NamespaceInput, Answer> {
  return {
    name: 'namespace',
    init: () => '',
    step(state, { f, value = null }, output) {
      const result = output?.value;
      switch (f) {
        case 'create':
          return applyUnlessRefused(result, hasPath(state, value) ? [EXISTS] : [], state, () =>
            withPath(state, value),
          );
        case 'delete':
          return applyUnlessRefused(result, hasPath(state, value) ? [] : [NO_SUCH_FILE], state, () =>
            withoutPath(state, value),
          );
        case 'rename':
        case 'snapshot': {
          const [from, to] = asPair(value);
          const refusals = [
            ...(hasPath(state, from) ? [] : [NO_SUCH_FILE]),
            ...(hasPath(state, to) ? [EXISTS] : []),
          ];
          const source = f === 'rename' ? withoutPath(state, from) : state;
          return applyUnlessRefused(result, refusals, state, () => withPath(source, to));
        }
        case 'stat':
          return result === undefined || result === hasPath(state, value) ? state : ILLEGAL;
        case 'list':
          return result === undefined || (isList(result) && result.join('\n') === state) ? state : ILLEGAL;
        default:
          throw new TypeError(`a namespace has no ${f}`);
      }
    },
    hash: (state) => state,
    pure: ({ f }) => f === 'stat' || f === 'list',
    describeOperation: ({ f, value }, output) =>
      [f, ...(value === undefined ? [] : [value].flat().map(String)), '→', describeOutput(output)].join(' '),
    describeState: (state) => (state === '' ? 'no files' : state.replaceAll('\n', ' ')),
  };
}

/**
 * Applies a change if `refusals` is empty, and otherwise requires one of those refusals as the result. An unknown
 * result matches either case.
 */
function applyUnlessRefused(
  result: Value | undefined,
  refusals: readonly string[],
  state: NamespaceState,
  next: () => NamespaceState,
): NamespaceState | Illegal {
  if (refusals.length === 0) return result === undefined || result === DONE ? next() : ILLEGAL;
  return result === undefined || refusals.some((refusal) => refusal === result) ? state : ILLEGAL;
}

function pathsIn(state: NamespaceState): readonly string[] {
  return state === '' ? [] : state.split('\n');
}

function hasPath(state: NamespaceState, path: Value): boolean {
  return pathsIn(state).some((other) => other === path);
}

function withPath(state: NamespaceState, path: Value): NamespaceState {
  return [...pathsIn(state), String(path)].sort().join('\n');
}

function withoutPath(state: NamespaceState, path: Value): NamespaceState {
  return pathsIn(state)
    .filter((other) => other !== path)
    .join('\n');
}

function asPair(value: Value): readonly [Value, Value] {
  return isList(value) ? [value[0] ?? null, value[1] ?? null] : [null, null];
}

function describeOutput(output: Answer | undefined): string {
  const value = output?.value;
  if (value === undefined) return '?';
  return isList(value) ? `[${value.join(' ')}]` : String(value);
}
