/** Merges the reports of campaigns with disjoint seeds. */
import { withCampaignCaveats } from './caveats.ts';
import { mergedCost } from './cost.ts';
import { rarestFirst, type MarkCoverage } from './coverage.ts';
import { groupKey, milderField, type FailureGroup } from './failures.ts';
import type { CoveredItem } from './variation-coverage.ts';
import type { MarkSearchResult } from '../search/reach.ts';
import {
  computeThroughput,
  type CampaignReport,
  type EarlierFinding,
  type EarlierReport,
  type TestsReport,
} from './report.ts';
import { sumMutatorResults } from './mutator-results.ts';
import { mergedStates } from './searched-states.ts';
import { addExposure } from './history/course.ts';
import { withRelations } from './related-findings.ts';
import { mergedSearches } from './searched-tests.ts';
import type { Tally } from './tally.ts';
import { mergedTraits } from './traits/trait-report.ts';
import { sumOperations } from '../../../checkers/run/operation-table.ts';

/** Requires at least one report. The campaigns ran in parallel, so the elapsed time is the maximum. */
export function mergedReport(
  reports: readonly CampaignReport[],
  shards: readonly number[] = reports.map((_, index) => index + 1),
): CampaignReport {
  const tally = withoutRepeatedSurveys(reports.map((report) => report.tally).reduce(addTallies), reports);
  const elapsed = Math.max(...reports.map((report) => report.elapsed));
  const marks = mergedMarks(reports.flatMap((report) => report.marks));
  const knownGroups = mergedGroups(reports.flatMap((report) => report.known ?? []));
  const failures = mergedGroups(reports.flatMap((report) => report.failures));
  const situations = mergeCoveredItems(reports.flatMap((report) => report.situations ?? []));
  const merged = {
    ...reports[0]!,
    interrupted: reports.some(({ interrupted }) => interrupted),
    jobs: reports.reduce((sum, { jobs }) => sum + jobs, 0),
    tally,
    elapsed,
    ...computeThroughput(tally, elapsed),
    peakMemory: Math.max(...reports.map((report) => report.peakMemory)),
    marks,
    reach: mergeMarkSearches(reports, marks),
    met: mergeCoveredItems(reports.flatMap(({ met }) => met)),
    situations: situations.length > 0 ? situations : undefined,
    exposure: reports.map(({ exposure }) => exposure).reduce(addExposure),
    cost: mergedCost(reports.flatMap(({ cost }) => cost ?? [])),
    pace: reports.find(({ pace }) => pace !== undefined)?.pace,
    mutators: reports[0]!.mutators && sumMutatorResults(reports.flatMap(({ mutators }) => mutators ?? [])),
    unknowns: mergedGroups(reports.flatMap(({ unknowns }) => unknowns)),
    failures: reports[0]!.tests ? failures : withRelations(failures, tally.seeds),
    known: knownGroups.length > 0 ? knownGroups : undefined,
    recorded: reports.flatMap(({ recorded }) => recorded),
    traits: mergedTraits(reports.map(({ traits }) => traits)),
    tests: reports[0]!.tests && mergedTests(reports, shards),
    earlier: mergedEarlier(reports.flatMap(({ earlier }) => earlier ?? [])),
  };
  return withCampaignCaveats(
    merged,
    reports.flatMap(({ caveats }) => caveats),
  );
}

/** Every shard of `exec --faults` has judged the state without a fault, which counts once. */
function withoutRepeatedSurveys(tally: Tally, reports: readonly CampaignReport[]): Tally {
  const surveys = reports.map(({ tests }) => tests?.states?.seeds ?? 0);
  const repeated = surveys.reduce((sum, count) => sum + count) - Math.max(...surveys);
  return { ...tally, seeds: tally.seeds - repeated, valid: tally.valid - repeated };
}

function mergedTests(reports: readonly CampaignReport[], shards: readonly number[]): TestsReport {
  const all = reports.flatMap(({ tests }) => tests ?? []);
  const errors = reports.filter(({ tally }) => tally.seeds > 0).map(({ tests }) => tests?.optionError);
  const gaps = reports
    .filter(({ tally }) => tally.seeds > tally.unknown + (tally.skipped ?? 0))
    .map(({ tests }) => tests?.gap);
  // A note that counts seeds is true only of its own shard.
  const lines = (of: (tests: TestsReport) => readonly string[]): readonly string[] =>
    all.flatMap((tests, index) => of(tests).map((line) => `Shard ${shards[index]}: ${line}`));
  return {
    command: all[0]!.command,
    folder: all[0]!.folder,
    states: mergedStates(all.flatMap(({ states }) => states ?? [])),
    ...(all.some(({ searched }) => searched) && {
      searched: mergedSearches(all.flatMap(({ searched }) => searched ?? [])),
    }),
    // One shard that has accounted for every test is enough.
    gap: gaps.includes(undefined) ? undefined : gaps[0],
    notes: lines(({ notes }) => notes),
    holdNotes: lines(({ holdNotes }) => holdNotes),
    overdue: reports.map(({ tests }) => tests?.overdue).find((text) => text !== undefined),
    doubt: all.find((tests) => tests.doubt !== undefined)?.doubt,
    finalRunProblem: all.find((tests) => tests.finalRunProblem !== undefined)?.finalRunProblem,
    optionError: errors.includes(undefined) ? undefined : errors[0],
  };
}

function mergedEarlier(all: readonly EarlierReport[]): EarlierReport | undefined {
  if (all.length === 0) return undefined;
  const findings = new Map<string, EarlierFinding>();
  for (const { signature, status, reruns } of all.flatMap((earlier) => earlier.findings)) {
    const other = findings.get(signature) ?? { status, reruns: 0 };
    const isDecisive = status === 'remains' || other.status === 'unknown';
    findings.set(signature, {
      signature,
      status: isDecisive ? status : other.status,
      reruns: reruns + other.reruns,
    });
  }
  const sum = (field: 'rerun' | 'kept'): number =>
    all.reduce((total, { parents }) => total + parents[field], 0);
  return { findings: [...findings.values()], parents: { rerun: sum('rerun'), kept: sum('kept') } };
}

function addTallies({ operations: ofA = [], ...a }: Tally, { operations: ofB = [], ...b }: Tally): Tally {
  const names = Object.keys({ ...a, ...b }) as (keyof typeof a)[];
  const sums = Object.fromEntries(names.map((name) => [name, (a[name] ?? 0) + (b[name] ?? 0)]));
  const operations = sumOperations([...ofA, ...ofB]);
  return { ...sums, ...(operations.length > 0 && { operations }) } as unknown as Tally;
}

function mergedMarks(marks: readonly MarkCoverage[]): readonly MarkCoverage[] {
  const sums = new Map<string, MarkCoverage>();
  for (const mark of marks) {
    const existing = sums.get(mark.mark);
    const hits = mark.hits + (existing?.hits ?? 0);
    const seeds = mark.seeds + (existing?.seeds ?? 0);
    sums.set(mark.mark, { ...mark, hits, seeds });
  }
  return [...sums.values()].sort(rarestFirst);
}

/** Returns, for each mark that no shard reached, the most successful options that any shard found. */
function mergeMarkSearches(
  reports: readonly CampaignReport[],
  marks: readonly MarkCoverage[],
): readonly MarkSearchResult[] | undefined {
  const bestFirst = reports.flatMap(({ reach }) => reach ?? []).sort((a, b) => b.seeds - a.seeds);
  const reach = marks
    .filter(({ seeds }) => seeds === 0)
    .flatMap(({ mark }) => bestFirst.find((one) => one.mark === mark) ?? []);
  return reach.length > 0 ? reach : undefined;
}

function mergeCoveredItems<Item extends Pick<CoveredItem, 'name' | 'seeds'>>(
  coveredItems: readonly Item[],
): readonly Item[] {
  const sums = new Map<string, Item>();
  for (const coveredItem of coveredItems)
    sums.set(coveredItem.name, {
      ...coveredItem,
      seeds: coveredItem.seeds + (sums.get(coveredItem.name)?.seeds ?? 0),
    });
  return [...sums.values()].sort((a, b) => a.seeds - b.seeds);
}

function mergedGroups(groups: readonly FailureGroup[]): readonly FailureGroup[] {
  const merged = new Map<string, FailureGroup>();
  // A finding of a test is described by its lowest seed, as on one machine.
  const firstSeed = ({ test, failures }: FailureGroup): number =>
    test === undefined ? 0 : (failures[0]?.seed ?? 0);
  for (const group of groups.toSorted((a, b) => firstSeed(a) - firstSeed(b))) {
    const name = groupKey(group);
    const existing = merged.get(name);
    const earlier = existing?.failures ?? [];
    const added = group.failures.map((failure, place) => ({
      ...failure,
      ...(place === 0 && milderField(earlier, failure.restart ?? 'none', group.summary)),
    }));
    // Keep the first seed in front, because the group's summary describes that seed.
    const all = [...earlier, ...added];
    const failures = [...all.slice(0, 1), ...all.slice(1).sort((a, b) => a.seed - b.seed)];
    merged.set(name, {
      ...(existing ?? group),
      count: group.count + (existing?.count ?? 0),
      failures,
      ...(existing?.aliases && { aliases: existing.aliases.filter((one) => group.aliases?.includes(one)) }),
    });
  }
  return [...merged.values()].sort((a, b) => b.count - a.count);
}
