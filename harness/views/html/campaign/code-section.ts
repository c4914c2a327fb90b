/** The section of a campaign's page on the code of a program that its seeds reached. */
import { basename, join } from 'node:path';
import { COVERAGE_FILE_NAMES } from '../../../store/coverage/code-files.ts';
import type { CodeReport } from '../../../store/coverage/code-report.ts';
import type { CampaignReport } from '../../../campaign/report/report.ts';
import { chartFrame, code, link, longTable, narrowColumn, note, ratioBar, withCode } from '../components.ts';
import type { Section } from '../document.ts';
import type { Links } from '../links.ts';
import { joinContent, markup, type Content } from '../markup.ts';
import type { GrowthChart } from '../../page/data.ts';
import { isSafeFile } from '../../../store/run-files.ts';
import { formatWithCommas, elideMiddle, plural } from '../../../../platform/text/text.ts';
import type { StoredCampaign } from './stored-campaign.ts';
import { MIN_CHART_SEEDS } from './coverage-sections.ts';

const MAX_ROWS = 12;
const MAX_PACKAGES = 300;
const MAX_NAME_LENGTH = 80;

/** The blocks of different shards overlap, so a merged campaign shows the shard that reached the most. */
export function codeGrowthChart({ traits, code, tally }: CampaignReport): GrowthChart | undefined {
  const [curve = []] = (traits?.blocks ?? []).toSorted((a, b) => (b.at(-1)?.[1] ?? 0) - (a.at(-1)?.[1] ?? 0));
  if (code === undefined || curve.length < 2 || tally.seeds < MIN_CHART_SEEDS) return undefined;
  const values = [0, ...curve.map(([, blocks]) => blocks)];
  return {
    id: 'code-growth',
    seeds: [0, ...curve.map(([seeds]) => seeds)],
    lines: [{ name: 'blocks', values }],
  };
}

export function codeSection(
  { path, report }: StoredCampaign,
  growth: GrowthChart | undefined,
  links: Links,
): Section | undefined {
  if (report.code === undefined) return undefined;
  const { enteredFunctions, functions, reachedBlocks, blocks, binaries, packages, topics = [] } = report.code;
  const shards = report.traits?.blocks.length ?? 1;
  const title = `Blocks reached, by the number of seeds${shards > 1 ? `, in the best of ${shards} shards` : ''}`;
  const rows = packages
    .filter(
      (codePackage) =>
        codePackage.enteredFunctions < codePackage.functions &&
        (codePackage.isOwn || codePackage.enteredFunctions > 0),
    )
    .slice(0, MAX_PACKAGES)
    .map((codePackage) => [
      codePackage.name,
      ratioBar(codePackage.enteredFunctions, codePackage.functions, 'valid'),
      neverEnteredContent(codePackage),
    ]);
  const files = [COVERAGE_FILE_NAMES.neverEntered, COVERAGE_FILE_NAMES.lcov].flatMap((name) => {
    const file = join(path, basename(report.code!.folder), name);
    return isSafeFile(path, file) ? [link(links.file(file), code(name))] : [];
  });
  const programs = binaries.map((binary) => basename(binary.path)).join(', ');
  const body = [
    markup`<p>The seeds entered ${formatWithCommas(enteredFunctions)} of ${plural(functions, 'function')} and reached ${formatWithCommas(reachedBlocks)} of ${plural(blocks, 'block')} in ${programs}.</p>`,
    growth && chartFrame(growth.id, title),
    (growth?.lines[0]?.values.at(-1) ?? 0) > reachedBlocks &&
      note(
        'The chart also counts generated code and templates of the standard library, which the totals leave out.',
      ),
    rows.length > 0 && [
      markup`<h3>Functions that no seed entered</h3>`,
      topics.length > 0 &&
        longTable(
          [narrowColumn('Topic'), 'Functions', 'What to do'],
          topics.map(({ name, neverEntered, advice }) => [
            name,
            functionList(neverEntered),
            withCode(advice),
          ]),
          MAX_ROWS,
        ),
      longTable(
        [
          'Package or file',
          narrowColumn('Functions entered'),
          'The others, nearest to the handling of faults first',
        ],
        rows,
        MAX_ROWS,
      ),
    ],
    binaries.some(({ hasLines }) => !hasLines) &&
      note('Without debug information, a function that ran only inlined counts as not entered.'),
    files.length > 0 && note(['Complete data: ', joinContent(files, ', ')]),
  ];
  return { id: 'code', title: 'Code coverage', label: 'Code', body };
}

const functionList = (names: readonly string[]): Content =>
  joinContent(
    names.map((name) => code(elideMiddle(name, MAX_NAME_LENGTH))),
    ', ',
  );

function neverEnteredContent({
  functions,
  enteredFunctions,
  neverEntered,
}: CodeReport['packages'][number]): Content {
  const others = functions - enteredFunctions - neverEntered.length;
  const rest =
    neverEntered.length === 0
      ? `${formatWithCommas(others)} without a name`
      : ` and ${formatWithCommas(others)} more`;
  return [functionList(neverEntered), others > 0 && markup`<span class="soft">${rest}</span>`];
}
