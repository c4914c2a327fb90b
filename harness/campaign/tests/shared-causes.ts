/** Chooses the run that explains each finding of `exec`, and groups the findings that have one cause. */
import { basename, dirname } from 'node:path';
import { signatureOf } from '../../judge/findings/finding.ts';
import type { TestCase } from '../../run/command/engine.ts';
import type { CommandDetails } from '../../run/command/subject.ts';
import type { Cause, CauseFrame, RaceStep } from '../../store/cause.ts';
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
}

/** A run is examined for its first finding, and a test that ran alone is the quickest to examine. */
export function examplesOf<Details extends Run>(
  report: CampaignReport,
  results: readonly Details[],
): readonly Example<Details>[] {
  return testFindings(report).flatMap((finding) => {
    const outputs = new Set(finding.failures.map(({ output }) => output));
    const rank = ({ findings, selection }: Run): number =>
      2 * Number(signatureOf(findings[0]!) !== signatureOf(finding)) + Number(selection?.only === undefined);
    const runs = results.filter(({ output }) => output !== undefined && outputs.has(output));
    return finding.isKnown || runs.length === 0
      ? []
      : { finding, runs: runs.sort((a, b) => rank(a) - rank(b)) };
  });
}

export function groupByCause<Details extends Run>(
  examples: readonly Example<Details>[],
  causeOf: (run: Details) => Cause | undefined,
): readonly SharedCause<Details>[] {
  const groups = new Map<string | Details, SharedCause<Details>>();
  for (const { finding, runs } of examples) {
    const run = runs[0]!;
    const cause = causeOf(run);
    const hasExplained = ({ findings }: Run): boolean =>
      findings.some((one) => signatureOf(one) === cause?.signature);
    // A further failure of the same test that never occurs by itself is a consequence.
    const applies =
      cause?.signature === signatureOf(finding) ||
      (run.selection?.only !== undefined && runs.every(hasExplained));
    const name = cause !== undefined && applies ? nameOf(cause) : undefined;
    const group = groups.get(name ?? run) ?? { name, run, findings: [] };
    groups.set(name ?? run, { ...group, findings: [...group.findings, finding] });
  }
  return [...groups.values()];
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
    const first = group.failures.find(({ output }) => output === example?.runs[0]!.output);
    if (example === undefined || first === undefined) return group;
    const failures = [
      { ...first, folder: dirname(first.output!) },
      ...group.failures.filter((other) => other !== first),
    ];
    const cause = causes.find(({ findings }) => findings.includes(example.finding))?.name;
    return withExample({ ...group, failures, cause }, rerunCommand);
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
  return `the race ${places}${owner === undefined || sides.some((side) => side.function === owner) ? '' : `, below ${owner}`}`;
}

/** Different races may use the same accessors, so the innermost function that spans both steps of a thread counts too. */
function interruptedFunction(steps: readonly RaceStep[]): string | undefined {
  const [first, last] = [steps[0], steps.at(-1)];
  if (first === undefined || first.actor !== last?.actor) return undefined;
  return first.stack.find((frame) => last.stack.some((other) => other.function === frame.function))?.function;
}

function placeOf({ function: name, file, line, address }: CauseFrame): string {
  const place = file === undefined ? address : `${basename(file)}:${line}`;
  return name === undefined ? `at ${place}` : `in ${name} (${place})`;
}
