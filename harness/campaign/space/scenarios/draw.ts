/** Draws the scenarios of one seed. Each has its own random stream, so leaving one out does not change the others. */
import type { FaultName, NemesisEntry } from '../../../../nemesis/faults/index.ts';
import { randomStream, type Random } from '../../../../nemesis/random.ts';
import { chance, pick, pickWeighted, roundToThreeDigits } from '../../../plan/faults/draw.ts';
import type { FaultSpace } from '../../../plan/faults/drawing.ts';
import { isLeftOut } from '../../ablation.ts';
import { faultEndTime } from '../calm.ts';
import { ACROSS_PROCEDURE } from './procedures.ts';
import { fitsRun, hasEnoughNodes, isRestart, type Draft, type Scenario, type Scene } from './scene.ts';
import { ADDITIONS, MAIN_SCENARIOS, type Row } from './table.ts';
import { withCertainFault } from './timed.ts';

/** The pace that is assumed until it is measured, in ms. */
export const usualPace = ({ program }: FaultSpace): number => (program === undefined ? 400 : 1200);
/** The percentage of seeds that may use a family. All that restart nodes share one draw, so many seeds have none. */
const FAMILY_PERCENTAGES: { readonly [family in FaultName]?: number } = {
  partition: 85,
  pause: 50,
  delay: 20,
  packet: 10,
  disk: 20,
  clock: 12,
};
const OTHER_FAMILY_PERCENT = 40;
const RESTART_PERCENT = 60;
/** Families that have no effect on the one node of a cluster, other than on its clients. */
const INTER_NODE_FAULTS: readonly FaultName[] = ['partition', 'delay', 'packet'];

type Setting = Pick<Scene, 'nodes' | 'time' | 'opTimeout' | 'fullTime' | 'mayOutlast' | 'mayAwaitProcedure'> &
  Partial<Pick<Scene, 'lanes'>>;

export function sceneOf(space: FaultSpace, setting: Setting, random: Random): Scene {
  const { pace = usualPace(space), election = pace } = space;
  const window = space.dense === undefined ? setting.time : faultEndTime(setting.time);
  const families = drawFamilies(space, setting.nodes, random);
  return { lanes: 1, ...setting, space, window, pace, election, families, names: [], random };
}

/** With `aim`, the seed has only that scenario. */
export function drawScenarios(
  seed: number,
  space: FaultSpace,
  setting: Setting,
  aim?: Scenario,
): Draft & { readonly time: number; readonly scenarios: readonly string[] } {
  const stream = (name: string): Random => randomStream(seed, 'explore', 'scenario', name);
  const applies = ({ name, needs }: Row, scene: Scene): boolean =>
    !isLeftOut(name) && needs.every((holds) => holds(scene));
  const first = sceneOf(space, setting, stream('families'));
  if (first.lanes === 0 || first.families.length === 0) return { time: first.time, scenarios: [] };
  const main =
    aim ??
    pickWeighted(
      MAIN_SCENARIOS.filter((one) => applies(one, first)),
      ({ weight }) => weight,
      stream('main'),
    );
  const mayOutlast =
    main.name === ACROSS_PROCEDURE
      ? first.mayAwaitProcedure
      : first.mayOutlast && main.name === 'long-outage';
  const fullTime = first.fullTime ?? (mayOutlast === true ? first.time : undefined);
  const time =
    fullTime !== undefined && main.time ? roundToThreeDigits(main.time(fullTime, first)) : first.time;
  const names = [main.name];
  const scene = { ...sceneOf(space, { ...setting, time, fullTime }, stream('families')), names };
  const drafts = [main.draw({ ...scene, random: stream(main.name) })];
  for (const addition of space.dense === undefined || aim !== undefined ? [] : ADDITIONS) {
    const random = stream(addition.name);
    const draft =
      applies(addition, scene) && chance(addition.weight, random) ? addition.draw({ ...scene, random }) : {};
    if (Object.keys(draft).length > 0) names.push(addition.name);
    drafts.push(draft);
  }
  const drawn = drafts.flatMap((draft) => draft.nemesis ?? []).filter((one) => fitsRun(one, scene));
  const mayMissAll = space.program !== undefined || space.dense?.usesSockets === true;
  const nemesis = withNamedPowerLosses(mayMissAll ? withCertainFault(drawn, scene) : drawn, space);
  return { ...drafts.reduce((all, draft) => ({ ...draft, ...all })), nemesis, time, scenarios: names };
}

/** Beside a disk fault, a crash loses unsynced data. As a power loss it says so, and still fails once shrinking drops the disk fault. */
export function withNamedPowerLosses(
  nemesis: readonly NemesisEntry[],
  { families }: FaultSpace,
): readonly NemesisEntry[] {
  const has = (name: FaultName): boolean => nemesis.some(({ fault }) => fault === name);
  if (!has('disk') || has('power-loss') || !families.includes('power-loss')) return nemesis;
  return nemesis.map((one) =>
    one.fault === 'crash' ? { ...one, fault: 'power-loss', loses: 'unsynced' } : one,
  );
}

/** A family that is listed twice is drawn twice as often. */
function drawFamilies(space: FaultSpace, nodes: number, random: Random): readonly FaultName[] {
  const fitting = space.families.filter((family) => hasEnoughNodes(family, nodes));
  const local = fitting.filter((family) => !INTER_NODE_FAULTS.includes(family));
  const all = nodes === 1 && local.length > 0 ? local : fitting;
  // Only the mild faults that a program gets by default are rare.
  const least = space.program?.isMild === true ? 0 : OTHER_FAMILY_PERCENT;
  const restarts = all.filter(isRestart);
  const drawn = all.filter(
    (family) =>
      !isRestart(family) &&
      chance(Math.max(FAMILY_PERCENTAGES[family] ?? OTHER_FAMILY_PERCENT, least), random),
  );
  if (restarts.length > 0 && (nodes === 1 || chance(RESTART_PERCENT, random)))
    drawn.push(pick(restarts, random), pick(restarts, random));
  if (drawn.length === 0) return all;
  return drawn.includes('partition') ? [...drawn, 'partition'] : drawn;
}
