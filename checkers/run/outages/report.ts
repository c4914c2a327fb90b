/** The outages of a run as the check `availability` reports them, and their verdict under `require.outage`. */
import { getOwnProperty } from '../../../history/json.ts';
import { DEFAULT_ROLE } from '../../../history/roles.ts';
import { joinWithAnd } from '../../../history/wording.ts';
import type { Anomaly } from '../../anomalies.ts';
import { NO_LASTING_FAULT, type OwnCaveat } from '../../caveats.ts';
import { CHANCE, DEFECT, DOUBT, INVALID, SUSPECT, valid, type Conclusion } from '../../conclusion.ts';
import { hasForgottenConnections, wasActive, type Fault } from '../faults.ts';
import { isProcedure } from '../procedures.ts';
import type { LeftOutReason } from './epochs.ts';
import { hangsDisk, nodesHitBy, type HealthLog } from './health.ts';
import type { Cluster } from './majority.ts';
import type { MeasuredOutage, Measurement, OutageMeter } from './meter.ts';

export interface OutageOptions {
  readonly cluster?: Cluster | undefined;
  /** The longest outage that the plan allows, in ms. */
  readonly limit?: number | undefined;
  /** The plan's setting that loses messages throughout the run, such as `sim.loss: 1%`. */
  readonly loss?: string | undefined;
}

export type Outage = MeasuredOutage & {
  /** The fault that it followed: its type, and words such as `crash n3 (leader)`. Null if there was none before it. */
  readonly after: { readonly fault: string; readonly text: string } | null;
};

export type OutageDetails = {
  /** The longest ones, longest first. One with a `key` is listed only if it is longer than those of all writes at its time. */
  readonly outages: readonly Outage[];
  readonly leftOut?: Measurement['leftOut'];
  /** With a limit: in how many rounds a tolerated fault outlasted it. */
  readonly lastingRounds?: number;
  /** Whether a write was invoked while a majority was healthy. */
  readonly wasAsked: boolean;
  readonly limit: number | null;
  readonly leaderRole: string | null;
  readonly loss?: string;
};

const MAX_OUTAGES = 100;
/** An outage that has lasted this share of the limit is more than a failover that the end of a run happened to meet. */
const NOTABLE_SHARE = 0.25;

/** The outage of a key begins and ends with its own writes, and so is always a little longer than one of all keys. */
const KEY_MARGIN = 2;
/** Less time that was left out is not worth a mention, in ms. */
const MIN_LEFT_OUT_MS = 100;
const LEFT_OUT_WORDS: { readonly [reason in LeftOutReason]: string } = {
  faulty: 'with too many faulty nodes',
  leader: 'with a slow or impaired leader',
  clients: 'with clients cut off or idle',
};

/** Returns both kinds of outage, longest first. That of a key is left out if it only repeats one of all writes. */
function rankedOutages({ outages, keyOutages }: Measurement, limit = Infinity): readonly MeasuredOutage[] {
  const repeats = (ofKey: MeasuredOutage, ofAll: MeasuredOutage): boolean =>
    ofAll.from < ofKey.until &&
    ofKey.from < ofAll.until &&
    (ofAll.ms > limit || (ofKey.ms <= limit && ofKey.ms <= KEY_MARGIN * ofAll.ms));
  return [...outages, ...keyOutages.filter((ofKey) => !outages.some((ofAll) => repeats(ofKey, ofAll)))].sort(
    (a, b) => b.ms - a.ms,
  );
}

/** The downtime of a procedure is listed only if it exceeds the limit. */
export function outageDetails(
  measurement: Measurement,
  health: HealthLog,
  { limit, cluster, loss }: OutageOptions,
  downtimes: readonly MeasuredOutage[] = [],
): OutageDetails {
  const { wasAsked, lastingRounds } = measurement;
  const longest = [
    ...rankedOutages(measurement, limit),
    ...downtimes.filter(({ ms }) => ms > (limit ?? Infinity)),
  ]
    .sort((a, b) => b.ms - a.ms)
    .slice(0, MAX_OUTAGES);
  const leftOut = Object.entries(measurement.leftOut).filter(([, ms]) => ms >= MIN_LEFT_OUT_MS);
  const faults = longest.length === 0 ? [] : faultsWithLeaders(health, cluster?.leaderRole !== DEFAULT_ROLE);
  return {
    outages: longest.map((outage) => ({ ...outage, after: faultBefore(outage, faults) })),
    ...(leftOut.length > 0 && { leftOut: Object.fromEntries(leftOut) }),
    ...(limit !== undefined && { lastingRounds }),
    wasAsked,
    limit: limit ?? null,
    leaderRole: cluster?.leaderRole ?? null,
    ...(loss !== undefined && { loss }),
  };
}

export const formatOutageLength = (ms: number): string =>
  ms < 999.5 ? `${Math.round(ms)} ms` : `${(ms / 1000).toFixed(1)} s`;

function describeOutage({ ms, key, after }: Outage): string {
  const ofKey = key === undefined ? '' : ` for key ${JSON.stringify(key)}`;
  return `${formatOutageLength(ms)}${ofKey}, ${after === null ? 'before any fault' : `after ${after.text}`}`;
}

/** Returns words such as `3.7 s, after crash n3 (leader); not counted: 2.0 s with too many faulty nodes`. */
export function describeLongestOutage({ outages, wasAsked, leftOut = {} }: OutageDetails): string {
  const [longest] = outages;
  if (longest === undefined && !wasAsked)
    return 'not measured, because no write was invoked while a majority was healthy';

  const ofAll = outages.find(({ key }) => key === undefined);
  const parts = Object.entries(leftOut).map(
    ([reason, ms]) => `${formatOutageLength(ms)} ${LEFT_OUT_WORDS[reason as LeftOutReason]}`,
  );
  return [
    longest === undefined ? 'none' : describeOutage(longest),
    ...(longest === ofAll
      ? []
      : [`for all keys: ${ofAll === undefined ? 'none' : formatOutageLength(ofAll.ms)}`]),
    ...(parts.length === 0 ? [] : [`not counted: ${joinWithAnd(parts)}`]),
  ].join('; ');
}

/** A short fault can cause a long outage too, so a run without a lasting fault has still tested something. */
export function outageCaveats({ limit, lastingRounds }: OutageDetails): readonly OwnCaveat[] {
  if (limit === null || lastingRounds !== 0) return [];
  return [{ ...NO_LASTING_FAULT, stance: 'scope' }];
}

type Judgement = Conclusion & { readonly summary: string; readonly anomalies?: readonly Anomaly[] };

export function judgeOutages(
  details: OutageDetails,
  limit: number,
  measurement: Measurement,
  meter: OutageMeter,
): Judgement {
  const { longestGap, interrupted } = measurement;
  const { cluster, health } = meter;
  const [longest] = details.outages;
  const allowed = `require.outage allows ${formatOutageLength(limit)}`;
  const excessIfTolerating = (tolerates: number): MeasuredOutage | undefined =>
    rankedOutages(meter.measure({ ...cluster, tolerates }), limit).find(({ ms }) => ms > limit);

  if (longest?.procedure !== undefined) {
    const summary = `downtime of ${formatOutageLength(longest.ms)}: no write succeeded during or after the procedure ${longest.procedure}; ${allowed}`;
    return { ...INVALID, summary, anomalies: [{ kind: 'downtime', summary }] };
  }

  // The healthy nodes were never asked if all clients were kept waiting by the others.
  const isUnasked = ({ waitAtFaultyNode = 0 }: MeasuredOutage): boolean => waitAtFaultyNode > limit;
  if (
    longest !== undefined &&
    longest.ms > limit &&
    !details.outages.every((one) => one.ms <= limit || isUnasked(one))
  ) {
    const { majority, key } = longest;
    const faultyCount = cluster.kinds.flat().length - majority.length;
    const loss = details.loss === undefined ? '' : `, with background loss (${details.loss})`;
    const hasHungDisk = health.impairments.some(
      ({ fault, from, until }) =>
        fault !== undefined && hangsDisk(fault, limit) && from < longest.until && longest.from < until,
    );
    const hasForgotten = health.impairments.some(
      ({ fault, from }) => hasForgottenConnections(fault) && from < longest.until,
    );
    const summary = [
      `outage of ${describeOutage(longest)}${loss}: ${joinWithAnd(majority)} ${majority.length === 1 ? 'was' : 'were'} healthy, but no write ${key === undefined ? '' : 'of that key '}succeeded`,
      allowed,
      faultyCount > 1 &&
        excessIfTolerating(1) === undefined &&
        `${faultyCount} nodes were faulty, so set \`system.tolerates\` if the system tolerates fewer`,
      hasForgotten &&
        'if the system need not notice a silent connection so soon, list `explore.faults` without `forget`',
      hasHungDisk &&
        'if the system need not replace a node whose disk hangs, lower the `delay` of `disk`, or list `explore.faults` without `disk`',
    ]
      .filter(Boolean)
      .join('; ');
    return { ...INVALID, summary, anomalies: [{ kind: 'outage', summary }] };
  }
  if (longest !== undefined && longest.ms > limit)
    return {
      ...SUSPECT,
      summary: `writes waited at faulty nodes for ${formatOutageLength(longest.ms)} while none succeeded, which may be an outage; ${allowed}, so set \`workload.opTimeout\` well below that`,
    };

  // One of two nodes is no majority, but a pair is usually built to survive the loss of one.
  const hasPair = cluster.tolerates === undefined && cluster.kinds.some(({ length }) => length === 2);
  const ofPair = hasPair ? excessIfTolerating(1) : undefined;
  if (ofPair !== undefined)
    return {
      ...DOUBT,
      summary: `no write ${ofPair.key === undefined ? '' : `of key ${JSON.stringify(ofPair.key)} `}succeeded for ${formatOutageLength(ofPair.ms)} while one node of a pair was faulty; ${allowed}, so set \`system.tolerates\` to 1 if the pair must serve then, or else to 0`,
    };

  if (!details.wasAsked)
    return {
      ...CHANCE,
      summary:
        'require.outage was not checked: no write was invoked while a majority was healthy; add writes to `workload.ops`, or leave a majority without faults',
    };
  if (interrupted > limit * NOTABLE_SHARE)
    return {
      ...SUSPECT,
      summary: `the run ended early, ${formatOutageLength(interrupted)} into an outage; ${allowed}, so let it run on, or raise \`maxSteps\` if that ended it`,
    };
  const { memberChange } = health;
  if (memberChange !== undefined && longestGap > limit)
    return {
      ...DEFECT,
      summary: `no write succeeded for ${formatOutageLength(longestGap)}, and the majority is not known, because ${memberChange.reason}; ${memberChange.remedy}`,
    };
  return { ...valid(null), summary: `longest outage: ${describeLongestOutage(details)}; ${allowed}` };
}

interface AimedFault {
  readonly fault: Fault;
  readonly hitsLeader: boolean;
}

function faultsWithLeaders({ faultLog, leaderships }: HealthLog, hasRoles: boolean): readonly AimedFault[] {
  const leaders = new Set<string>();
  let next = 0;
  return faultLog.faults
    .filter((fault) => wasActive(fault) && !isProcedure(fault))
    .map((fault) => {
      for (; (leaderships[next]?.time ?? Infinity) <= fault.from; next++)
        leaders[leaderships[next]!.leads ? 'add' : 'delete'](leaderships[next]!.node);
      const aims = ['target', 'shape', 'replay'].map((field) =>
        String(getOwnProperty(fault.parameters, field)),
      );
      const hitsLeader =
        aims.some((aim) => /\bleader\b/.test(aim)) || nodesHitBy(fault).some((node) => leaders.has(node));
      return { fault, hitsLeader: hasRoles && hitsLeader };
    });
}

/**
 * Of the faults that began before the middle of the outage, prefers a recent one that hit the leader, and else the latest.
 */
function faultBefore({ from, until }: MeasuredOutage, faults: readonly AimedFault[]): Outage['after'] {
  const earlier = faults.filter(({ fault }) => fault.from <= (from + until) / 2);
  // A restart takes no time, and the next write may come some time after it.
  const recent = earlier.filter(({ fault }) => (fault.endTime ?? Infinity) >= from - (until - from) / 2);
  const found = recent.findLast(({ hitsLeader }) => hitsLeader) ?? recent.at(-1) ?? earlier.at(-1);
  if (found === undefined) return null;

  const { name, description = nodesHitBy(found.fault).join(' ') } = found.fault;
  return {
    fault: name,
    text:
      (name === 'do' ? description : `${name} ${description}`.trim()) + (found.hitsLeader ? ' (leader)' : ''),
  };
}
