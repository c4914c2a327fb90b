/** Maps a history's function names to those of a model or checker. */
import type { Shape } from './shapes.ts';
import { AmbiguousHistoryError } from './ambiguous-history-error.ts';

/** Maps the history's names to Faultline's. */
export type FunctionNames = ReadonlyMap<string, string>;

/** Groups of synonyms, in lower case and without separators. */
const SYNONYMS: readonly (readonly string[])[] = [
  ['read', 'get', 'r', 'load', 'finalread'],
  ['write', 'put', 'w', 'set', 'store'],
  ['cas', 'compareandset', 'compareandswap', 'compareexchange'],
  ['add', 'broadcast', 'insert'],
  ['contains', 'has', 'includes'],
  ['enqueue', 'enq', 'offer'],
  ['dequeue', 'deq', 'poll'],
  ['acquire', 'lock'],
  ['release', 'unlock'],
  ['inc', 'increment', 'incr'],
  ['dec', 'decrement', 'decr'],
  ['delete', 'del'],
];
const KNOWN_FUNCTIONS = new Set([
  ...SYNONYMS.flat(),
  ...'append push pop remove generate drain txn transfer tick draw echo send'.split(' '),
]);
const FUNCTIONS_WITH_ARGUMENT = new Set([
  'write',
  'put',
  'cas',
  'append',
  'add',
  'remove',
  'contains',
  'enqueue',
  'push',
]);

/** Whether the function requires an argument. */
export function needsArgument(f: string): boolean {
  return FUNCTIONS_WITH_ARGUMENT.has(f);
}

/** Like `needsArgument`, but also recognizes synonyms. */
export function asksForArgument(f: string): boolean {
  return matchingFunction(f, [...FUNCTIONS_WITH_ARGUMENT]) !== undefined;
}

/** Returns the name in `known` that matches `f` or a synonym of `f`, or undefined. */
export function matchingFunction(f: string, known: readonly string[]): string | undefined {
  if (known.includes(f)) return f;
  const plain = normalizeName(f);
  const same = SYNONYMS.find((words) => words.includes(plain)) ?? [plain];
  return known.find((name) => normalizeName(name) === plain) ?? known.find((name) => same.includes(name));
}

/**
 * Maps each function of a history to a name in `known`, using `--map`, the function's name or its usage. Throws
 * `AmbiguousHistoryError` if `--map` names an unknown function.
 */
export function resolveFunctionNames(
  functions: ReadonlyMap<string, { readonly argumentShapes: ReadonlySet<Shape> }>,
  known: readonly string[],
  said: FunctionNames,
  about: string,
  imported: readonly string[] = [],
): FunctionNames {
  for (const ours of said.values()) {
    if (!known.includes(ours) && !imported.includes(ours))
      throw new AmbiguousHistoryError(
        `--map ${ours}=…: ${about} has no function ${ours}; it has ${known.join(', ')}`,
      );
  }
  for (const [theirs, ours] of said) {
    if (!functions.has(theirs))
      throw new AmbiguousHistoryError(
        `--map ${ours}=${theirs}: this history has no function ${theirs}; it has ${[...functions.keys()].join(', ')}`,
      );
  }
  const names = new Map<string, string>();
  for (const f of functions.keys()) {
    // Jepsen's long-fork workload calls its transactions `read` and `write`.
    const isTransaction = about === 'transactions' && functions.get(f)!.argumentShapes.has('steps');
    const name =
      said.get(f) ?? matchingFunction(f, [...known, ...imported]) ?? (isTransaction ? 'txn' : undefined);
    if (name !== undefined) names.set(f, name);
  }
  // If exactly one function is unmatched on each side and their arguments agree, match the two.
  const theirs = [...functions].filter(([f]) => !names.has(f));
  const taken = new Set(names.values());
  const [one, ...others] = theirs;
  if (one === undefined || others.length > 0) return names;
  const [f, { argumentShapes }] = one;
  const hasArgument = [...argumentShapes].some((shape) => shape !== 'nothing');
  // Do not guess for a numeric code or a name with a known, different meaning.
  if (KNOWN_FUNCTIONS.has(normalizeName(f)) || /^\d+$/.test(f)) return names;
  const free = known.filter((name) => !taken.has(name) && needsArgument(name) === hasArgument);
  if (free.length === 1) names.set(f, free[0]!);
  return names;
}

function normalizeName(f: string): string {
  return f.toLowerCase().replace(/[^a-z0-9]/g, '');
}
