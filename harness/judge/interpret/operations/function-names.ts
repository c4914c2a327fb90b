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
const SYNONYMS_WITH_ARGUMENT = FUNCTIONS_WITH_ARGUMENT.union(
  new Set(SYNONYMS.filter((words) => words.some(needsArgument)).flat()),
);

/** Whether the function requires an argument. */
export function needsArgument(f: string): boolean {
  return FUNCTIONS_WITH_ARGUMENT.has(f);
}

/** Like `needsArgument`, but also recognizes synonyms. */
export function nameOrSynonymNeedsArgument(f: string): boolean {
  return needsArgument(f) || SYNONYMS_WITH_ARGUMENT.has(normalizeName(f));
}

/** Returns the name in `knownFunctions` that matches `f` or a synonym of `f`, or undefined. */
export function matchingFunction(f: string, knownFunctions: readonly string[]): string | undefined {
  if (knownFunctions.includes(f)) return f;
  const normalizedName = normalizeName(f);
  const synonyms = SYNONYMS.find((words) => words.includes(normalizedName)) ?? [normalizedName];
  return (
    knownFunctions.find((name) => normalizeName(name) === normalizedName) ??
    knownFunctions.find((name) => synonyms.includes(name))
  );
}

/**
 * Maps each function of a history to a name in `knownFunctions`, using `--map`, the function's name or its usage. Throws
 * `AmbiguousHistoryError` if `--map` names an unknown function.
 */
export function resolveFunctionNames(
  functions: ReadonlyMap<string, { readonly argumentShapes: ReadonlySet<Shape> }>,
  knownFunctions: readonly string[],
  functionNames: FunctionNames,
  subject: string,
  imported: readonly string[] = [],
): FunctionNames {
  for (const canonicalName of functionNames.values()) {
    if (!knownFunctions.includes(canonicalName) && !imported.includes(canonicalName))
      throw new AmbiguousHistoryError(
        `--map ${canonicalName}=…: ${subject} has no function ${canonicalName}; it has ${knownFunctions.join(', ')}`,
      );
  }
  for (const [userName, canonicalName] of functionNames) {
    if (!functions.has(userName))
      throw new AmbiguousHistoryError(
        `--map ${canonicalName}=${userName}: this history has no function ${userName}; it has ${[...functions.keys()].join(', ')}`,
      );
  }
  const names = new Map<string, string>();
  for (const f of functions.keys()) {
    // Jepsen's long-fork workload calls its transactions `read` and `write`.
    const isTransaction = subject === 'transactions' && functions.get(f)!.argumentShapes.has('steps');
    const name =
      functionNames.get(f) ??
      matchingFunction(f, [...knownFunctions, ...imported]) ??
      (isTransaction ? 'txn' : undefined);
    if (name !== undefined) names.set(f, name);
  }
  // If exactly one function is unmatched on each side and their arguments agree, match the two.
  const unmappedFunctions = [...functions].filter(([f]) => !names.has(f));
  const usedNames = new Set(names.values());
  const [one, ...others] = unmappedFunctions;
  if (one === undefined || others.length > 0) return names;
  const [f, { argumentShapes }] = one;
  const hasArgument = [...argumentShapes].some((shape) => shape !== 'nothing');
  // Do not guess for a numeric code or a name with a known, different meaning.
  if (KNOWN_FUNCTIONS.has(normalizeName(f)) || /^\d+$/.test(f)) return names;
  // Most histories of a queue have no `peek`, so its absence is no evidence.
  const free = knownFunctions.filter(
    (name) => !usedNames.has(name) && name !== 'peek' && needsArgument(name) === hasArgument,
  );
  // A peek changes nothing, so it can only be a function that reads.
  const fitting =
    normalizeName(f) === 'peek' ? free.filter((name) => matchingFunction(name, ['read', 'contains'])) : free;
  if (fitting.length === 1) names.set(f, fitting[0]!);
  return names;
}

function normalizeName(f: string): string {
  return f.toLowerCase().replace(/[^a-z0-9]/g, '');
}
