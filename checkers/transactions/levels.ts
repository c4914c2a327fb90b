/**
 * The isolation levels, weakest first, and their implications. `session` levels also preserve each client's transaction
 * order; `strong` and `strict` levels preserve real-time order.
 */
export const LEVELS = [
  'read-uncommitted',
  'read-committed',
  'read-atomic',
  'causal',
  'parallel-snapshot-isolation',
  'snapshot-isolation',
  'serializable',
  'session-causal',
  'session-snapshot-isolation',
  'session-serializable',
  'strong-snapshot-isolation',
  'strict-serializable',
] as const;
export type Level = (typeof LEVELS)[number];

/** The levels that each level directly implies. */
const IMPLIED_LEVELS: { readonly [level in Level]: readonly Level[] } = {
  'read-uncommitted': [],
  'read-committed': ['read-uncommitted'],
  'read-atomic': ['read-committed'],
  causal: ['read-atomic'],
  'parallel-snapshot-isolation': ['causal'],
  'snapshot-isolation': ['parallel-snapshot-isolation'],
  serializable: ['snapshot-isolation'],
  'session-causal': ['causal'],
  'session-snapshot-isolation': ['session-causal', 'snapshot-isolation'],
  'session-serializable': ['session-snapshot-isolation', 'serializable'],
  'strong-snapshot-isolation': ['session-snapshot-isolation'],
  'strict-serializable': ['session-serializable', 'strong-snapshot-isolation'],
};

/** Whether every history that satisfies `strong` also satisfies `weakLevel`. */
export function implies(strong: Level, weakLevel: Level): boolean {
  return strong === weakLevel || IMPLIED_LEVELS[strong].some((level) => implies(level, weakLevel));
}

/** Returns the levels that no other level in the list implies. */
export function strongestLevels(levels: readonly Level[]): readonly Level[] {
  return levels.filter((level) => !levels.some((other) => other !== level && implies(other, level)));
}

/** Returns the levels that imply no other level in the list. */
export function weakestLevels(levels: readonly Level[]): readonly Level[] {
  return levels.filter((level) => !levels.some((other) => other !== level && implies(level, other)));
}

/**
 * Levels that vendors and reports speak of, and that are decided only if requested. Adya's repeatable read is
 * serializability except for phantoms. Monotonic atomic view lies between read committed and read atomic.
 */
export const REQUESTABLE_LEVELS = [
  ...LEVELS.slice(0, 2),
  'monotonic-atomic-view',
  ...LEVELS.slice(2, 6),
  'repeatable-read',
  ...LEVELS.slice(6),
] as const;
export type RequestedLevel = (typeof REQUESTABLE_LEVELS)[number];

/** Whether the level requires every transaction to see all that committed before it began. */
export function isRealTime(level: RequestedLevel): boolean {
  return level === 'strong-snapshot-isolation' || level === 'strict-serializable';
}
