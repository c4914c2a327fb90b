/** Passes everything that leaves a run through the filter of secrets: its events, its error, its verdict and its files. */
import { runsPrograms, type Plan } from '../../plan/index.ts';
import { mapStrings } from '../../secrets/kept.ts';
import { secretsOf, type Secrets } from '../../secrets/secrets.ts';
import type { RunFolder } from '../../store/run-folder.ts';
import { StorageError } from '../../store/storage-error.ts';
import type { RunVerdict } from '../../store/verdict.ts';
import type { RunOptions } from './executor.ts';
import { StagedRun } from './staged-run.ts';

export interface FilteredOptions extends RunOptions {
  readonly secrets: Secrets;
  /** Starts an attempt of the run, and discards the one before. */
  readonly stage: (stored: RunFolder) => StagedRun;
}

export async function hidingSecrets<Result>(
  plan: Plan,
  options: RunOptions,
  run: (options: FilteredOptions) => Promise<Result>,
): Promise<Result> {
  const secrets = secretsOf(plan);
  const listed = JSON.stringify(plan.workload.requests ?? []);
  let staged: StagedRun | undefined;
  const stage = (stored: RunFolder): StagedRun => {
    staged?.discard();
    return (staged = new StagedRun(stored, secrets, runsPrograms(plan.host)));
  };
  const relocate = (text: string): string => staged?.relocate(text) ?? text;
  const onEvent: RunOptions['onEvent'] = (event) => {
    if (event.kind === 'secret' && event.name !== undefined)
      return secrets.addNamed(event.name, event.secret);
    // A reply may repeat a part of a request's path, which names the scenario.
    if (event.kind === 'secret')
      return listed.includes(event.secret) ? undefined : secrets.issued.add(event.secret);
    if (event.kind === 'started') return options.onEvent(event);
    options.onEvent(secrets.hideIn(event.kind === 'notice' ? mapStrings(event, relocate) : event));
  };

  try {
    const result = await run({ ...options, secrets, stage, onEvent });
    staged?.finish();
    return result;
  } catch (thrown) {
    const error = staged?.explain(thrown) ?? thrown;
    try {
      staged?.finish();
      secrets.hideInThrown(error, relocate);
    } catch (unstored) {
      // The run's own error comes first, and its paths still lead to the raw folder.
      secrets.hideInThrown(error);
      if (error instanceof StorageError) throw unstored;
      options.onEvent({ kind: 'notice', text: (unstored as StorageError).message });
    }
    throw error;
  }
}

/** Omits a command that sets a secret, because with `***` it would run another plan. `replay` reads the stored plan. */
export function hideInVerdict(verdict: RunVerdict, secrets: Secrets): RunVerdict {
  const reproduce = verdict.reproduce.filter(
    (line) => !line.includes(' --set ') || secrets.hide(line) === line,
  );
  return { ...secrets.hideIn(verdict), plan: verdict.plan, reproduce };
}
