/**
 * The check `races`: requests that were sent together must have an outcome that some order of them gives. The service is its
 * own specification, as in Line-Up (Burckhardt et al., PLDI 2010). `README.md` follows one request through this folder.
 *
 * `details`: `RacesDetails`.
 */
import type { Op } from '../../history/op.ts';
import { joinWithAnd, plural } from '../../history/wording.ts';
import { withCaveats, type OwnCaveat } from '../caveats.ts';
import { CHANCE, DEFECT, INVALID } from '../conclusion.ts';
import type { Checker, CheckResult } from '../types.ts';
import { hasOwnDefect } from './bursts.ts';
import { groupBy } from './collections.ts';
import { Coverage, type MaskedPath } from './coverage.ts';
import { judge } from './judge.ts';
import type { Judgement } from './judgement.ts';
import { notJudged, openReplyObstacle, restartObstacle, UNFINISHED, type Obstacle } from './obstacles.ts';
import { depthCaveats, passOf, type ScenarioReport } from './pass.ts';
import { errorSuffixOf, repeatsRace, summaryOf, type RaceProof } from './proof.ts';
import { RequestTallies } from './requests.ts';
import { OwnRestarts } from './restarts.ts';
import type { ScenarioResult } from './scenario.ts';
import {
  kindOf,
  SHARING,
  TrialReader,
  type OmittedPairs,
  type Scenario,
  type ScenarioKind,
} from './trials.ts';

export type { ScenarioReport };

export type RacesDetails = {
  readonly proofs: readonly RaceProof[];
  readonly scenarios: readonly ScenarioReport[];
  readonly masked: readonly MaskedPath[];
  readonly omitted?: OmittedPairs;
};

const AFTER_DAMAGE: Obstacle = {
  reason: 'an earlier race had damaged the service',
  remedy: 'fix that race first',
};

export class RacesChecker implements Checker {
  readonly #reader = new TrialReader();
  readonly #violations = new Map<number, ScenarioResult>();
  readonly #ownRestarts = new OwnRestarts();
  #names: readonly string[] = [];
  #kinds: readonly ScenarioKind[] = [];
  #omitted: OmittedPairs = { unrelated: [], related: [] };
  /** Why the list does not work in its own order, or why the service could not be restarted. */
  readonly #failures = new Map<string, Obstacle>();

  push(op: Op): void {
    const note = op.process === 'runner' ? op.f : '';
    if (note === 'scenarios') this.#names = op.value as readonly string[];
    if (note === 'scenario.kinds') this.#kinds = op.value as readonly ScenarioKind[];
    if (note === 'pairs.omitted') this.#omitted = op.value as OmittedPairs;
    if (note.endsWith('.failed')) this.#failures.set(note, op.value as Obstacle);
    if (this.#ownRestarts.excuses(op))
      this.#failures.set('restart.failed', restartObstacle(`${op.node} ended: ${op.error}`));
    this.#reader.push(op);
  }

  finish(): CheckResult {
    const { records, firstPasses } = this.#reader;
    const requests = new RequestTallies();
    const coverage = new Coverage();
    const judgements = new Map<number, Omit<Judgement, 'forms'>>();
    if (firstPasses !== undefined) requests.addFirstPasses(firstPasses);
    for (const [position, record] of records) {
      const judgement = judge(record);
      const { forms, ...kept } = judgement;
      const violation = forms.find(({ isViolation }) => isViolation);
      if (violation !== undefined) this.#violations.set(position, violation);
      judgements.set(position, kept);
      coverage.add(record.scenario, judgement);
      // The copies of a burst and the requests of a second pass may fail for reasons of their own.
      if (['pair', 'reads', 'fault'].includes(kindOf(record.scenario))) requests.add(record);
    }

    const found = [...judgements].flatMap(([position, { findings }]) =>
      findings.map((one) => ({ ...one, position })),
    );
    const proofs = groupBy(
      found.filter((one) => !repeatsRace(one, found)),
      ({ scenario }) => scenario,
    ).map(([first]) => first!);
    const scenarios = this.#reports(judgements, requests);
    const caveats = [
      ...requests.caveats(),
      ...coverage.caveats(requests.undecodedReads),
      ...omissionCaveats(this.#omitted),
    ];
    return this.#conclude({ proofs, scenarios, masked: coverage.masked, omitted: this.#omitted }, caveats);
  }

  #reports(
    judgements: ReadonlyMap<number, Omit<Judgement, 'forms'>>,
    requests: RequestTallies,
  ): readonly ScenarioReport[] {
    const { records, firstPasses } = this.#reader;
    const all = [...judgements.values()];
    const lastPass = firstPasses?.trials.at(-1);
    const openReply = lastPass && openReplyObstacle(firstPasses!.scenario, lastPass);
    const damage = all.find(({ isDamaged }) => isDamaged);
    const ends = all.map(({ obstacle, endedBy }) => obstacle ?? endedBy);
    const stop =
      openReply ??
      this.#failures.get('list.failed') ??
      (damage && (damage.findings.length > 0 ? AFTER_DAMAGE : (damage.obstacle ?? damage.endedBy))) ??
      (ends.every((end) => end !== undefined && !end.isChance) ? ends[0] : undefined);

    const count = Math.max(this.#names.length, ...[...records.keys()].map((position) => position + 1));
    return Array.from({ length: count }, (_, position): readonly ScenarioReport[] => {
      const { scenario } = records.get(position) ?? {};
      const judgement = judgements.get(position);
      const kind = scenario ? kindOf(scenario) : (this.#kinds[position] ?? 'pair');
      const counts = { trials: judgement?.trials ?? 0, overlapped: judgement?.overlapped ?? 0 };
      const report = { name: scenario?.name ?? this.#names[position]!, kind, ...counts };
      // The scenarios with a crash follow all other faults, and a caveat says why the rest of them is left out.
      if (scenario === undefined && kind !== 'burst' && all.some(({ isVolatile }) => isVolatile)) return [];
      const { findings = [], obstacle: own, endedBy } = judgement ?? { obstacle: UNFINISHED };
      if (findings.length > 0) return [{ ...report, verdict: 'invalid', ...(own && { obstacle: own }) }];

      const restart = kind === 'start' ? this.#failures.get('restart.failed') : undefined;
      const found = restart ?? own ?? requests.obstacleOf(scenario!);
      if (found === undefined)
        return [{ ...report, verdict: 'valid', ...(endedBy && { obstacle: endedBy }) }];

      const obstacle = (found === UNFINISHED && stop) || found;
      // No plan promises that its list works after a restart, which loses what the service held in memory.
      const isScope = found.isScope || (kind === 'start' && !obstacle.isChance);
      return [{ ...report, verdict: isScope ? 'skipped' : 'unknown', obstacle }];
    }).flat();
  }

  /** Returns another name under which a finding may be known. A burst usually repeats the race of its write with a duplicate. */
  #aliasOf({ position, kind, error }: RaceProof): string | undefined {
    const name = this.#otherNameOf(position, kind);
    return name && name + errorSuffixOf(error);
  }

  #otherNameOf(position: number, kind: ScenarioKind | undefined): string | undefined {
    const { records } = this.#reader;
    const own = records.get(position)!.scenario;
    // The same race may appear whichever ID the actors share, so a known finding may omit that ID from the name.
    // The hash at the end of a long name is kept.
    if (kind === 'actors' && own.name.includes(SHARING))
      return own.name.replace(new RegExp(`${SHARING}.*\\}`), '');
    if (kind !== 'burst') return own.longName;

    const writeOf = ({ steps, racers }: Scenario): number | undefined => steps[racers[0]!]!.request;
    const duplicate = [...records.values()].find(
      ({ scenario }) => scenario.isDuplicate && writeOf(scenario) === writeOf(own),
    );
    if (duplicate === undefined) return own.longName;

    const { scenario, trials } = duplicate;
    const violation = this.#violations.get(scenario.position!);
    return hasOwnDefect(this.#violations.get(position)!, { trials, violation })
      ? own.longName
      : scenario.name;
  }

  #conclude(details: RacesDetails, caveats: readonly OwnCaveat[]): CheckResult {
    const { proofs, scenarios } = details;
    const base = { checker: 'races', details };
    const withVerdict = (wanted: ScenarioReport['verdict']): readonly ScenarioReport[] =>
      scenarios.filter(({ verdict }) => verdict === wanted);
    const unknown = withVerdict('unknown');
    const undecided = obstacleCaveats(unknown, 'no verdict for', 'unchecked');
    const cut = [
      ...obstacleCaveats(withVerdict('invalid'), 'a further race may be hidden in', 'unchecked'),
      ...obstacleCaveats(withVerdict('valid'), 'fewer trials for', 'scope'),
      ...obstacleCaveats(withVerdict('skipped'), 'left out', 'scope').map((one) => ({
        ...one,
        cause: 'by-plan' as const,
      })),
    ];

    if (proofs.length > 0) {
      const anomalies = proofs.map((proof) => ({
        kind: proof.scenario,
        summary: summaryOf(proof),
        alias: this.#aliasOf(proof),
        ...(proof.hasDamaged && { stopsService: true as const }),
      }));
      const result = { ...base, ...INVALID, summary: anomalies[0]!.summary, anomalies };
      return withCaveats(result, [...undecided, ...cut, ...caveats]);
    }
    if (scenarios.length === 0)
      return { ...base, ...DEFECT, summary: 'the history has no trials of the workload `requests`' };
    if (unknown.length === 0)
      return withCaveats({ ...base, ...passOf(scenarios) }, [...cut, ...caveats, ...depthCaveats(scenarios)]);

    const failure = this.#failures.get('list.failed');
    if (failure !== undefined) return { ...base, ...DEFECT, summary: `${failure.reason}; ${failure.remedy}` };

    const [{ reason, remedy }, ...others] = undecided as [OwnCaveat, ...OwnCaveat[]];
    const isChance = unknown.every(({ obstacle }) => obstacle!.isChance);
    return withCaveats({ ...base, ...(isChance ? CHANCE : DEFECT), summary: `${reason}; ${remedy}` }, [
      ...others,
      ...caveats.filter((one) => !undecided.some((other) => other.reason.endsWith(one.reason))),
    ]);
  }
}

/** Returns one caveat for each reason, because one failing request stops every scenario that needs it. */
function obstacleCaveats(
  scenarios: readonly ScenarioReport[],
  lead: string,
  stance: 'scope' | 'unchecked',
): readonly OwnCaveat[] {
  const hindered = scenarios.filter(({ obstacle }) => obstacle !== undefined);
  return groupBy(hindered, ({ obstacle }) => obstacle!.reason).map((group) => {
    const { reason, remedy } = group[0]!.obstacle!;
    const names = group.map(({ name }) => name);
    return notJudged(names[0]!, `${lead} ${joinWithAnd(names, 1)}, because ${reason}`, remedy, stance);
  });
}

function omissionCaveats({ unrelated, related }: OmittedPairs): readonly OwnCaveat[] {
  const groups = [
    [related, 'to keep the run short', 'split the list, or name one with `race`'],
    [unrelated, 'because no read shows that their requests interact', undefined],
  ] as const;
  return groups
    .filter(([names]) => names.length > 0)
    .map(([names, why, remedy]) => ({
      stance: 'scope',
      cause: 'by-plan',
      part: names === related ? 'related pairs' : 'unrelated pairs',
      reason: `${plural(names.length, 'pair')} left out, ${why}: ${joinWithAnd(names, 3)}`,
      remedy,
    }));
}
