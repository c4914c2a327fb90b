/** Opens a stored recording of any kind, so that it can run again. */
import { existsSync, readFileSync } from 'node:fs';
import { parseSchedule } from '../../../nemesis/index.ts';
import { SetupError } from '../../../platform/node/setup-error.ts';
import { shellWord } from '../../../platform/text/shell-words.ts';
import { matchesAnySignature, signatureOf, type Finding } from '../../judge/findings/finding.ts';
import { InvalidPlanError, loadCatalogue, loadPlan } from '../../plan/index.ts';
import { withLocalProcedures } from '../../plan/procedures.ts';
import { locateMovedModule } from '../../store/about-run.ts';
import { architectureOf } from '../../migrations/seeds.ts';
import { readVerdict } from '../../store/read-verdict.ts';
import type { RunFolder } from '../../store/run-folder.ts';
import { locateRecording } from './locate.ts';
import { planRecording, type PlanRecording } from './plan-recording.ts';
import type { SeedRecording } from './seed-recording.ts';
import type { WasmRecording } from './wasm-seed.ts';
import { arch, readSummary, type TracerSummary } from '../../../tracer/index.ts';
import { openSeed } from './open-seed.ts';

export type AnyRecording = PlanRecording | SeedRecording;

/** Other options of the command are checked for whether they apply. */
export interface OpenOptions {
  readonly host?: string;
  readonly bin?: string;
  readonly lockstep?: boolean;
  /** Refuses a plan that did not run under the tracer. */
  readonly needsTracer?: boolean;
}

/** Throws `SetupError` or `InvalidPlanError`. The caller closes the recording. */
export async function openRecording(path: string, options: OpenOptions = {}): Promise<AnyRecording> {
  const stored = locateRecording(path, options);
  // With another host or other binaries, the user has asked for a run that differs.
  if (options.host === undefined && options.bin === undefined)
    refuseOtherProcessor(path, stored.kind === 'plan' ? readSummary(stored.run.path) : stored.seed.summary);
  return stored.kind === 'plan' ? openPlanRun(stored.run, path, options) : openSeed(stored.seed, path);
}

function refuseOtherProcessor(path: string, summary: TracerSummary | undefined): void {
  const recorded = summary && architectureOf(summary);
  if (recorded !== undefined && recorded !== arch.name)
    throw new SetupError(
      `${path} was recorded on ${recorded} and cannot run again on ${arch.name}; use an ${recorded} machine, or repeat the search here`,
    );
}

export const isWasm = (recording: AnyRecording): recording is WasmRecording => 'timedReplay' in recording;

async function openPlanRun(
  run: RunFolder,
  path: string,
  { host, bin, lockstep = false, needsTracer }: OpenOptions,
): Promise<PlanRecording> {
  if (needsTracer === true && readSummary(run.path) === undefined)
    throw new SetupError(`${path} was not recorded under the tracer; a program's plan needs --host lockstep`);
  if (!existsSync(run.plan) || !existsSync(run.schedule))
    throw new SetupError(
      `${path} cannot be replayed: expected a run folder with plan.yaml, history.jsonl and schedule.json`,
    );
  const module = locateMovedModule(run.path);
  const set = [
    ...(module !== undefined && module !== 'missing' ? [`system.name=${JSON.stringify(module)}`] : []),
    ...(lockstep ? ['network.lockstep=true'] : []),
  ];
  const overrides = {
    ...(host !== undefined && { host }),
    ...(bin !== undefined && { bin }),
    ...(set.length > 0 && { set }),
  };
  const catalogue = await loadCatalogue([run.plan], overrides);
  const loaded = loadPlan(run.plan, overrides, { ...catalogue, isReplay: true });
  if ('problems' in loaded) throw new InvalidPlanError(loaded.problems);
  const recorded = parseSchedule(readFileSync(run.schedule, 'utf8'));
  if ('problem' in recorded) throw new SetupError(`${run.schedule}: ${recorded.problem}`);
  const read = readVerdict(run.verdict);
  return planRecording({
    run,
    plan: loaded.plan,
    catalogue,
    schedule: withLocalProcedures(recorded.schedule, loaded.plan),
    verdict: 'verdict' in read ? read.verdict : undefined,
  });
}

/** Returns the finding with the given signature, or by default the first. Throws `SetupError` if there is none. */
export function chosenFinding(path: string, findings: readonly Finding[], signature?: string): Finding {
  if (findings.length === 0)
    throw new SetupError(`${path} has no finding; pass the folder of a run that failed`);
  const finding =
    signature === undefined
      ? findings[0]
      : findings.find((one) => matchesAnySignature(one, new Set([signature])));
  if (finding !== undefined) return finding;
  throw new SetupError(
    `--finding: the run has no such finding; it has ${findings.map(signatureOf).map(shellWord).join(', ')}`,
  );
}
