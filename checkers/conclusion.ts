/** A verdict with what must accompany it: a pass says how much was compared, and an `unknown` says whose problem it is. */

/**
 * From the most to the least serious:
 *
 * - `defect`: the plan, the user's check or the history is broken. One such seed keeps a campaign from passing.
 * - `doubt`: the run showed something that may be a violation. One such seed keeps a campaign from passing, whatever its limit.
 * - `suspect`: the system misbehaved, but a correct system can do the same, for example on a slow machine.
 * - `chance`: the run tested too little, and another seed may do better.
 * - `unchecked`: a part of what was asked had nothing to judge. It counts in a campaign only if no seed has judged it.
 */
export const UNKNOWN_CLASSES = ['defect', 'doubt', 'suspect', 'chance', 'unchecked'] as const;
export type UnknownClass = (typeof UNKNOWN_CLASSES)[number];

type Grounds = {
  /** How many results, statuses or copies the check compared. Null if it only measures, or watches for events such as crashes. */
  readonly compared?: number | null;
  readonly unknownClass?: UnknownClass;
  /** Set if more successful operations would have decided the check, as after a crash of the service. */
  readonly lacksOperations?: true;
  /** Set if a crash of a node in the same run can explain the violation. */
  readonly followsCrash?: true;
  /** The index of a successful completion whose value has the wrong type. */
  readonly malformedResult?: number;
};

export type Conclusion = Grounds &
  (
    | { readonly verdict: 'valid'; readonly compared: number | null }
    | { readonly verdict: 'invalid' }
    | { readonly verdict: 'unknown'; readonly unknownClass: UnknownClass }
  );

export const valid = (compared: number | null): Conclusion => ({ verdict: 'valid', compared });
export const INVALID = { verdict: 'invalid' } as const;
export const DEFECT = { verdict: 'unknown', unknownClass: 'defect' } as const;
export const DOUBT = { verdict: 'unknown', unknownClass: 'doubt' } as const;
export const SUSPECT = { verdict: 'unknown', unknownClass: 'suspect' } as const;
export const CHANCE = { verdict: 'unknown', unknownClass: 'chance' } as const;
export const TOO_FEW_OPERATIONS = { ...CHANCE, lacksOperations: true } as const;
/** The system had not finished its work when the run ended. */
export const UNFINISHED = { ...SUSPECT, lacksOperations: true } as const;

/** Returns the conclusion for a whole, given those for its parts, such as its keys. */
export function combineConclusions(parts: readonly Conclusion[]): Conclusion {
  if (parts.some(({ verdict }) => verdict === 'invalid')) return INVALID;

  const open = parts.filter(({ verdict }) => verdict === 'unknown');
  if (open.length === 0) return valid(parts.reduce((sum, { compared }) => sum + (compared ?? 0), 0));

  const malformedResult = open.find((part) => part.malformedResult !== undefined)?.malformedResult;
  return {
    verdict: 'unknown',
    unknownClass:
      UNKNOWN_CLASSES.find((name) => open.some((part) => part.unknownClass === name)) ?? 'suspect',
    ...(open.every(({ lacksOperations }) => lacksOperations) && { lacksOperations: true }),
    ...(malformedResult !== undefined && { malformedResult }),
  };
}
