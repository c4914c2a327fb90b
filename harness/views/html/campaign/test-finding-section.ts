/** The section of a campaign's page for one finding of `exec` or `go-test`. */
import { printableLine, printableProgramLine } from '../../../../platform/text/printable.ts';
import { formatWithCommas, plural } from '../../../../platform/text/text.ts';
import { unitOf } from '../../../campaign/report/report.ts';
import { findingText } from '../../../campaign/tests/test-findings.ts';
import { quotedSignature } from '../../../judge/findings/finding.ts';
import { truncateText } from '../../report/counterexample.ts';
import { formatPathArgument } from '../../../store/follow-up-commands.ts';
import { readStackLines } from '../../report/stacks.ts';
import { callout, code, codeBlock, collapsible, copyableCommand, copyableText, note } from '../components.ts';
import { badge, type Section } from '../document.ts';
import type { Links } from '../links.ts';
import { markup } from '../markup.ts';
import { seedList } from './finding-section.ts';
import type { CampaignFinding } from './findings.ts';
import { currentPathOf, type StoredCampaign } from './stored-campaign.ts';

const RECORDING_COMMANDS = { replay: 'Replay', shrink: 'Shrink', why: 'Find the cause', debug: 'Debug' };

export function testFindingSection(
  finding: CampaignFinding,
  campaign: StoredCampaign,
  links: Links,
): Section {
  const { id, signature, group, status } = finding;
  const { report } = campaign;
  const { excerpt = [], repeat, failures } = group;
  const [first] = failures;
  const [folder, output] = [currentPathOf(campaign, first?.folder), currentPathOf(campaign, first?.output)];
  const stacks = folder === undefined ? [] : readStackLines(folder);
  const share = `${formatWithCommas(group.count)} of ${plural(report.tally.seeds, unitOf(report))}`;
  const body = [
    markup`<p>${badge(status)} ${share} · first seed ${first?.seed}</p>`,
    callout(status.tone, undefined, [truncateText(findingText(group))]),
    excerpt.length > 0 && [
      markup`<h3>The end of its output</h3>`,
      codeBlock(excerpt.map(printableProgramLine)),
    ],
    output !== undefined && note(['The whole output is in ', code(formatPathArgument(output)), '.']),
    stacks.length > 0 && collapsible('The stacks of this run', codeBlock(stacks)),
    markup`<h3>Commands</h3>`,
    repeat !== undefined && copyableCommand(printableLine(repeat), 'Run the seed'),
    folder !== undefined &&
      Object.entries(RECORDING_COMMANDS).map(([verb, purpose]) =>
        copyableCommand(`faultline ${verb} ${formatPathArgument(folder)}`, purpose),
      ),
    status.text === 'new' && copyableText(quotedSignature(group), 'For --known'),
    failures.length > 1 && collapsible('Its seeds', seedList(failures, group.count, campaign, links)),
  ];
  return { id, title: signature, label: false, body };
}
