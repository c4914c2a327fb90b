/** What a run left unchecked, and why. Verdicts and campaigns list every omission, so that no excuse is silent. */
import { joinWithAnd } from '../history/wording.ts';

export const EXCUSE_CAUSES = [
  'damaged-data',
  'disk-error',
  'clock-jump',
  'member-change',
  'node-down',
  'no-final-write',
  'missing-output',
  'no-logs',
  'service-stopped',
  'type-error',
] as const;

export type Excuse = {
  readonly cause: (typeof EXCUSE_CAUSES)[number];
  /** The nodes that it covers. Absent if it covers all. */
  readonly nodes?: readonly string[] | undefined;
  /** Names no node and no time, so that a campaign can group its seeds by it. */
  readonly reason: string;
  /** How to turn the check on. */
  readonly remedy: string;
};

export type Omission = Excuse & {
  readonly check: string;
  /** The part of the check that was left out. Absent if all of it was. */
  readonly part?: string | undefined;
};

export function describeOmission({ check, part, nodes, reason, remedy }: Omission): string {
  const subject = `${check}${part === undefined ? '' : ` (${part})`}${nodes ? ` on ${joinWithAnd(nodes)}` : ''}`;
  return `not checked: ${subject}, because ${reason}; to check it, ${remedy}`;
}

interface Limited {
  readonly checker: string;
  readonly warnings?: readonly string[] | undefined;
  readonly leftOut?: readonly Omission[] | undefined;
}

/** Adds omissions to the result of a check, each with a warning. */
export function withOmissions<Result extends Limited>(
  result: Result,
  omissions: readonly Omission[],
): Result {
  if (omissions.length === 0) return result;
  const { warnings = [], leftOut = [] } = result;
  return {
    ...result,
    warnings: [...warnings, ...omissions.map(describeOmission)],
    leftOut: [...leftOut, ...omissions],
  };
}
