/** The section of a campaign's page for one finding of `exec` or `go-test`. */
import { stripVTControlCharacters } from 'node:util';
import { SetupError } from '../../../../platform/node/setup-error.ts';
import { printableLine, printableProgramLine } from '../../../../platform/text/printable.ts';
import { formatWithCommas, plural } from '../../../../platform/text/text.ts';
import type { FailureGroup } from '../../../campaign/report/failures.ts';
import { unitOf } from '../../../campaign/report/report.ts';
import { findingText } from '../../../campaign/tests/test-findings.ts';
import { quotedSignature } from '../../../judge/findings/finding.ts';
import { readStoredSeed, type StoredSeed } from '../../../run/stored-seed.ts';
import { readCause } from '../../../store/cause.ts';
import { truncateText } from '../../report/counterexample.ts';
import { seedCommands } from '../../report/seed-commands.ts';
import { causeLines } from '../../terminal/cause-lines.ts';
import { seedDetailLines } from '../../terminal/seed-lines.ts';
import { codeBlock, collapsible, copyableCommand, copyableText, link } from '../components.ts';
import { badge, type Section } from '../document.ts';
import type { Links } from '../links.ts';
import { markup } from '../markup.ts';
import { seedList } from './finding-section.ts';
import type { CampaignFinding } from './findings.ts';
import { currentPathOf, type StoredCampaign } from './stored-campaign.ts';

export function testFindingSection(
  finding: CampaignFinding,
  campaign: StoredCampaign,
  links: Links,
  /** The other findings with the same cause. */
  others: readonly CampaignFinding[],
): Section {
  const { id, signature, group, status } = finding;
  const { report } = campaign;
  const { excerpt = [], repeat, failures } = group;
  const stored = firstStoredSeed(campaign, group);
  const page = stored && links.run(stored.folder);
  const details =
    stored === undefined
      ? []
      : seedDetailLines({ ...stored, crash: undefined }).map(stripVTControlCharacters);
  // A seed with several findings stores the cause of only one.
  const cause = stored && readCause(stored.folder);
  const share = `${formatWithCommas(group.count)} of ${plural(report.tally.seeds, unitOf(report))}`;
  const body = [
    markup`<p>${badge(status)} ${share} · first seed ${failures[0]?.seed}${page && [' · ', link(page, `Open the run of seed ${stored.seed}`)]}</p>`,
    cause?.signature === signature && [markup`<h3>Cause</h3>`, codeBlock(causeLines({ cause }))],
    others.length > 0 && [
      markup`<h3>Other failures from ${group.cause}</h3>`,
      others.map((other) => [
        markup`<p id="${other.id}">${testFindingTitle(other.group)}</p>`,
        copyableText(quotedSignature(other.group), 'For --known'),
      ]),
    ],
    excerpt.length > 0 && [
      markup`<h3>${report.tests?.states === undefined ? 'From its output' : 'The fault and its cause'}</h3>`,
      codeBlock(excerpt.map((line) => printableProgramLine(stripVTControlCharacters(line)))),
    ],
    details.length > 0 && collapsible('The stacks and holds of this run', codeBlock(details)),
    markup`<h3>Commands</h3>`,
    repeat !== undefined && copyableCommand(printableLine(repeat), 'Run the seed'),
    stored && seedCommands(stored).map(({ line, purpose }) => copyableCommand(line, purpose)),
    copyableText(quotedSignature(group), 'For --known'),
    failures.length > 1 && collapsible('Its seeds', seedList(failures, group.count, campaign, links)),
  ];
  return { id, title: testFindingTitle(group), label: false, body };
}

/** A crash or a timeout names no test, so the test that ran alone is added. */
export function testFindingTitle(group: FailureGroup): string {
  const only = group.checker === 'test' ? undefined : group.failures[0]?.selection?.only;
  return truncateText(`${only === undefined ? '' : `${only}: `}${findingText(group)}`);
}

/** Returns undefined if the recording of the group's first seed is missing or damaged. */
export function firstStoredSeed(
  campaign: StoredCampaign,
  { failures }: FailureGroup,
): StoredSeed | undefined {
  const folder = currentPathOf(campaign, failures[0]?.folder);
  try {
    return folder === undefined ? undefined : readStoredSeed(folder);
  } catch (error) {
    if (error instanceof SetupError) return undefined;
    throw error;
  }
}
