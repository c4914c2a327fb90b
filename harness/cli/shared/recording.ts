/** Opens a recorded run for the commands that run it again. Each function prints the reason before it returns undefined. */
import { chalkStderr } from 'chalk';
import { existsSync, readFileSync, realpathSync } from 'node:fs';
import { join } from 'node:path';
import { parseSchedule } from '../../../nemesis/index.ts';
import { signatureOf, type Finding } from '../../judge/findings/finding.ts';
import { OUTPUT_FILE, readSummary } from '../../../tracer/index.ts';
import { lockstepAvailability } from '../../hosts/programs/lockstep/support.ts';
import { findingsOf } from '../../judge/findings.ts';
import { formatProblems, loadCatalogue, loadPlan } from '../../plan/index.ts';
import { determineCommandOutcome } from '../../run/command/command-findings.ts';
import { readCommand } from '../../run/command/saved-command.ts';
import { locateMovedModule } from '../../store/about-run.ts';
import { findRunFolder, RunFolder } from '../../store/run-folder.ts';
import { runVerdictSchema, type RunVerdict } from '../../store/verdict.ts';
import type { RecordedCommand } from '../../diagnose/why/command-subject.ts';
import type { RecordedPlan } from '../../diagnose/why/plan-subject.ts';
import { shellWord } from '../../../platform/text/shell-words.ts';
import { printError, stderr } from '../output.ts';
import { confirmConnection } from './consent.ts';

export interface OpenOptions {
  readonly yes?: boolean;
  readonly host?: string;
  readonly bin?: string;
  readonly lockstep?: boolean;
}

export interface OpenedPlan extends Omit<RecordedPlan, 'verdict' | 'finding'> {
  /** Undefined if the run was killed before it had one. */
  readonly verdict: RunVerdict | undefined;
  readonly findings: readonly Finding[];
}

export interface OpenedCommand extends Omit<RecordedCommand, 'finding'> {
  readonly findings: readonly Finding[];
}

export async function openPlanRun(path: string, options: OpenOptions): Promise<OpenedPlan | undefined> {
  const found = findRunFolder(path);
  if (found === undefined || !existsSync(found.plan) || !existsSync(found.schedule))
    return printRefusal(
      `${path} cannot be replayed: expected a run folder with plan.yaml, history.jsonl and schedule.json`,
    );
  const { host, bin, lockstep = false } = options;
  const module = locateMovedModule(found.path);
  const set = [
    ...(module !== undefined && module !== 'missing' ? [`system.name=${JSON.stringify(module)}`] : []),
    ...(lockstep ? ['network.lockstep=true'] : []),
  ];
  const overrides = {
    ...(host !== undefined && { host }),
    ...(bin !== undefined && { bin }),
    ...(set.length > 0 && { set }),
  };
  const catalogue = await loadCatalogue([found.plan], overrides);
  const loaded = loadPlan(found.plan, overrides, { ...catalogue, isReplay: true });
  if ('problems' in loaded) {
    stderr.block(formatProblems(loaded.problems, chalkStderr));
    return undefined;
  }
  const recorded = parseSchedule(readFileSync(found.schedule, 'utf8'));
  if ('problem' in recorded) return printRefusal(`${found.schedule}: ${recorded.problem}`);
  if (!(await confirmConnection(loaded.plan, options.yes))) return undefined;
  // The path may be the link `latest`, which will point to the next run.
  const run = new RunFolder(realpathSync(found.path));
  const verdict = verdictOf(run);
  const findings = verdict === undefined ? [] : findingsOf(verdict);
  return { run, plan: loaded.plan, catalogue, schedule: recorded.schedule, verdict, findings };
}

export async function openCommandSeed(path: string): Promise<OpenedCommand | undefined> {
  const folder = realpathSync(path);
  const [command, summary, availability] = [
    readCommand(folder),
    readSummary(folder),
    await lockstepAvailability(),
  ];
  if (!availability.available) return printRefusal(`exec is not available: ${availability.why}`);
  if (command === undefined) return printRefusal(`${path}: command.json is damaged`);
  if (summary === undefined) return printRefusal(`${path}: lockstep.json is missing or damaged`);
  if (!existsSync(command.cwd))
    return printRefusal(
      `${path}: its command ran in ${command.cwd}, which is gone; run this command inside a copy of that project`,
    );
  const ended = { end: summary.end, folder, outputFile: join(folder, OUTPUT_FILE) };
  return {
    folder,
    command,
    summary,
    findings: determineCommandOutcome(ended, command.settings.timeout, true).findings,
  };
}

/** Returns the finding with the signature `requestedSignature`, or by default the first. */
export function chosenFinding(
  path: string,
  findings: readonly Finding[],
  requestedSignature?: string,
): Finding | undefined {
  if (findings.length === 0)
    return printRefusal(`${path} has no finding; pass the folder of a run that failed`);
  const signatures = findings.map(signatureOf);
  return (
    findings[requestedSignature === undefined ? 0 : signatures.indexOf(requestedSignature)] ??
    printRefusal(`--finding: the run has no such finding; it has ${signatures.map(shellWord).join(', ')}`)
  );
}

function verdictOf(run: RunFolder): RunVerdict | undefined {
  try {
    return runVerdictSchema.safeParse(JSON.parse(readFileSync(run.verdict, 'utf8'))).data;
  } catch {
    return undefined;
  }
}

function printRefusal(problem: string): undefined {
  printError(problem);
  return undefined;
}
