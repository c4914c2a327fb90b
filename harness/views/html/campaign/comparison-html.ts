/** Shows what failing seeds share that passing seeds lack, and keeps apart the differences that may be chance. */
import type { Tally } from '../../../campaign/report/tally.ts';
import type { TraitSample, TraitReport } from '../../../campaign/report/traits/trait-report.ts';
import { splitTrait } from '../../../campaign/report/traits/traits-of.ts';
import { code, collapsible, longTable, narrowColumn, note, ratioBar } from '../components.ts';
import type { Tone } from '../document.ts';
import { markup, type Content } from '../markup.ts';
import { formatWithCommas, plural } from '../../../../platform/text/text.ts';
import { compareTraitSamples, type TraitDifference } from './comparison.ts';

const MAX_ROWS = 5;
const MAX_SIGNIFICANT_TRAITS = 40;
/** With fewer seeds, no difference can be significant: 1 / C(8, 4) is above the significance level. */
const MIN_COMPARED_SEEDS = 9;

export function isComparable({ seeds }: Tally): boolean {
  return seeds >= MIN_COMPARED_SEEDS;
}

/** `failing` is the sample of `seeds` failing seeds; it lacks those that steering derived from other seeds. */
export function comparisonHtml(
  title: string,
  traits: TraitReport | undefined,
  failing: TraitSample | undefined,
  seeds: number,
  tone: Tone,
): Content {
  // A comparison without a result is folded away, so that it does not push the findings down.
  const inconclusive = (content: Content): Content => collapsible(`${title}: not established`, content);
  if (traits === undefined)
    return inconclusive(
      note('This campaign was recorded without the traits of its seeds. Run it again to compare them.'),
    );
  const { passing } = traits;
  const advice = ['To compare more seeds, explore with ', code('--keep-going --no-steer'), '.'];
  if (failing === undefined || failing.seeds === 0)
    return inconclusive(
      note(['Each failing seed was derived from another seed, so none can be compared. ', advice]),
    );
  if (passing.seeds === 0)
    return inconclusive(note('No independently generated seed passed, so there is nothing to compare with.'));
  const { comparedTraitCount, differences } = compareTraitSamples(
    failing,
    passing,
    Object.keys(traits.findings).length + 1,
  );
  const significant = differences
    .filter(({ isSignificant }) => isSignificant)
    .slice(0, MAX_SIGNIFICANT_TRAITS);
  const list = (shownDifferences: readonly TraitDifference[], barTone: Tone): Content =>
    longTable(
      ['Trait', narrowColumn('Failing seeds'), narrowColumn('Passing seeds')],
      shownDifferences.map((difference) => [
        difference.trait,
        ratioBar(difference.failingSeeds, failing.seeds, barTone),
        ratioBar(difference.passingSeeds, passing.seeds),
      ]),
      MAX_ROWS,
    );
  const basis = [
    `Compared ${plural(comparedTraitCount, 'trait')} of ${formatWithCommas(failing.seeds)} failing and ${plural(passing.seeds, 'passing seed')}`,
    failing.seeds < seeds ? ', without the seeds that were derived from others. ' : '. ',
  ];
  if (significant.length === 0)
    return inconclusive([
      markup`<p>With so few seeds, every difference between the failing and the passing ones may be chance.</p>`,
      note([basis, advice]),
      differences.length > 0 && list(differences.slice(0, MAX_ROWS), 'neutral'),
    ]);
  const hasMark = significant.some(({ trait }) => splitTrait(trait)[0] === 'mark');
  return [
    markup`<h3>${title}</h3>`,
    list(significant, tone),
    note([
      basis,
      'These differences are unlikely to be chance, but do not prove a cause',
      hasMark && ', and a mark may be an effect of the failure',
      '. ',
      code('faultline why'),
      ' tests causes.',
    ]),
  ];
}
