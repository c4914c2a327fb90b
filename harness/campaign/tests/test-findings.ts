/** The findings in the report of `exec` or `go-test`, as their text, JSON and test cases list them. */
import { signatureOf } from '../../judge/findings/finding.ts';
import { selectionText } from '../../run/runners/suite/suite.ts';
import { groupKey, type FailureGroup } from '../report/failures.ts';
import type { CampaignReport } from '../report/report.ts';

export interface TestFinding extends FailureGroup {
  readonly isKnown: boolean;
}

/** A finding in the JSON output. `output` and `repeat` are those of the first seed. */
export interface ListedFinding {
  readonly signature: string;
  readonly summary: string;
  readonly known: boolean;
  readonly seeds: readonly number[];
  readonly output: string;
  readonly repeat: string;
  /** The same text for all findings with one cause. */
  readonly sharedCause: string | undefined;
}

const firstSeedOf = ({ failures }: FailureGroup): number => failures[0]?.seed ?? 0;

/** Returns the findings by frequency. Crash reports that did not cause a failure come last. */
export function testFindings({ failures, known = [] }: CampaignReport): readonly TestFinding[] {
  return [
    ...failures.map((group) => ({ ...group, isKnown: false })),
    ...known.map((group) => ({ ...group, isKnown: true })),
  ].sort(
    (a, b) =>
      Number(a.checker === 'crash') - Number(b.checker === 'crash') ||
      b.count - a.count ||
      firstSeedOf(a) - firstSeedOf(b) ||
      groupKey(a).localeCompare(groupKey(b)),
  );
}

/** Returns the first group of each signature. */
export function uniqueBySignature<Group extends FailureGroup>(groups: readonly Group[]): readonly Group[] {
  const seen = new Set<string>();
  return groups.filter((group) => !seen.has(signatureOf(group)) && seen.add(signatureOf(group)));
}

/** Divides findings into those of each proven cause. A finding without one stays alone. */
export function byCause<Item>(
  items: readonly Item[],
  groupOf: (item: Item) => FailureGroup,
): readonly (readonly Item[])[] {
  const lists = new Map<string | Item, readonly Item[]>();
  for (const item of items) {
    const key = groupOf(item).cause ?? item;
    lists.set(key, [...(lists.get(key) ?? []), item]);
  }
  return [...lists.values()];
}

/** In ascending order. */
export function seedsOf({ failures }: FailureGroup): readonly number[] {
  return [...new Set(failures.map(({ seed }) => seed))].sort((a, b) => a - b);
}

export function findingText({ summary, place }: Pick<FailureGroup, 'summary' | 'place'>): string {
  return place === undefined ? summary : `${place}: ${summary}`;
}

export function listedFindings(report: CampaignReport): readonly ListedFinding[] {
  return testFindings(report).map((group) => ({
    signature: signatureOf(group),
    summary: findingText(group),
    known: group.isKnown,
    seeds: seedsOf(group),
    output: group.failures[0]!.output!,
    repeat: group.repeat!,
    sharedCause: group.cause,
  }));
}

/** Describes the unknown run with the lowest seed. */
export function firstUnknownText(report: CampaignReport): string | undefined {
  const [group] = report.unknowns.toSorted((a, b) => firstSeedOf(a) - firstSeedOf(b));
  return (
    group &&
    `seed ${firstSeedOf(group)}${report.tests?.command === 'go-test' ? ` of ${group.test}` : selectionText(group.failures[0]?.selection)}: ${group.summary}`
  );
}
