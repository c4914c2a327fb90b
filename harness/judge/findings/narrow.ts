/** Separates the evidence of one finding from that of a check's other findings. */
import { ANOMALY_BY_ELEMENT_CLASS, type Anomaly } from '../../../checkers/anomalies.ts';
import type { BreachDetails } from '../../../checkers/breaches.ts';
import { violationDetailsOf } from '../../../checkers/details.ts';
import { resultSummary } from '../../../checkers/linearizable/details.ts';
import type { ObjectsDetails } from '../../../checkers/objects/objects.ts';
import { kindOfLag } from '../../../checkers/run/catch-up.ts';
import { detailsOfLogLine } from '../../../checkers/run/crashes/log-pattern.ts';
import { detailsOfCrash } from '../../../checkers/run/crashes/nodes.ts';
import { titleOf } from '../../../checkers/transactions/explain.ts';
import type { CheckResult } from '../../../checkers/types.ts';

type Check = Pick<CheckResult, 'checker' | 'verdict' | 'summary' | 'anomalies'> & {
  readonly details: unknown;
};

/** Returns the check as if `kind` were its only finding, or undefined if its details mix that finding with others. */
export function narrowToKind<T extends Check>(check: T, kind: string | undefined): T | undefined {
  const { anomalies = [] } = check;
  if (anomalies.length <= 1) return check;
  const anomaly = anomalies.find((one) => one.kind === kind);
  if (anomaly === undefined || check.details == null) return undefined;
  const details = detailsOfAnomaly(check, anomaly);
  return details && { ...check, summary: anomaly.summary, anomalies: [anomaly], details };
}

function detailsOfAnomaly(check: Check, anomaly: Anomaly): object | undefined {
  const { checker } = check;
  const { kind, summary } = anomaly;
  switch (checker) {
    case 'invariants': {
      const rules = violationDetailsOf([check], checker)!;
      return { ...rules, invariants: rules.invariants.filter(({ name }) => name === kind) };
    }
    case 'settled-state': {
      const state = violationDetailsOf([check], checker)!;
      return { ...state, rules: state.rules.filter(({ name }) => name === kind) };
    }
    case 'recovery': {
      const recovery = violationDetailsOf([check], checker)!;
      const lagging = recovery.catchUp?.lagging.filter((one) => kindOfLag(one) === kind) ?? [];
      return lagging.length === 0 ? undefined : { ...recovery, catchUp: { ...recovery.catchUp, lagging } };
    }
    case 'nodes':
      return detailsOfCrash(violationDetailsOf([check], checker)!, anomaly);
    case 'log-pattern':
      return detailsOfLogLine(violationDetailsOf([check], checker)!, anomaly);
    case 'linearizable': {
      const orders = violationDetailsOf([check], checker)!;
      // A later read of an impossible value has no counterexample, so it keeps no key.
      const keys = [...orders.keys, ...(orders.rechecked ?? [])].filter(
        (key, place) =>
          key.verdict === 'invalid' &&
          (anomaly === check.anomalies![0]
            ? place === 0
            : resultSummary({ ...orders, keys: [key] }) === summary),
      );
      return { ...orders, keys };
    }
    case 'transactions': {
      const levels = violationDetailsOf([check], checker)!;
      const proof = [...levels.broken, ...levels.others].find((one) => titleOf(one) === kind);
      return proof && { ...levels, broken: [proof], others: [] };
    }
    case 'causal':
    case 'monotonic-reads':
    case 'read-your-writes': {
      const sessions = violationDetailsOf([check], checker)!;
      return { ...sessions, proofs: sessions.proofs.filter((proof) => proof.kind === kind) };
    }
    case 'races': {
      const races = violationDetailsOf([check], checker)!;
      return { ...races, proofs: races.proofs.filter((proof) => proof.scenario === kind) };
    }
    case 'watch':
    case 'lease':
      return breachOfKind(check.details, kind);
    case 'regular-register':
    case 'regular-set':
    case 'acked-queue':
    case 'acked-queue-strict':
      return objectOfAnomaly(check.details, anomaly, breachOfKind);
    case 'set':
    case 'set-full':
    case 'total-queue':
      return objectOfAnomaly(check.details, anomaly, elementsOfKind);
    default:
      return undefined;
  }
}

/** The anomalies of earlier releases have their key only at the start of their summary. */
function objectOfAnomaly(
  all: unknown,
  { kind, key: given, summary }: Anomaly,
  narrow: (details: unknown, kind: string) => object | undefined,
): object | undefined {
  const invalid = (all as ObjectsDetails).objects.filter(({ verdict }) => verdict === 'invalid');
  const object =
    invalid.find(({ key }) =>
      given === undefined ? summary.startsWith(`${JSON.stringify(key)}: `) : key === given,
    ) ?? invalid.find(({ key }) => key === '');
  const details = object && narrow(object.details, kind);
  return details && { objects: [{ ...object, summary, details }] };
}

function breachOfKind(details: unknown, kind: string): BreachDetails | undefined {
  const { breaches, otherKinds = [] } = details as Partial<BreachDetails>;
  const breach = [...(breaches?.first ?? []), ...otherKinds].find((one) => one.kind === kind);
  return breach && { breaches: { count: 1, first: [breach] }, otherKinds: [] };
}

function elementsOfKind(details: unknown, kind: string): object {
  const emptied = Object.entries(ANOMALY_BY_ELEMENT_CLASS)
    .filter(([, other]) => other !== kind)
    .map(([name]) => [name, { count: 0, first: [] }]);
  return { ...(details as object), ...Object.fromEntries(emptied) };
}
