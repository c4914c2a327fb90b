/** Separates the evidence of one finding from that of a check's other findings. */
import type { ElementProofs } from '../../../checkers/objects/element-proofs.ts';
import type { SessionDetails } from '../../../checkers/sessions/sessions.ts';
import { traitsOfCheck } from '../../../checkers/catalogue.ts';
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
import { withoutCause } from './finding.ts';

type Check = Pick<CheckResult, 'checker' | 'verdict' | 'summary' | 'anomalies'> & {
  readonly details: unknown;
};

/** Returns the check as if `kind` were its only finding, or undefined if its details mix that finding with others. */
export function narrowToKind<T extends Check>(check: T, kind = ''): T | undefined {
  const { anomalies = [] } = check;
  if (anomalies.length <= 1) return check;
  const anomaly = anomalies.find((one) => one.kind === withoutCause(kind));
  if (anomaly === undefined || check.details == null) return undefined;
  const details = detailsOfAnomaly(check, anomaly);
  return details && { ...check, summary: anomaly.summary, anomalies: [anomaly], details };
}

function detailsOfAnomaly(check: Check, anomaly: Anomaly): object | undefined {
  const { kind, summary } = anomaly;
  switch (traitsOfCheck(check.checker).proof) {
    case 'statuses': {
      const rules = violationDetailsOf([check], 'invariants')!;
      return { ...rules, invariants: rules.invariants.filter(({ name }) => name === kind) };
    }
    case 'rows': {
      const state = violationDetailsOf([check], 'settled-state')!;
      return { ...state, rules: state.rules.filter(({ name }) => name === kind) };
    }
    case 'stall': {
      const recovery = violationDetailsOf([check], 'recovery')!;
      const lagging = recovery.catchUp?.lagging.filter((one) => kindOfLag(one) === kind) ?? [];
      return lagging.length === 0 ? undefined : { ...recovery, catchUp: { ...recovery.catchUp, lagging } };
    }
    case 'exits':
      return detailsOfCrash(violationDetailsOf([check], 'nodes')!, anomaly);
    case 'log lines':
      return detailsOfLogLine(violationDetailsOf([check], 'log-pattern')!, anomaly);
    case 'counterexample': {
      const orders = violationDetailsOf([check], 'linearizable')!;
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
    case 'dependencies': {
      const levels = violationDetailsOf([check], 'transactions')!;
      const proof = [...levels.broken, ...levels.others].find((one) => titleOf(one) === kind);
      return proof && { ...levels, broken: [proof], others: [] };
    }
    case 'sessions': {
      const sessions = check.details as SessionDetails;
      return { ...sessions, proofs: sessions.proofs.filter((proof) => proof.kind === kind) };
    }
    case 'trials': {
      const races = violationDetailsOf([check], 'races')!;
      return { ...races, proofs: races.proofs.filter((proof) => proof.scenario === kind) };
    }
    case 'breaches':
      return 'objects' in (check.details as object)
        ? objectOfAnomaly(check.details, anomaly, breachOfKind)
        : breachOfKind(check.details, kind);
    case 'elements':
      return objectOfAnomaly(check.details, anomaly, elementsOfKind);
    default:
      return undefined;
  }
}

function objectOfAnomaly(
  all: unknown,
  { kind, key: given, summary }: Anomaly,
  narrow: (details: unknown, kind: string) => object | undefined,
): object | undefined {
  const invalid = (all as ObjectsDetails).objects.filter(({ verdict }) => verdict === 'invalid');
  const object = invalid.find(({ key }) => key === given) ?? invalid.find(({ key }) => key === '');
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
  const proofs = (details as ElementProofs).proofs?.filter(
    (proof) => ANOMALY_BY_ELEMENT_CLASS[proof.class] === kind,
  );
  return { ...(details as object), ...Object.fromEntries(emptied), ...(proofs && { proofs }) };
}
