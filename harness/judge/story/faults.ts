/** Chooses the faults and steps of a story, and gives each one sentence. They report what coincided with the violation, and claim no cause. */
import { describeLostWrites, hasLostData, parseLosses } from '../../../checkers/run/data-losses.ts';
import {
  describeFault,
  hasStarted,
  stopKindOf,
  targetsOf,
  type StartedFault,
} from '../../../checkers/run/fault-sentences.ts';
import { displayedStartTime, type Fault } from '../../../checkers/run/faults.ts';
import { stepsOf, type Step } from '../../../checkers/run/procedures.ts';
import { formatNsAsSeconds } from '../../../checkers/wording.ts';
import { traitsOfFault } from '../../../history/fault-traits.ts';
import { RANKS, type Kill, type Scene, type Sentence } from './facts.ts';
import { joinWithAnd } from '../../../history/wording.ts';

/** Beyond this many, a fault is told only if it has a part in the finding, or in the same run of a procedure. */
const MAX_FAULTS = 3;
const MAX_STEPS = 12;

const CAVEATS = {
  syncfs:
    'On this machine the disk does not see sync(2) or syncfs(2), so if the program relies on either, this violation is not its fault.',
  folders:
    'With `loses: folders` a name is durable only after a sync of its folder, which POSIX allows, but ext4 and XFS also save it with any later journal commit.',
};

const lossesOf = ({ evidence }: Fault) => parseLosses(evidence).filter(hasLostData);

/** A step may take effect long before it returns. */
const startOf = (fault: Fault): number => (fault.procedure ? fault.index : fault.started!.index);

/** Returns the faults that took effect before the violation, and the steps that failed, in order. */
function faultsBefore(
  { faults, until, answeredBy, reportedBy }: Scene,
  steps: readonly Step[],
): readonly Fault[] {
  const failed = new Set(steps.filter(({ hasFailed }) => hasFailed).map(({ index }) => index));
  // A node that was still stopped or paused when its response arrived has responded before that fault.
  const followsAnswer = (fault: Fault): boolean => {
    const { blocks, leaves } = traitsOfFault(fault.name);
    const isOver = (fault.stopInvocation?.index ?? Infinity) <= until;
    return (
      blocks === 'process' &&
      leaves === 'nothing' &&
      !isOver &&
      targetsOf(fault).includes((answeredBy ?? reportedBy)!)
    );
  };
  return faults
    .filter((fault) => failed.has(fault.index) || hasStarted(fault))
    .filter((fault) => startOf(fault) <= until && !followsAnswer(fault))
    .sort((a, b) => startOf(a) - startOf(b));
}

function isDuring(fault: Fault, { from, onset }: Scene): boolean {
  if ((fault.stopInvocation?.index ?? Infinity) >= from) return true;
  // A stop cannot undo a write that began after it.
  return (
    traitsOfFault(fault.name).leaves === 'damaged-data' || (onset === undefined && lossesOf(fault).length > 0)
  );
}

/** Returns the last fault or step before the damage. If only its onset is known, that is also the first one after it. */
export function lastFaults(
  scene: Scene,
  before = faultsBefore(scene, stepsOf(scene.faults)),
): readonly Fault[] {
  const { onset, until } = scene;
  const near =
    onset === undefined
      ? []
      : [
          before.findLast((fault) => startOf(fault) <= onset && isDuring(fault, scene)),
          before.find((fault) => startOf(fault) > onset),
        ].filter((fault) => fault !== undefined);
  return [...new Set([...near, ...(until < Infinity || near.length === 0 ? before.slice(-1) : [])])];
}

/** Returns whether waiting cannot bring back what is missing: a stop has undone data, or a procedure has moved the service. */
export function isFinal(scene: Scene): boolean {
  return faultsBefore(scene, []).some(
    (fault) => isDuring(fault, scene) && (lossesOf(fault).length > 0 || fault.procedure !== undefined),
  );
}

/** Ranks the faults that are worth telling. `during` has all of the period, and `steps` those of the nearest run of a procedure. */
function chooseFaults(scene: Scene, allSteps: readonly Step[], kills: readonly Kill[]) {
  const { nodes, involved = [], onset, until } = scene;
  const before = faultsBefore(scene, allSteps);
  const last = lastFaults(scene, before);
  const distance = (fault: Fault): number =>
    Math.abs(startOf(fault) - (onset ?? Math.min(until, Number.MAX_SAFE_INTEGER)));
  const nearestFirst = before.toSorted((a, b) => distance(a) - distance(b));
  const during = nearestFirst.filter((fault) => isDuring(fault, scene));

  const run = [...last, ...during].find(({ procedure }) => procedure)?.procedure;
  const steps = allSteps.filter((step) => step.run === run);
  const hits = nearestFirst.filter(
    ({ procedure, from, endTime = Infinity }) =>
      !procedure && run && from <= steps.at(-1)!.until && endTime >= run.from,
  );
  const stopOf = ({ node, time }: Kill): Fault | undefined =>
    before.findLast((one) => stopKindOf(one) && one.from <= time && targetsOf(one).includes(node));
  const killIn = new Map(kills.map((kill) => [stopOf(kill), kill]));
  const isDirect = (fault: Fault): boolean => targetsOf(fault).some((node) => nodes.includes(node));

  const ranks = new Map<Fault, number>();
  const choose = (rank: number, most: number, some: readonly Fault[]): void =>
    some.slice(0, most).forEach((fault) => ranks.getOrInsert(fault, rank));
  const fill = (rank: number, some: readonly Fault[]): void =>
    choose(
      rank,
      Math.max(0, MAX_FAULTS - ranks.size),
      some.filter((fault) => !ranks.has(fault)),
    );
  choose(RANKS.always, Infinity, last);
  choose(
    RANKS.proof,
    1,
    before.filter((one) => startOf(one) > (onset ?? Infinity) && stopKindOf(one) && isDirect(one)),
  );
  choose(
    RANKS.proof,
    MAX_FAULTS,
    nearestFirst.filter(({ index }) => involved.includes(index)),
  );
  choose(
    RANKS.evidence,
    1,
    during.filter((fault) => lossesOf(fault).length > 0),
  );
  choose(
    RANKS.evidence,
    1,
    (onset === undefined ? nearestFirst : during).filter((fault) => killIn.has(fault)),
  );
  choose(RANKS.evidence, MAX_FAULTS, hits);
  choose(
    RANKS.useful,
    MAX_STEPS,
    nearestFirst.filter(({ procedure }) => run && procedure === run),
  );
  fill(RANKS.useful, during.filter(isDirect));
  fill(RANKS.background, during);
  return { ranks, during, steps, hits, killIn };
}

/** `total` counts the faults and steps of the period, including those that get no sentence. */
export function tellFaults(
  scene: Scene,
  kills: readonly Kill[],
): { readonly sentences: readonly Sentence[]; readonly total: number } {
  const allSteps = stepsOf(scene.faults).filter(({ index }) => index <= scene.until);
  const { ranks, during, steps, hits, killIn } = chooseFaults(scene, allSteps, kills);
  const total = new Set([...during, ...ranks.keys()]).size;
  const failureOf = (fault: Fault): Step | undefined =>
    allSteps.find(({ index, hasFailed }) => index === fault.index && hasFailed);

  // A step that failed is told with a fault that hit it, and then not by itself.
  const failedAt = new Map<Fault, Step>();
  for (const [own, rank] of ranks) {
    const step = failureOf(own);
    const hit = step?.hits.findLast(
      (fault) => hits.includes(fault) && ranks.has(fault) && !failedAt.has(fault),
    );
    if (hit === undefined) continue;
    failedAt.set(hit, step!);
    ranks.set(hit, Math.min(ranks.get(hit)!, rank));
    ranks.delete(own);
  }

  // Successive actions of a procedure share a sentence, so that none hides another.
  const isAction = (fault: Fault): boolean =>
    fault.name === 'do' && fault.procedure !== undefined && !failureOf(fault);
  const groups: Fault[][] = [];
  for (const fault of [...ranks.keys()].sort((a, b) => startOf(a) - startOf(b))) {
    const previous = groups.at(-1)?.[0];
    if (previous && previous.procedure === fault.procedure && [previous, fault].every(isAction))
      groups.at(-1)!.push(fault);
    else groups.push([fault]);
  }

  const started = scene.faults.filter(hasStarted);
  const sentences = groups.map((group): Sentence => {
    const fault = group[0]!;
    const { procedure } = fault;
    const failure = failureOf(fault);
    const damage = [...killClause(killIn.get(fault)), ...lossClauses(fault)];
    const actions = group.map(
      (one) => `\`${one.description}\` by ${formatNsAsSeconds(displayedStartTime(one))}`,
    );
    const event = failure
      ? `The step \`${failure.text}\` of the procedure ${failure.run.description} failed${endOf(failure)}`
      : isAction(fault)
        ? `The procedure ${procedure!.description} had run ${joinWithAnd(actions, actions.length)}`
        : describeFault(fault as StartedFault, started, scene.answeredBy) +
          (procedure ? `, as a step of ${procedure.description}` : '');
    const hit = hits.includes(fault) ? [hitClause(fault, steps[0]!, failedAt.get(fault))] : [];
    return {
      topic: damage.length > 0 ? 'damage' : 'fault',
      rank: Math.min(...group.map((one) => ranks.get(one)!)),
      text: `${[event, ...damage, ...hit].join('; ')}.`,
      time: displayedStartTime(fault),
      index: startOf(fault),
      faultCount: group.length + Number(failedAt.has(fault)),
    };
  });

  const losses = during.flatMap(lossesOf);
  const caveats = [
    ...(losses.some(({ missesSyncfs }) => missesSyncfs) ? [CAVEATS.syncfs] : []),
    ...(losses.some(({ loses, names }) => loses === 'folders' && names.length > 0) ? [CAVEATS.folders] : []),
  ];
  return {
    total,
    sentences: [
      ...sentences,
      ...caveats.map((text): Sentence => ({ topic: 'advice', rank: RANKS.evidence, text })),
    ],
  };
}

const endOf = ({ until }: Step): string => (until < Infinity ? ` at ${formatNsAsSeconds(until)}` : '');

const killClause = (kill: Kill | undefined): readonly string[] =>
  kill ? [`the kill came ${kill.point}, inside the call at ${kill.place}`] : [];

function lossClauses(fault: Fault): readonly string[] {
  const isOne = targetsOf(fault).length === 1;
  const texts = Array.from(
    Map.groupBy(lossesOf(fault), (loss) => describeLostWrites(loss)),
    ([text, losses]) =>
      isOne
        ? text
        : `${text} on ${joinWithAnd(
            losses.map(({ node }) => node),
            losses.length,
          )}`,
  );
  return texts.length === 0 ? [] : [`that undid what was not synced: ${texts.join(', and ')}`];
}

function hitClause(fault: Fault, first: Step, failed: Step | undefined): string {
  const hit = `that hit the procedure ${first.run.description}`;
  if (failed !== undefined) return `${hit} in its step \`${failed.text}\`, which failed${endOf(failed)}`;
  return fault.index < first.index ? `${hit} before its first step` : hit;
}
