/**
 * A caveat qualifies the result of a check. A gate stops if something that the user wrote down could not have failed, or if the run saw a
 * failure that it cannot explain, but not for what Faultline inferred. So each caveat has a stance, and `applyStances` lets only one pass.
 */
import type { Json } from '../history/op.ts';
import type { Entry } from '../history/recorder.ts';
import { joinWithAnd } from '../history/wording.ts';
import type { UnknownClass } from './conclusion.ts';

/** The causes for which a check was left out. Their `reason` names no node and no time, so that a campaign can group by it. */
export const EXCUSE_CAUSES = [
  'damaged-data',
  'disk-error',
  'clock-jump',
  'member-change',
  'node-down',
  'gave-up',
  'no-final-write',
  'missing-output',
  'no-logs',
  'service-stopped',
  'type-error',
] as const;

/** Gaps that another seed can close. A campaign reports one only if every seed that passed has it. */
const GAP_CAUSES = ['no-faults', 'nothing-compared', 'not-exercised'] as const;

export const CAVEAT_CAUSES = [
  ...EXCUSE_CAUSES,
  ...GAP_CAUSES,
  /** The system misbehaved in a way that does not count as a violation. */
  'tolerated',
  /** An answer, or something that the user handed over, was not used. */
  'not-judged',
  /** A model does not look at the result of an update. */
  'ignored-result',
  /** Reads failed with an answer such as `status 404`, which may be their result. */
  'absent-reads',
  /** A built-in server got no request. */
  'idle-server',
  /** The plan chose to leave something unchecked, so a correct system gets this too. */
  'by-plan',
  /** The host could not run the plan as it was written, or could not keep it repeatable. */
  'host-limit',
  'late-work',
  /** The plan does not say whether an action changes the members. */
  'undeclared-action',
  /** Faults hit only nodes on which no client depends. */
  'bystanders',
  'unknown',
  /** A change to the plan with which more would be checked. */
  'advice',
  /** Why a run tested too little. */
  'diagnosis',
] as const;

/**
 * - `scope`: something was not asked, or a correct system does it too.
 * - `unchecked`: something was asked and not checked. Another seed may check it.
 * - `doubt`: something was seen that may be a violation.
 *
 * The `remedy` of the last two names the one setting or edit that decides.
 */
export type Stance =
  | { readonly stance: 'scope'; readonly remedy?: string | undefined }
  | { readonly stance: 'unchecked' | 'doubt'; readonly remedy: string };

type Remark = Stance & {
  /** The part of the check that it concerns, such as one invariant. A campaign counts each part separately. */
  readonly part?: string | undefined;
  /** The nodes that were left out. Absent if all were. */
  readonly nodes?: readonly string[] | undefined;
  readonly cause: (typeof CAVEAT_CAUSES)[number];
  readonly reason: string;
};

export type Caveat = Remark & { readonly check: string };

/** Why a check may be left out for some nodes. */
export type Excuse = Pick<Caveat, 'nodes' | 'reason'> & {
  readonly stance: 'scope';
  readonly cause: (typeof EXCUSE_CAUSES)[number];
  readonly remedy: string;
};

export const isOmission = <Given extends Caveat>(caveat: Given): caveat is Given & Excuse =>
  caveat.stance === 'scope' && EXCUSE_CAUSES.some((cause) => cause === caveat.cause);

export const isGap = (caveat: Caveat): boolean =>
  caveat.stance === 'unchecked' ||
  (caveat.cause === 'bystanders' && caveat.part !== undefined) ||
  GAP_CAUSES.some((cause) => cause === caveat.cause);

export function describeCaveat(caveat: Caveat): string {
  const { check, part, nodes, reason, remedy } = caveat;
  if (!isOmission(caveat)) return remedy === undefined ? reason : `${reason}; ${remedy}`;

  const subject = `${check}${part === undefined ? '' : ` (${part})`}${nodes ? ` on ${joinWithAnd(nodes)}` : ''}`;
  return `not checked: ${subject}, because ${reason}; to check it, ${remedy}`;
}

/** Only `withCaveats` sets these. */
export interface CaveatFields {
  readonly caveats?: readonly Caveat[] | undefined;
  /** For readers of the JSON format: each caveat in words, and the caveats that are omissions. */
  readonly warnings?: readonly string[] | undefined;
  readonly leftOut?: readonly (Caveat & Excuse)[] | undefined;
}

type Checked = CaveatFields & { readonly checker: string };

/** A caveat whose `check` defaults to the check that reports it. */
export type OwnCaveat = Remark & { readonly check?: string };

export const NO_FAULTS: Caveat = {
  check: 'faults',
  stance: 'scope',
  cause: 'no-faults',
  reason: 'no fault was injected, so this says nothing about fault tolerance',
};

export const NO_LASTING_FAULT = {
  part: 'outage',
  cause: 'not-exercised',
  reason: 'no tolerated fault outlasted require.outage',
} as const;

export const describeIdleServer = (name: string): string =>
  `${name} got no request from any node during the workload`;

/** Says why a run tested less than its plan asks for. Whether that stops a gate is decided by what is lacking. */
export function diagnosisCaveat(reason: string, part?: string): OwnCaveat {
  return { stance: 'scope', cause: 'diagnosis', ...(part && { part }), reason };
}

export function withCaveats<Result extends Checked>(result: Result, added: readonly OwnCaveat[]): Result {
  if (added.length === 0) return result;

  const caveats = [...caveatsOf([result]), ...added.map((caveat) => ({ check: result.checker, ...caveat }))];
  const leftOut = caveats.filter(isOmission);
  return {
    ...result,
    caveats,
    warnings: caveats.map(describeCaveat),
    ...(leftOut.length > 0 && { leftOut }),
  };
}

/** Returns the `unknown` that the gravest caveat of a check calls for, or undefined if all are mere scope. */
export function unknownOfCaveats(
  check: Checked,
):
  | { readonly verdict: 'unknown'; readonly unknownClass: UnknownClass; readonly summary: string }
  | undefined {
  for (const unknownClass of ['doubt', 'unchecked'] as const) {
    const caveat = check.caveats?.find(({ stance }) => stance === unknownClass);
    if (caveat !== undefined) return { verdict: 'unknown', unknownClass, summary: describeCaveat(caveat) };
  }
  return undefined;
}

/**
 * Makes each valid check `unknown` if one of its caveats is not mere scope. Whoever adds a caveat to a finished check calls this again.
 * The caveats of a check that is not valid count too, through `unknownOfCaveats`, since a known finding must not hide them.
 */
export function applyStances<Check extends Checked & { readonly verdict: string }>(
  checks: readonly Check[],
): Check[] {
  return checks.map((check) => {
    const unknown = unknownOfCaveats(check);
    if (unknown === undefined || check.verdict !== 'valid') return check;
    const { compared: _, ...rest } = check as Check & { compared?: unknown };
    return { ...rest, ...unknown } as unknown as Check;
  });
}

/** Returns the caveats that a view shows beside the summaries of the checks, one of which may be a caveat. */
export function caveatsBesideSummaries(
  checks: readonly (Checked & { readonly summary: string })[],
): readonly Caveat[] {
  return caveatsOf(checks).filter(
    (caveat) => !checks.some(({ summary }) => summary === describeCaveat(caveat)),
  );
}

export function caveatsOf(checks: readonly Checked[]): readonly Caveat[] {
  return checks.flatMap(({ caveats = [] }) => caveats);
}

/** Returns the history entry with which the runner or a host reports a caveat. */
export function caveatEntry(caveat: Caveat): Entry {
  return { process: 'runner', type: 'info', f: 'caveat', value: JSON.parse(JSON.stringify(caveat)) as Json };
}
