/** The section of a campaign's page for one finding. */
import { formatPathArgument } from '../../../../platform/text/paths.ts';
import { titleOf } from '../../../../checkers/transactions/explain.ts';
import { milderCaseOf, type Failure } from '../../../campaign/report/failures.ts';
import { RELATION_EVIDENCE } from '../../../campaign/report/related-findings.ts';
import { matchesAnySignature, quotedSignature } from '../../../judge/findings/finding.ts';
import { findingsOf } from '../../../judge/findings.ts';
import { truncateText } from '../../report/counterexample.ts';
import {
  codeBlock,
  callout,
  code,
  copyableCommand,
  copyableText,
  collapsible,
  link,
  note,
} from '../components.ts';
import { badge, type Section } from '../document.ts';
import type { Links } from '../links.ts';
import { joinContent, markup, type Content } from '../markup.ts';
import { whyContent } from '../why-section.ts';
import { headingOf, extractTransactionProofs, sentencesBesideProof } from '../../../judge/explain/proofs.ts';
import { diagnosticCommands } from '../../report/run-commands.ts';
import { checksToShow } from '../../../judge/findings/shown.ts';
import { readStackLines } from '../../report/stacks.ts';
import { formatWithCommas, plural } from '../../../../platform/text/text.ts';
import { comparisonHtml, isComparable } from './comparison-html.ts';
import { necessaryFactors, type CampaignFinding } from './findings.ts';
import { eventLines, readShrunkSqlScript, type ShrunkCase } from './shrunk-case.ts';
import { currentPathOf, type StoredCampaign } from './stored-campaign.ts';
import type { StoredRun } from './stored-run.ts';
import { experimentOfChecks } from '../../../plan/experiment-kind.ts';

const MAX_SEEDS = 100;

export const whyChartId = ({ id }: CampaignFinding): string => `${id}-why`;

export function findingSection(finding: CampaignFinding, campaign: StoredCampaign, links: Links): Section {
  const { id, signature, group, status, example, shrunkCase } = finding;
  const explainedRun =
    shrunkCase !== undefined && shrunkCase.changedFrom === undefined ? shrunkCase.run : example;
  const { tally, traits } = campaign.report;
  const [first] = group.failures;
  const related = group.mayShareCauseWith;
  const page = example && links.run(example.folder.path);
  const stacks =
    example === undefined
      ? []
      : readStackLines(example.folder.path, example.verdict && checksToShow(example.verdict, signature));
  const facts = [
    `${formatWithCommas(group.count)} of ${plural(tally.seeds, 'seed')}`,
    ...(first ? [`first seed ${first.seed}${first.variants ? ` (${first.variants.join(' ')})` : ''}`] : []),
    ...group.failures.flatMap((failure) => {
      const milder = milderCaseOf(failure);
      return milder === undefined ? [] : `seed ${failure.seed} ${milder.label}`;
    }),
    ...(page ? [link(page, `Open the run of seed ${example.verdict.seed}`)] : []),
  ];
  const body = [
    markup`<p>${badge(status)} ${joinContent(facts, ' · ')}</p>`,
    related !== undefined &&
      note([
        'This may share a cause with ',
        code(related.signature),
        `: ${RELATION_EVIDENCE[related.reason]}.`,
      ]),
    explanationContent(finding, explainedRun),
    explainedRun !== example && note('This describes the shrunk run.'),
    stacks.length > 0 && collapsible('The stacks of this run', codeBlock(stacks)),
    causeContent(finding),
    shrunkContent(finding, links),
    isComparable(tally) &&
      comparisonHtml('What its seeds share', traits, traits?.findings[signature], group.count, status.tone),
    markup`<h3>Commands</h3>`,
    commandsContent(finding, campaign),
    status.text === 'new' && copyableText(quotedSignature(group), 'For --known'),
    group.failures.length > 1 &&
      collapsible('Its seeds', seedList(group.failures, group.count, campaign, links)),
  ];
  return { id, title: signature, label: false, body };
}

/** A run's explanation describes only its first finding, so it is not shown for another. */
function explanationContent(
  { group, signature, status }: CampaignFinding,
  run: StoredRun | undefined,
): Content {
  const summary = callout(status.tone, undefined, [truncateText(group.summary)]);
  if (run === undefined) return summary;
  const { checks, explanation } = run.verdict;
  const proof =
    group.checker === 'transactions' &&
    extractTransactionProofs(checks).find((candidate) => titleOf(candidate) === group.kind);
  if (proof) {
    const transactions = proof.transactions.map(({ steps }, index) => [
      `T${index + 1}: `,
      code(truncateText(steps)),
    ]);
    const isTold = explanation !== null && explanation.sentences[0] === proof.sentences[0];
    const story = isTold ? sentencesBesideProof(explanation, checks) : [];
    return callout(status.tone, headingOf(proof), [...transactions, ...proof.sentences, ...story]);
  }
  const own = run.verdict.findings?.find((one) => one.signature === signature)?.explanation;
  if (own !== undefined) return callout(status.tone, own.pattern, own.sentences);
  const [main] = findingsOf(run.verdict);
  const isExplained =
    explanation !== null && main !== undefined && matchesAnySignature(main, new Set([signature]));
  return isExplained ? callout(status.tone, explanation.pattern, explanation.sentences) : summary;
}

function causeContent(finding: CampaignFinding): Content {
  const { whyReport, examinedRun, shrunkCase } = finding;
  if (whyReport === undefined) return false;
  const run =
    examinedRun === shrunkCase?.run ? 'the shrunk run' : `the run of seed ${examinedRun?.verdict.seed}`;
  const needs = necessaryFactors(finding).map(
    ({ name, with: withFactor, without }) =>
      markup`<li>${name} <span class="soft">(${withFactor.failed} of ${plural(withFactor.runs, 'run')} failed with it, and ${without.failed} of ${without.runs} without)</span></li>`,
  );
  return [
    markup`<h3>Cause</h3>`,
    needs.length === 0
      ? markup`<p>The experiments on ${run} did not establish that any fault or setting is necessary.</p>`
      : markup`<p>In ${run}, the failure needs:</p><ul>${needs}</ul>`,
    collapsible('The experiments of faultline why', whyContent(whyReport, whyChartId(finding))),
  ];
}

function shrunkContent(finding: CampaignFinding, links: Links): Content {
  const { example, shrunkCase, group } = finding;
  const heading = markup`<h3>Shrunk case</h3>`;
  // The script reproduces the run's first anomaly, which its first line names.
  const script = example && group.checker === 'transactions' ? readShrunkSqlScript(example) : undefined;
  if (example && script?.text.split('\n', 1)[0]!.includes(`: ${group.kind},`))
    return [
      heading,
      codeBlock([script.text]),
      copyableCommand(
        `faultline script ${formatPathArgument(example.folder.path)} ${formatPathArgument(script.file)}`,
        'Run the script',
      ),
    ];
  if (shrunkCase === undefined) return false;
  const { run, from, to, minimal, short, signature, changedFrom, sameFailure } = shrunkCase;
  const size = ({ nodes, ops, faults }: ShrunkCase['to']): string =>
    `${plural(nodes, 'node')}, ${plural(ops, experimentOfChecks(run.verdict.checks).noun)}, ${plural(faults, 'fault')}`;
  const events = eventLines(run);
  const page = links.run(run.folder.path);
  return [
    heading,
    markup`<p>${size(to)} <span class="soft">(from ${size(from)})</span>${page && [' · ', link(page, 'Open the shrunk run')]}</p>`,
    changedFrom !== undefined &&
      !sameFailure &&
      markup`<p class="warning">The finding changed to ${code(signature ?? '')}, which may be another bug.</p>`,
    !minimal && !short && note('Shrinking stopped early, so this case may not be minimal.'),
    events.length > 0 && codeBlock(events),
    events.length > 0 &&
      run.verdict.ops > to.ops &&
      note(
        `The list also has ${plural(run.verdict.ops - to.ops, 'operation')} that every run adds after its load, such as the final reads.`,
      ),
    copyableCommand(`faultline run ${formatPathArgument(run.folder.plan)}`, 'Run this case'),
  ];
}

function commandsContent(finding: CampaignFinding, campaign: StoredCampaign): Content {
  const { signature, group, example, shrunkCase } = finding;
  const plan = currentPathOf(campaign, group.failures[0]?.plan);
  const rerunCommand =
    plan !== undefined && copyableCommand(`faultline run ${formatPathArgument(plan)}`, 'Run the seed');
  if (example === undefined)
    return rerunCommand || note('No run or plan of this finding is in the results folder.');
  const isDone = (verb: string): boolean =>
    (verb === 'shrink' && shrunkCase !== undefined) ||
    (verb === 'why' && necessaryFactors(finding).length > 0);
  return [
    copyableCommand(`faultline replay ${formatPathArgument(example.folder.path)}`, 'Replay'),
    rerunCommand,
    diagnosticCommands(example.folder, example.verdict, signature).map(
      ({ verb, line, purpose }) => !isDone(verb) && copyableCommand(line, purpose),
    ),
  ];
}

/** Lists seeds, each linked to its saved plan. `total` includes those that the report does not list. */
export function seedList(
  failures: readonly Failure[],
  total: number,
  campaign: StoredCampaign,
  links: Links,
): Content {
  const seeds = failures.slice(0, MAX_SEEDS).map(({ seed, plan }) => {
    const file = currentPathOf(campaign, plan);
    return link(file && links.file(file), seed);
  });
  return markup`<p>${joinContent(seeds, ', ')}${total > seeds.length && ` and ${formatWithCommas(total - seeds.length)} more`}</p>`;
}
