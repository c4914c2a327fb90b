/** Shrinks a simulated run that a search has recorded. */
import type { KnownSignatures } from '../../judge/findings/known.ts';
import { formatProblems, loadCatalogue, loadPlan, type Catalogue, type Plan } from '../../plan/index.ts';
import type { RunOutcome } from '../../run/plan/run.ts';
import { simulatesOwnCode } from '../../run/plan/source/own-code.ts';
import { RunFolder } from '../../store/run-folder.ts';
import { shrinkFirstFailing } from './first-failing.ts';
import type { RecordedShrink } from './record.ts';
import { FINDING_SHRINK_LIMITS } from './limits.ts';
import { storeJson } from '../../store/writer/files.ts';

export interface FoundRun {
  readonly folder: string;
  readonly signature: string | undefined;
  readonly resultsFolder: string;
  /** The findings that the result must not have instead. Undefined if it must have exactly `signature`. */
  readonly known: KnownSignatures | undefined;
}

export interface ShrunkFailure extends RecordedShrink {
  readonly plan: Plan;
  readonly original: Plan;
}

export async function shrinkFoundRun(
  { folder, signature, resultsFolder, known }: FoundRun,
  { signal, onProgress }: { readonly signal: AbortSignal; readonly onProgress: () => void },
): Promise<ShrunkFailure | undefined> {
  const { plan: original, catalogue } = await loadRecordedPlan(folder);
  const shrunk = await shrinkFirstFailing([original], {
    signature,
    original: folder,
    brief: { known },
    catalogue,
    out: resultsFolder,
    jobs: 1,
    budget: FINDING_SHRINK_LIMITS.budget.thread,
    confirmations: 0,
    signal,
    onProgress,
    write: () => undefined,
  });
  return shrunk && { ...shrunk, original };
}

/** Adds the user's lines to the verdict of a run that was recorded without them, because its shrunk run was to be shown. */
export async function nameSourceLines(run: RunOutcome, signal: AbortSignal): Promise<RunOutcome> {
  const { plan } = await loadRecordedPlan(run.folder);
  const { checks, explanation } = run.verdict;
  if (explanation === null || !simulatesOwnCode(plan)) return run;

  const folder = new RunFolder(run.folder);
  const { withSourceLines } = await import('../../run/plan/source/locate.ts');
  const named = await withSourceLines({ plan, history: folder.history, signal }, checks, explanation);
  const verdict = { ...run.verdict, explanation: named };
  storeJson(folder.verdict, verdict);
  return { ...run, verdict };
}

async function loadRecordedPlan(folder: string): Promise<{ plan: Plan; catalogue: Catalogue }> {
  const { plan: file } = new RunFolder(folder);
  const catalogue = await loadCatalogue([file]);
  const loaded = loadPlan(file, {}, catalogue);
  if ('problems' in loaded) throw new Error(formatProblems(loaded.problems));
  return { plan: loaded.plan, catalogue };
}
