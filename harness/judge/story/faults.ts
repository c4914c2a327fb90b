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

/** Beyond this many, a fault is told only if it has a part in the finding, or in the same run of a procedure. */
const MAX_FAULTS = 3;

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

/** `total` counts the faults and steps of the period, including those that get no sentence. */
export function tellFaults(
  scene: Scene,
  kills: readonly Kill[],
): { readonly sentences: readonly Sentence[]; readonly total: number } {
  const { faults, nodes, involved = [], onset, until } = scene;
  const steps = stepsOf(faults).filter(({ index }) => index <= until);
  const before = faultsBefore(scene, steps);
  const last = lastFaults(scene, before);
  const anchor = onset ?? Math.min(until, Number.MAX_SAFE_INTEGER);
  const nearestFirst = before.toSorted(
    (a, b) => Math.abs(startOf(a) - anchor) - Math.abs(startOf(b) - anchor),
  );
  const during = nearestFirst.filter((fault) => isDuring(fault, scene));

  const run = [...last, ...during].find(({ procedure }) => procedure)?.procedure;
  const ownSteps = steps.filter((step) => step.run === run);
  const hitsRun = ({ procedure, from, endTime = Infinity }: Fault): boolean =>
    procedure === undefined && run !== undefined && from <= ownSteps.at(-1)!.until && endTime >= run.from;
  const killIn = new Map(
    kills.map((kill) => [
      before.findLast(
        (one) => stopKindOf(one) && one.from <= kill.time && targetsOf(one).includes(kill.node),
      ),
      kill,
    ]),
  );

  const ranks = new Map<Fault, number>();
  const choose = (some: readonly Fault[], rank: number, most = Infinity): void => {
    for (const fault of some) if (ranks.size < most) ranks.getOrInsert(fault, rank);
  };
  choose(last, RANKS.always);
  choose(
    nearestFirst.filter(({ index }) => involved.includes(index)),
    RANKS.proof,
  );
  choose(during.filter((fault) => lossesOf(fault).length > 0).slice(0, 1), RANKS.evidence);
  choose(
    nearestFirst
      .filter((fault) => killIn.has(fault) && (onset === undefined || during.includes(fault)))
      .slice(0, 1),
    RANKS.evidence,
  );
  choose(nearestFirst.filter(hitsRun).slice(0, MAX_FAULTS), RANKS.evidence);
  choose(
    nearestFirst.filter((fault) => run !== undefined && fault.procedure === run),
    RANKS.useful,
  );
  choose(
    during.filter((fault) => targetsOf(fault).some((node) => nodes.includes(node))),
    RANKS.useful,
    MAX_FAULTS,
  );
  choose(during, RANKS.background, MAX_FAULTS);
  const total = new Set([...during, ...ranks.keys()]).size;

  // A step that failed is told with a fault that hit it, and then not by itself.
  const failedAt = new Map<Fault, Step>();
  for (const step of ownSteps.filter(({ hasFailed }) => hasFailed)) {
    const own = before.find(({ index }) => index === step.index);
    const hit = step.hits.findLast((fault) => ranks.has(fault) && !failedAt.has(fault));
    if (own === undefined || hit === undefined) continue;
    failedAt.set(hit, step);
    ranks.set(hit, Math.min(ranks.get(hit)!, ranks.get(own) ?? Infinity));
    ranks.delete(own);
  }

  const started = faults.filter(hasStarted);
  const sentences = [...ranks].map(([fault, rank]): Sentence => {
    const when = { time: displayedStartTime(fault), index: startOf(fault) };
    const step = steps.find(({ index, hasFailed }) => index === fault.index && hasFailed);
    if (step !== undefined) {
      const text = `The step \`${step.text}\` of the procedure ${step.run.description} failed${endOf(step)}.`;
      return { topic: 'fault', rank, ...when, text };
    }
    const damage = [...killClause(killIn.get(fault)), ...lossClauses(fault)];
    const clauses = [
      describeFault(fault as StartedFault, started, scene.answeredBy) +
        (fault.procedure ? `, as a step of ${fault.procedure.description}` : ''),
      ...damage,
      ...(hitsRun(fault) ? [hitClause(fault, ownSteps[0]!, failedAt.get(fault))] : []),
    ];
    return { topic: damage.length > 0 ? 'damage' : 'fault', rank, ...when, text: `${clauses.join('; ')}.` };
  });

  const losses = during.flatMap(lossesOf);
  const caveats = [
    ...(losses.some(({ missesSyncfs }) => missesSyncfs) ? [CAVEATS.syncfs] : []),
    ...(losses.some(({ loses, names }) => loses === 'folders' && names.length > 0) ? [CAVEATS.folders] : []),
  ];
  return {
    total: total - failedAt.size,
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
  const texts = lossesOf(fault).map(
    (loss) => `${describeLostWrites(loss)}${isOne ? '' : ` on ${loss.node}`}`,
  );
  return texts.length === 0 ? [] : [`that undid what was not synced: ${texts.join(', and ')}`];
}

function hitClause(fault: Fault, first: Step, failed: Step | undefined): string {
  const hit = `that hit the procedure ${first.run.description}`;
  if (failed !== undefined) return `${hit} in its step \`${failed.text}\`, which failed${endOf(failed)}`;
  return fault.index < first.index ? `${hit} before its first step` : hit;
}
