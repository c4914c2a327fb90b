/**
 * The scenarios of simulations and programs. A seed has one main scenario, drawn by weight from those that apply, and each
 * addition with its weight as a percentage. `npm run bench -- search --without NAME` measures what one gains.
 */
import { pick } from '../../../plan/faults/draw.ts';
import {
  action,
  bursts,
  calmPeriods,
  jitter,
  lossyLinks,
  RECONNECTING_FAULTS,
  rejoin,
  returnWithoutNames,
  crowd,
  slowDisks,
} from './background.ts';
import { churn, churnAtReplies, churnWithPauses, churnWithRestarts, CHURN_ELECTIONS } from './churn.ts';
import { canFlap, flapping } from './busy.ts';
import {
  afterMessages,
  atAnyStep,
  atRequests,
  canInterrupt,
  inFlight,
  insideFileCalls,
  INTERRUPTIONS,
  moment,
  seesSends,
  startup,
} from './moments.ts';
import {
  ACROSS_PROCEDURE,
  acrossProcedure,
  faultsAcrossProcedure,
  timeAcrossProcedure,
} from './procedures.ts';
import { allowed, kills, type Scenario, type Scene, isRestart } from './scene.ts';
import {
  absence,
  blackout,
  blackoutAtReplies,
  catchUp,
  longOutage,
  oneAway,
  LONG_OUTAGES_MS,
  timeWithOutage,
  periodic,
  sparse,
} from './timed.ts';

type Condition = (scene: Scene) => boolean;

export interface Row extends Scenario {
  readonly weight: number;
  readonly needs: readonly Condition[];
}

/** A seed with churn lasts at most this many times as long as others. */
export const MAX_CHURN_STRETCH = 3;

const allows =
  (...families: Scene['families']): Condition =>
  (scene) =>
    allowed(scene, ...families).length > 0;
const hasMain =
  (...wanted: string[]): Condition =>
  ({ names }) =>
    wanted.includes(names[0]!);
const has =
  (feature: keyof NonNullable<Scene['space']['dense']>): Condition =>
  ({ space }) =>
    space.dense?.[feature] === true;
const isDense: Condition = ({ space }) => space.dense !== undefined;
const isNotSimulated: Condition = ({ space }) => space.dense?.isOwnCode !== true;
const hasPeers: Condition = ({ nodes }) => nodes > 1;
const canSpareNode: Condition = ({ nodes }) => nodes > 2;
const hasRoles: Condition = ({ space }) => space.hasRoles;
const lacksRoles: Condition = ({ space }) => !space.hasRoles;
const canKill: Condition = (scene) => kills(scene).length > 0;
const onlyCrashes: Condition = (scene) => allows('crash')(scene) && !allows('power-loss')(scene);
const hasKills: Condition = (scene) => scene.families.some(isRestart) || hasMain('blackout')(scene);
const isTimeFree: Condition = ({ fullTime }) => fullTime !== undefined;
/** The other main scenarios set their own conditions, which further faults would disturb. */
const isGeneral = hasMain('periodic', 'sparse', 'catch-up', 'blackout', 'in-flight');

const CHURN = [isDense, hasRoles, canSpareNode, allows('partition')];
const churnTime: Scenario['time'] = (full, { election }) =>
  Math.max(full, Math.min(CHURN_ELECTIONS * election, MAX_CHURN_STRETCH * full));
const AFTER_MESSAGES: Condition[] = [
  isDense,
  hasPeers,
  allows('crash'),
  ({ space }) => space.messages !== undefined,
];
const OUTAGE = [isNotSimulated, seesSends, hasPeers, isTimeFree, allows('crash', 'partition', 'pause')];
const SIMULATED_OUTAGE: Condition[] = [
  ({ mayOutlast }) => mayOutlast === true,
  hasPeers,
  allows('crash', 'partition', 'pause'),
];
const outageTime: Scenario['time'] = (full, scene) =>
  timeWithOutage(full, pick(LONG_OUTAGES_MS, scene.random), scene);

const row = (
  name: string,
  weight: number,
  draw: Scenario['draw'],
  needs: Row['needs'],
  time?: Scenario['time'],
): Row => ({ name, weight, draw, needs, ...(time && { time }) });

export const MAIN_SCENARIOS: readonly Row[] = [
  row('periodic', 32, periodic, [(scene) => isDense(scene) || scene.space.program === undefined]),
  row('sparse', 8, sparse, []),
  row('one-away', 50, oneAway, [
    has('outlastsFailover'),
    hasPeers,
    allows('partition', 'pause', 'crash', 'shutdown'),
  ]),
  row(
    'catch-up',
    15,
    catchUp,
    [canSpareNode, canKill, allows('partition'), ({ lanes }) => lanes > 1],
    (full) => full,
  ),
  row('blackout', 10, blackout, [isDense, canKill]),
  row('blackout-at-replies', 6, blackoutAtReplies, [has('isOwnCode'), canKill]),
  row('churn', 16, churn, CHURN, churnTime),
  row('churn-with-pauses', 8, churnWithPauses, [...CHURN, allows('pause')], churnTime),
  row('churn-with-restarts', 8, churnWithRestarts, [...CHURN, canKill], churnTime),
  row('churn-at-replies', 8, churnAtReplies, CHURN, churnTime),
  ...INTERRUPTIONS.map((one) =>
    row(one.name, 2, (scene) => atRequests(one, scene), [hasPeers, (scene) => canInterrupt(one, scene)]),
  ),
  row('at-step', 40, atAnyStep, [({ space }) => space.hasProcedures === true]),
  row(
    ACROSS_PROCEDURE,
    30,
    acrossProcedure,
    [(scene) => faultsAcrossProcedure(scene).length > 0],
    timeAcrossProcedure,
  ),
  row('in-flight', 40, inFlight, [hasPeers, has('usesSockets'), allows('partition', 'crash')]),
  row('flapping', 3, flapping, [canFlap]),
  row('flapping', 17, flapping, [canFlap, hasPeers]),
  row('inside-file-calls', 25, insideFileCalls, [has('usesFiles'), allows('crash', 'power-loss')]),
  // A power loss at any time leaves what a crash inside a write does, so only plans without one need this.
  row('inside-file-calls', 25, insideFileCalls, [isNotSimulated, has('isVirtualProgram'), onlyCrashes]),
  row('crash-after-message', 25, afterMessages, AFTER_MESSAGES),
  row('long-outage', 20, longOutage, [...OUTAGE, lacksRoles], outageTime),
  // Heartbeats and status probes make an idle minute of a cluster cost as much as several seeds.
  row('long-outage', 1, longOutage, [...OUTAGE, hasRoles], outageTime),
  row('long-outage', 1, longOutage, SIMULATED_OUTAGE, outageTime),
  row('long-outage', 8, longOutage, [...SIMULATED_OUTAGE, has('hasOneRole')], outageTime),
];

/** Only seeds with dense faults have additions. */
export const ADDITIONS: readonly Row[] = [
  row('absence', 20, absence, [hasMain('periodic'), canSpareNode]),
  row('jitter', 55, jitter, [isGeneral, hasPeers, allows('delay')]),
  row('lossy-links', 30, lossyLinks, [isGeneral, hasPeers, allows('packet')]),
  row('slow-disks', 40, slowDisks, [isGeneral, allows('disk'), hasKills]),
  row('crowd', 30, crowd, [hasRoles, (scene) => !has('isEarlierRound')(scene)]),
  row('action', 50, action, [({ space }) => space.dense!.actions.length > 0]),
  row('rejoin', 50, rejoin, [isGeneral, canSpareNode, has('hasMembership')]),
  row('return-without-names', 50, returnWithoutNames, [
    isGeneral,
    hasPeers,
    allows('dns'),
    allows(...RECONNECTING_FAULTS),
  ]),
  row('moment', 60, moment, [isGeneral]),
  row('crash-after-message', 25, afterMessages, [
    ...AFTER_MESSAGES,
    (scene) => !hasMain('crash-after-message')(scene),
  ]),
  row('startup', 20, startup, [hasPeers, has('hasStartup'), allows('partition', 'pause')]),
  row('bursts', 30, bursts, [isGeneral, has('hasBursts')]),
  // A shortened seed has time for only two elections, which a calm period would use up.
  row('calm-periods', 40, calmPeriods, [
    isGeneral,
    hasRoles,
    has('hasCalmPeriods'),
    ({ time, fullTime = time }) => time >= fullTime,
  ]),
];
