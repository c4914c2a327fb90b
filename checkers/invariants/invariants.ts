/**
 * Checks every `node.status` in the history against the system's invariants.
 *
 * - `invalid`: an invariant was violated. The summary gives the first violation.
 * - `unknown`: the nodes were never queried, fewer than two responded, an invariant found nothing to compare
 *   between nodes, or an invariant has a bug. A built-in rule that the plan did not ask for causes only a caveat of scope.
 *
 * `details`: `InvariantsDetails`, or null if the history is malformed.
 */
import type { Json, Op } from '../../history/op.ts';
import { CHANCE, DEFECT, INVALID, TOO_FEW_OPERATIONS, valid, type Conclusion } from '../conclusion.ts';
import { MalformedHistoryError, Pairing } from '../pairing.ts';
import type { Checker, CheckResult } from '../types.ts';
import { InvariantViolationTracker, type InvariantViolation, type MakeInvariant } from './breaches.ts';
import { PerGroupInvariant } from './status/in-groups.ts';
import { withCaveats, type OwnCaveat } from '../caveats.ts';
import { isRuleOverPeers } from './consensus/rules.ts';

const MAX_LISTED_NAMES = 10;
const WAIVER = 'if this run has nothing to compare, set `require.comparisons: false`';

export interface SystemInvariants {
  /** The system's name. */
  readonly system: string;
  readonly invariants: readonly MakeInvariant[];
  /** The reason why the system's invariants could not be loaded. */
  readonly loadProblem?: string;
  /** Set if the plan did not ask for them, so that too few statuses or a `loadProblem` cause only a caveat. */
  readonly isOptional?: boolean;
  /** Set if the user has written the invariants that are no built-in rules, and each must have had something to compare. */
  readonly mustCompareOwn?: boolean;
  readonly caveats?: readonly OwnCaveat[];
}

export type InvariantsDetails = {
  /** Why an invariant has no verdict, if another is broken. */
  readonly undecided?: string;
  readonly system: string | null;
  /** The rules of consensus that further fields of a JavaScript system's status would turn on. */
  readonly unapplied?: readonly { readonly name: string; readonly fields: readonly string[] }[];
  /** The breaches of rules that a correct system may break, in words. Each starts with the rule's name. */
  readonly hints?: readonly string[];
  /** The number of status responses per node. */
  readonly answers: { readonly [node: string]: number };
  readonly invariants: readonly {
    readonly name: string;
    readonly about: string;
    /** The number of comparisons between nodes, or null if the invariant does not count them. */
    readonly compared: number | null;
    /** The bug that disabled the invariant. */
    readonly bug?: string;
    /** The first violation. */
    readonly broken: {
      /** The time of the violation in ns since the run began, followed by the index of the violating op. */
      readonly time: number;
      readonly index: number;
      readonly nodes: readonly string[];
      readonly what: string;
      readonly evidence: Json;
    } | null;
  }[];
};

export class InvariantsChecker implements Checker {
  readonly #systemInvariants: SystemInvariants | undefined;
  readonly #breaches: InvariantViolationTracker;
  readonly #pairing = new Pairing();
  #malformedReason: string | undefined;

  /** `systemInvariants` holds the system's name and invariants, and is undefined if the system is unknown. */
  constructor(systemInvariants: SystemInvariants | undefined) {
    this.#systemInvariants = systemInvariants;
    this.#breaches = new InvariantViolationTracker(systemInvariants?.invariants ?? []);
  }

  push(op: Op): void {
    if (this.#malformedReason !== undefined) return;
    try {
      this.#pairing.push(op);
    } catch (error) {
      if (!(error instanceof MalformedHistoryError)) throw error;
      this.#malformedReason = `malformed history: ${error.message}`;
      return;
    }
    this.#breaches.push(op);
  }

  finish(): CheckResult {
    const { states, memberChange } = this.#breaches;
    const part = states
      .map(({ invariant }) => invariant.name)
      .filter(isRuleOverPeers)
      .join(', ');
    return withCaveats(
      this.#judge(),
      memberChange && part !== '' ? [{ ...memberChange, check: 'invariants', part }] : [],
    );
  }

  #judge(): CheckResult {
    if (this.#malformedReason !== undefined) return this.#buildResult(DEFECT, this.#malformedReason, null);
    const { responseCounts } = this.#breaches;
    const hints = this.#breaches.states.flatMap(({ breach }) =>
      breach?.isHint ? describeViolations([breach]) : [],
    );
    const states = this.#breaches.states.filter(({ breach }) => breach?.isHint !== true);
    const details: InvariantsDetails = {
      ...(hints.length > 0 && { hints }),
      system: this.#systemInvariants?.system ?? null,
      answers: Object.fromEntries(responseCounts),
      ...(this.#breaches.unapplied.length > 0 && { unapplied: this.#breaches.unapplied }),
      invariants: states.map(({ invariant: { name, about, compared }, breach, bug }) => ({
        name,
        about,
        compared: compared ?? null,
        ...(bug !== undefined && { bug }),
        broken: breach === undefined ? null : breachDetails(breach),
      })),
    };
    const breaches = states.flatMap(({ breach }) => breach ?? []).sort((a, b) => a.index - b.index);
    const anomalies = breaches.map((breach) => ({
      kind: breach.invariant,
      summary: describeViolations([breach]),
    }));
    const problem = this.#whyUnusable();
    if (breaches.length > 0) {
      const partial = { ...details, ...(problem !== undefined && { undecided: problem }) };
      return { ...this.#buildResult(INVALID, describeViolations(breaches), partial), anomalies };
    }

    const samples = [...responseCounts.values()].reduce((sum, n) => sum + n, 0);
    const idle = this.#idleInvariants();
    if (problem === undefined && idle.some(({ stance }) => stance === 'unchecked'))
      return withCaveats(this.#buildResult(valid(null), 'no violation was seen', details), idle);

    const lack = this.#missingStatuses();
    const omission = problem === undefined ? lack : this.#systemInvariants?.loadProblem;
    if (omission !== undefined && this.#systemInvariants?.isOptional === true)
      return withCaveats(this.#buildResult(valid(null), 'no violation was seen', details), [
        {
          stance: 'scope',
          cause: 'nothing-compared',
          reason: `not every invariant was checked: ${omission}`,
        },
      ]);
    if (problem !== undefined)
      return this.#buildResult(problem === this.#describeIdleRule() ? CHANCE : DEFECT, problem, details);
    if (lack !== undefined) {
      return this.#buildResult(TOO_FEW_OPERATIONS, `${lack}; ${WAIVER}`, details);
    }

    const untested = this.#untestedInvariants();
    const satisfiedNames = states
      .filter(
        ({ invariant, absentFields }) => !untested.has(invariant.name) && absentFields.first === undefined,
      )
      .map(({ invariant: { name } }) => name);
    const nodes = `${responseCounts.size} ${responseCounts.size === 1 ? 'node' : 'nodes'}`;
    const names =
      satisfiedNames.length > MAX_LISTED_NAMES
        ? `${satisfiedNames.length} invariants`
        : satisfiedNames.join(', ');
    const summary =
      satisfiedNames.length > 0
        ? `${names}: held in ${samples} status samples from ${nodes}`
        : 'nothing to check';
    return withCaveats(
      this.#buildResult(valid(satisfiedNames.length > 0 ? samples : null), summary, details),
      [
        ...[...untested].map(([name, { why }]) => idleCaveat(name, why, false)),
        ...idle.filter(({ part }) => !untested.has(part!)),
        ...(this.#systemInvariants?.caveats ?? []),
      ],
    );
  }

  /** Returns a caveat for each invariant that could not have failed, apart from the rules of consensus. */
  #idleInvariants(): readonly OwnCaveat[] {
    const isAsked = this.#systemInvariants?.mustCompareOwn === true;
    const { states, responseCounts } = this.#breaches;
    const hasStatus = responseCounts.values().some((count) => count > 0);

    return states.flatMap(({ invariant, absentFields: { first } }): readonly OwnCaveat[] => {
      const { name, compared } = invariant;
      const isIdle = !hasStatus || compared === 0 || first !== undefined;
      if (!isIdle || invariant instanceof PerGroupInvariant) return [];

      const why = hasStatus ? first && describeAbsence(first) : 'no node reported a status';
      return [idleCaveat(name, why, isAsked)];
    });
  }

  /** Returns the invariants that had nothing to check, by name. */
  #untestedInvariants(): ReadonlyMap<string, { readonly why: string; readonly isDefault: boolean }> {
    return new Map(
      this.#breaches.states.flatMap(
        ({ invariant, absentFields }): (readonly [string, { why: string; isDefault: boolean }])[] => {
          if (!(invariant instanceof PerGroupInvariant)) {
            return absentFields.first === 'status.facts'
              ? [[invariant.name, { why: describeAbsence('status.facts'), isDefault: true }] as const]
              : [];
          }
          const reason = invariant.missingEvidence();
          return reason === undefined
            ? []
            : [[invariant.name, { why: reason, isDefault: invariant.isDefault }] as const];
        },
      ),
    );
  }

  /** Returns why an invariant could not be applied. */
  #whyUnusable(): string | undefined {
    const { states } = this.#breaches;
    const faulty = states.find(({ bug }) => bug !== undefined);
    if (faulty !== undefined) return `the invariant ${faulty.invariant.name} has a bug: ${faulty.bug}`;
    if (this.#systemInvariants?.loadProblem !== undefined) return this.#systemInvariants.loadProblem;
    const [unapplied] = this.#breaches.unapplied;
    if (states.length === 0 && unapplied !== undefined) return this.#describeIdleRule();
    if (states.length === 0) {
      // The plan has turned off every invariant that its system brought.
      if (this.#systemInvariants?.isOptional === true) return undefined;
      return this.#systemInvariants === undefined
        ? 'the history does not name its system'
        : `${this.#systemInvariants.system} has no invariants`;
    }
    return this.#describeIdleRule();
  }

  /** A requested rule that had nothing to check may name a wrong field. */
  #describeIdleRule(): string | undefined {
    if (this.#breaches.states.length === 0 && this.#breaches.unapplied.length > 0)
      return this.#systemInvariants?.isOptional
        ? undefined
        : 'no rule of consensus applied, because no status had a `term`';
    const requested = [...this.#untestedInvariants()].find(([, { isDefault }]) => !isDefault);
    return requested && `${requested[0]} was not checked: ${requested[1].why}`;
  }

  #missingStatuses(): string | undefined {
    const { states, responseCounts } = this.#breaches;
    if (states.every(({ invariant }) => invariant instanceof PerGroupInvariant)) return undefined;
    if (responseCounts.size === 0) return 'no node status was sampled';
    const answering = [...responseCounts].flatMap(([node, n]) => (n > 0 ? [node] : []));
    if (answering.length === 0) return `none of the ${responseCounts.size} nodes reported a status`;
    if (answering.length === 1) return `only ${answering[0]} reported a status`;
    const idle = states.find(({ invariant: { compared } }) => compared === 0);
    return idle && `${idle.invariant.name}: no two nodes reported comparable statuses`;
  }

  #buildResult(conclusion: Conclusion, summary: string, details: InvariantsDetails | null): CheckResult {
    return { checker: 'invariants', ...conclusion, summary, details };
  }
}

/** Only an invariant that the user has written must have been able to fail. */
function idleCaveat(part: string, why: string | undefined, isAsked: boolean): OwnCaveat {
  const caveat = {
    cause: 'nothing-compared',
    part,
    reason: `${part} compared nothing${why === undefined ? '' : `: ${why}`}`,
  } as const;
  return isAsked ? { ...caveat, stance: 'unchecked', remedy: WAIVER } : { ...caveat, stance: 'scope' };
}

function describeAbsence(field: string): string {
  if (field === 'status.facts') return 'no status had `facts`';
  const hint = field.startsWith('status.') ? ' (an invariant gets your own fields only in `facts`)' : '';
  return `it reads \`${field}\`, which was absent from every sample${hint}`;
}

function breachDetails({
  time,
  index,
  nodes,
  what,
  evidence,
}: InvariantViolation): NonNullable<InvariantsDetails['invariants'][number]['broken']> {
  return { time, index, nodes, what, evidence };
}

function describeViolations([first, ...others]: readonly InvariantViolation[]): string {
  const { invariant, time, what } = first!;
  const moreSuffix =
    others.length === 0 ? '' : `; then ${others.map((breach) => breach.invariant).join(', ')}`;
  return `${invariant} was broken at ${(time / 1e9).toFixed(2)} s: ${what}${moreSuffix}`;
}
