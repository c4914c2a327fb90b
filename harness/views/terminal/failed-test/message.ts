/** Composes the message of a failed `explore()`, which fits on one screen: what went wrong, what happened, and one command. */
import { operationsOfProof } from '../../../../checkers/proofs.ts';
import { isClientOp, type Op } from '../../../../history/op.ts';
import { readHistory } from '../../../../history/reader.ts';
import { formatPathArgument } from '../../../../platform/text/paths.ts';
import { printable, printableLine } from '../../../../platform/text/printable.ts';
import { elidedSummary, plural } from '../../../../platform/text/text.ts';
import { campaignResult } from '../../../campaign/report/campaign-result.ts';
import type { FailureGroup } from '../../../campaign/report/failures.ts';
import type { CampaignReport } from '../../../campaign/report/report.ts';
import type { ShrinkReport } from '../../../diagnose/shrink/report.ts';
import { evidenceOf, provenChecksOf } from '../../../judge/explain/evidence.ts';
import {
  findMessageLog,
  readMessages,
  type RecordedMessage,
} from '../../../judge/explain/messages/recorded.ts';
import {
  alwaysThrowingFunctions,
  originOf,
  readThrownErrors,
  type ThrownError,
} from '../../../judge/explain/thrown.ts';
import { findingsOf } from '../../../judge/findings.ts';
import { signatureOf } from '../../../judge/findings/finding.ts';
import { checksToShow, explanationToShow, laterFindingToShow } from '../../../judge/findings/shown.ts';
import { RunFolder } from '../../../store/run-folder.ts';
import type { RunVerdict } from '../../../store/verdict.ts';
import { explorationLines, resultLines } from '../campaign/explore-lines.ts';
import { shrunkSizeLine } from '../shrink-report.ts';
import { wrapText } from '../terminal-size.ts';
import { storyLines } from './story.ts';
import { sentencesOf } from '../../../judge/story/wording.ts';

const MAX_MESSAGE_LINES = 30;
const MAX_ACCOUNT_LINES = 10;
const MAX_OTHER_FINDINGS = 3;
const WIDTH = 120;

/** The run that shows a finding of the search. */
export interface ShownRun {
  readonly folder: string;
  readonly verdict: RunVerdict;
  readonly signature: string | undefined;
  /** Present if the run is the result of shrinking. */
  readonly shrink?: ShrinkReport;
}

export async function failureMessage(
  report: CampaignReport,
  run: ShownRun | undefined,
): Promise<readonly string[]> {
  if (run === undefined) return clip(searchLines(report), MAX_MESSAGE_LINES);

  const { verdict, signature, shrink } = run;
  const folder = new RunFolder(run.folder);
  const ops = [...readHistory(folder.history)];
  const checks = checksToShow(verdict, signature);
  const explanation = explanationToShow(verdict, signature);
  const found = report.failures.find((group) => signatureOf(group) === (shrink?.changedFrom ?? signature));

  const account = clip(accountLines(run), MAX_ACCOUNT_LINES);
  const heading = shrink === undefined ? 'what happened:' : `${shrunkSizeLine(shrink)}:`;
  const seed = found?.failures[0]?.seed ?? verdict.seed;
  const ending = [
    '',
    ...remarkLines(report, run, found),
    `Found with seed ${seed}. To run it again: faultline replay ${printableLine(formatPathArgument(folder.path))}`,
  ];

  // The other trials of a list of requests have no part in a race.
  if (explanation?.figure !== undefined) {
    const figure = explanation.figure.map((line) => line && `  ${printable(line)}`);
    return [
      ...account,
      '',
      ...clip(figure, MAX_MESSAGE_LINES - account.length - ending.length - 1),
      ...ending,
    ];
  }

  const thrown = readThrownErrors(folder.history);
  const example = shrink === undefined ? firstThrowingOperation(ops, thrown) : undefined;
  const facts = {
    ops: example ?? ops,
    messages: example === undefined ? await messagesOf(folder.history) : [],
    thrown,
    sources: explanation?.sources ?? [],
    cited: evidenceOf(checks as RunVerdict['checks'], explanation).indexes,
    failing: provenChecksOf(checks as RunVerdict['checks']).flatMap(
      (check) => operationsOfProof(check).failing,
    )[0],
  };
  const story = storyLines(facts, MAX_MESSAGE_LINES - account.length - ending.length - 2);
  return [...account, ...(story.length > 0 ? ['', heading, ...story] : []), ...ending];
}

/** A run in which nothing succeeds cannot be shrunk. If the user's code threw, one operation tells all of it. */
function firstThrowingOperation(
  ops: readonly Op[],
  thrown: readonly ThrownError[],
): readonly Op[] | undefined {
  const clientOps = ops.filter(isClientOp);
  const completion = clientOps.find(({ error }) => originOf(error, thrown)?.isOfCall === false);
  if (completion === undefined || clientOps.some(({ type }) => type === 'ok')) return undefined;
  return clientOps
    .filter(({ process, index }) => process === completion.process && index <= completion.index)
    .slice(-2);
}

/** Says what went wrong. It leaves to the story what the explanation says about faults and about the lines of operations. */
function accountLines({ folder, verdict, signature }: ShownRun): readonly string[] {
  const findings = findingsOf(verdict);
  const shown = laterFindingToShow(verdict, signature)?.signature;
  const finding = findings.find((one) => signatureOf(one) === shown) ?? findings[0];
  const { pattern, sentences = [], topics = [], sources = [] } = explanationToShow(verdict, signature) ?? {};
  const told = new Set(sources.flatMap((source) => source.sentences));
  const rest = sentences.filter(
    (sentence, at) => !told.has(sentence) && !['fault', 'more'].includes(topics[at]!),
  );

  const [throwing] =
    finding?.checker === 'recovery' ? alwaysThrowingFunctions(new RunFolder(folder).history) : [];
  const name =
    finding?.checker === 'linearizable'
      ? `not linearizable (${pattern ?? finding.kind})`
      : `check ${finding?.checker} failed${pattern === undefined ? '' : ` (${pattern})`}`;
  // The explanation of a stall begins with the last success, and that of a crash does not repeat its error.
  const summary = pattern === 'crash' && finding ? `${finding.kind}.` : elidedSummary(finding?.summary ?? '');
  const [first = summary, ...others] = ['recovery', 'nodes', 'races'].includes(finding?.checker ?? '')
    ? [summary, ...rest]
    : rest;
  const paragraphs =
    throwing === undefined
      ? [`INVALID, ${name}: ${withoutLabel(first, pattern)}`, ...others]
      : [`INVALID. ${sentencesOf(throwing)[0]!.text}`];
  return paragraphs.flatMap((text) => wrapText(printable(text), WIDTH, '  '));
}

/** Removes a leading label such as `stale read: `, because the message's first line already names the kind of violation. */
function withoutLabel(sentence: string, pattern: string | undefined): string {
  const label = [`${pattern}: `, `Finding: ${pattern}: `].find((start) => sentence.startsWith(start));
  return sentence.slice(label?.length ?? 0);
}

function remarkLines(
  report: CampaignReport,
  { shrink }: ShownRun,
  found: FailureGroup | undefined,
): readonly string[] {
  const { reason } = campaignResult(report);
  // One wrong order often has several symptoms in one run.
  const others = report.failures.filter(
    ({ checker, failures }) => checker !== found?.checker || failures[0]?.seed !== found.failures[0]?.seed,
  );
  return [
    ...(reason === undefined ? [] : [reason]),
    ...(report.recorded.some(({ confirmed }) => !confirmed)
      ? ['A seed did not fail again when it was recorded.']
      : []),
    ...(shrink?.changedFrom !== undefined && !shrink.sameFailure
      ? [`Before shrinking, the finding was ${shrink.changedFrom}, which may be another bug.`]
      : []),
    ...clip(
      others.map((group) => `Also found with seed ${group.failures[0]?.seed}: ${signatureOf(group)}`),
      MAX_OTHER_FINDINGS,
    ),
  ].map((line) => printableLine(line));
}

/** For a search that has no run to show. */
function searchLines(report: CampaignReport): readonly string[] {
  const [group] = report.failures;
  if (group === undefined) {
    const [tally, ...reasons] = explorationLines(report, undefined, {});
    return [...reasons, `${tally}, from seed ${report.first}`];
  }

  const { seed, plan } = group.failures[0]!;
  return [
    printableLine(`${group.checker}: ${elidedSummary(group.summary)}`),
    ...(group.excerpt ?? []).slice(0, MAX_ACCOUNT_LINES).map((line) => `  ${printableLine(line)}`),
    ...resultLines(report).slice(0, MAX_ACCOUNT_LINES),
    '',
    `Found with seed ${seed}.${plan === undefined ? '' : ` To run it again: faultline run ${printableLine(formatPathArgument(plan))}`}`,
  ];
}

async function messagesOf(history: string): Promise<readonly RecordedMessage[]> {
  const file = findMessageLog(history);
  const messages: RecordedMessage[] = [];
  if (file !== undefined) for await (const message of readMessages(file)) messages.push(message);
  return messages;
}

function clip(lines: readonly string[], most: number): readonly string[] {
  return lines.length <= most
    ? lines
    : [...lines.slice(0, most - 1), `… and ${plural(lines.length - most + 1, 'more line')}`];
}
