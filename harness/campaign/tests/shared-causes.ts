/** Chooses the run that explains each finding of `exec`, and groups the findings that have one cause. */
import { dirname } from 'node:path';
import { formatFrame, shortName } from '../../../tracer/index.ts';
import type { ExplainedFindings } from '../../diagnose/cause/explain-findings.ts';
import type { ExplainedSeed } from '../../diagnose/cause/explain-seed.ts';
import { signatureOf } from '../../judge/findings/finding.ts';
import type { TestCase } from '../../run/command/engine.ts';
import type { CommandDetails } from '../../run/command/subject.ts';
import { testOf } from '../../run/runners/findings/failure-findings.ts';
import { explains, type Cause, type CauseFrame, type RaceStep } from '../../store/cause.ts';
import type { FailureGroup } from '../report/failures.ts';
import type { CampaignReport } from '../report/report.ts';
import { testFindings } from './test-findings.ts';
import { withExample } from './test-report.ts';

type Run = Pick<CommandDetails, 'findings' | 'output' | 'selection'>;

export interface Example<Details extends Run = CommandDetails> {
  readonly finding: FailureGroup;
  /** All runs with the finding. The first is the one to examine. */
  readonly runs: readonly Details[];
}

export interface SharedCause<Details extends Run = CommandDetails> {
  /** Undefined if no cause was proven. Such findings are only listed together because one run shows them. */
  readonly name: string | undefined;
  readonly findings: readonly FailureGroup[];
  readonly run: Details;
  readonly explanation: ExplainedSeed;
}

const OTHER_FINDING: ExplainedSeed = { lack: 'other finding' };

/** The first finding of a run is no consequence of another, and a short run of one test is the quickest to examine. */
export function examplesOf<Details extends Run & Pick<CommandDetails, 'steps'>>(
  report: CampaignReport,
  results: readonly Details[],
): readonly Example<Details>[] {
  return testFindings(report).flatMap((finding) => {
    const outputs = new Set(finding.failures.map(({ output }) => output));
    const rank = ({ findings, selection }: Run): number =>
      2 * Number(signatureOf(findings[0]!) !== signatureOf(finding)) + Number(selection?.only === undefined);
    const lengthOf = ({ selection, steps }: Details): number =>
      selection === undefined ? 0 : Math.floor(Math.log2(steps));
    const runs = results.filter(({ output }) => output !== undefined && outputs.has(output));
    return finding.isKnown || runs.length === 0
      ? []
      : { finding, runs: runs.sort((a, b) => rank(a) - rank(b) || lengthOf(a) - lengthOf(b)) };
  });
}

/** Returns what a test has printed, without its name. Empty unless the finding is a failed test. */
const messageOf = (finding: FailureGroup): string => finding.kind.slice(testOf(finding)?.length ?? Infinity);

/** Returns the examples whose message an earlier one has too, as the rows of a table do. They rarely show a new cause. */
export function repeatedExamples<One extends Pick<Example, 'finding'>>(
  examples: readonly One[],
): ReadonlySet<One> {
  const messages = examples.map(({ finding }) => messageOf(finding));
  return new Set(examples.filter((_, nth) => messages[nth] !== '' && messages.indexOf(messages[nth]!) < nth));
}

export function groupByCause<Details extends Run>(
  examples: readonly Example<Details>[],
  explanationOf: (run: Details) => ExplainedFindings,
): readonly SharedCause<Details>[] {
  const groups = new Map<string | Cause, SharedCause<Details>>();
  for (const { finding, runs } of examples) {
    const run = runs[0]!;
    const signature = signatureOf(finding);
    const explanation = explanationOf(run);
    const causes = [explanation.cause, ...(explanation.furtherCauses ?? [])];
    const cause = causes.find((one) => one && explains(one, signature));
    // What was found out about one failure of a run must not appear below another.
    const isMain =
      cause === explanation.cause &&
      (cause !== undefined || explanation.preserved?.includes(signature) !== false);
    const name = cause && nameOf(cause);
    const key = name ?? cause ?? `${isMain} ${run.output}`;
    const { shrunk, lack } = isMain ? explanation : OTHER_FINDING;
    const group = groups.get(key) ?? { name, run, findings: [], explanation: { cause, shrunk, lack } };
    groups.set(key, { ...group, findings: [...group.findings, finding] });
  }
  return [...groups.values()].sort((a, b) => Number(!a.explanation.cause) - Number(!b.explanation.cause));
}

/**
 * Groups what a reader needs to see explained only once: all failures of timing, and the failures without a cause whose
 * tests print the same message. Each race stays alone. A failure that there was no time to explain joins those of timing if
 * one of them has its message.
 */
export function groupByKind<Details extends Run>(
  causes: readonly SharedCause<Details>[],
): readonly (readonly SharedCause<Details>[])[] {
  const groups = new Map<string | object, readonly SharedCause<Details>[]>();
  const timingMessages = causes.flatMap(({ findings, explanation }) =>
    explanation.cause?.kind === 'timing' ? findings.map(messageOf).filter(Boolean) : [],
  );
  const resemblesTiming = ({ findings, explanation: { cause, shrunk, lack } }: SharedCause<Run>): boolean =>
    cause === undefined &&
    (lack === undefined ? shrunk === undefined : lack === 'unfinished' || lack === 'other finding') &&
    findings.length > 0 &&
    findings.every((finding) => timingMessages.includes(messageOf(finding)));
  for (const shared of causes) {
    const key = resemblesTiming(shared) ? 'timing' : (kindOf(shared) ?? shared);
    groups.set(key, [...(groups.get(key) ?? []), shared]);
  }
  return [...groups.values()];
}

function kindOf({ findings, explanation: { cause, shrunk } }: SharedCause<Run>): string | undefined {
  if (cause !== undefined) return cause.kind === 'timing' ? 'timing' : undefined;
  // The holds that remain are all that explains such a failure.
  if (shrunk?.isMinimal === true && shrunk.held.length > 0) return undefined;
  const [message, ...others] = new Set(findings.map(messageOf));
  return others.length === 0 && message !== '' ? message : undefined;
}

/** Gives each finding its cause, and makes the run that was examined its first. */
export function withCauses(
  report: CampaignReport,
  examples: readonly Example[],
  causes: readonly SharedCause[],
  rerunCommand: (testCase: TestCase) => string,
): CampaignReport {
  const explain = (group: FailureGroup): FailureGroup => {
    const example = examples.find(({ finding }) => finding.failures === group.failures);
    if (example === undefined) return group;
    const { seed, selection, output, holdsFrom } = example.runs[0]!;
    // A run of the failed test alone may have been added after the search.
    const first = group.failures.find((one) => one.output === output) ?? {
      seed,
      output: output!,
      ...(selection && { selection }),
    };
    const failures = [
      { ...first, folder: dirname(first.output!) },
      ...group.failures.filter((other) => other !== first),
    ];
    const cause = causes.find(({ findings }) => findings.includes(example.finding))?.name;
    const explained = withExample({ ...group, failures, cause }, rerunCommand);
    // The report's command must work without the results, which a run with listed holds needs.
    return holdsFrom === undefined ? explained : { ...explained, repeat: group.repeat };
  };
  return { ...report, failures: report.failures.map(explain) };
}

/** Names a cause without what differs between the tests that it breaks. */
function nameOf(cause: Cause): string | undefined {
  if (cause.kind === 'timing') return cause.timer.stack[0] && `the timer ${placeOf(cause.timer.stack[0])}`;
  const sides = cause.steps.filter(({ isSwapped }) => isSwapped).map(({ stack }) => stack[0]);
  if (!sides.every((side) => side !== undefined)) return undefined;
  const owner = interruptedFunction(cause.steps);
  const places = [...new Set(sides.map(placeOf))].sort().join(' and ');
  return `the race ${places}${owner === undefined || sides.some((side) => side.function === owner) ? '' : `, below ${shortName(owner)}`}`;
}

/** Different races may use the same accessors, so the innermost function that spans both steps of a thread counts too. */
function interruptedFunction(steps: readonly RaceStep[]): string | undefined {
  const first = steps[0];
  const last = steps.at(-1);
  if (first === undefined || first.actor !== last?.actor) return undefined;
  return first.stack.find((frame) => last.stack.some((other) => other.function === frame.function))?.function;
}

const placeOf = (frame: CauseFrame): string =>
  `${frame.function === undefined ? 'at' : 'in'} ${formatFrame(frame)}`;
