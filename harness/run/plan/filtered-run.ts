/** Passes everything that leaves a run through the filter of secrets: its events, its error, its verdict and its files. */
import type { Plan } from '../../plan/index.ts';
import { hideInRunFiles, markUnfiltered } from '../../secrets/run-files.ts';
import { secretsOf, type Secrets } from '../../secrets/secrets.ts';
import type { RunVerdict } from '../../store/verdict.ts';
import type { RunOptions } from './executor.ts';

/** The folders that have not been filtered yet. A second Ctrl-C exits without waiting for their runs. */
const unfiltered = new Map<Secrets, string>();

function filterAllFolders(): void {
  for (const [secrets, folder] of unfiltered) hideInRunFiles(folder, secrets);
}

export async function hidingSecrets<Result>(
  plan: Plan,
  options: RunOptions,
  run: (options: RunOptions & { readonly secrets: Secrets }) => Promise<Result>,
): Promise<Result> {
  const secrets = secretsOf(plan);
  const listed = JSON.stringify(plan.workload.requests ?? []);
  const onEvent: RunOptions['onEvent'] = (event) => {
    // A reply may repeat a part of a request's path, which names the scenario.
    if (event.kind === 'secret')
      return listed.includes(event.secret) ? undefined : secrets.issued.add(event.secret);
    if (event.kind !== 'started') return options.onEvent(secrets.hideIn(event));
    if (unfiltered.size === 0) process.on('exit', filterAllFolders);
    unfiltered.set(secrets, event.folder);
    markUnfiltered(event.folder);
    options.onEvent(event);
  };

  try {
    return await run({ ...options, secrets, onEvent });
  } catch (error) {
    // The message of some errors is only a getter.
    if (error instanceof Error)
      for (const member of ['message', 'stack'] as const)
        Reflect.set(error, member, secrets.hide(error[member] ?? ''));
    throw error;
  } finally {
    const folder = unfiltered.get(secrets);
    unfiltered.delete(secrets);
    if (unfiltered.size === 0) process.off('exit', filterAllFolders);
    if (folder !== undefined) hideInRunFiles(folder, secrets);
  }
}

/** Omits a command that sets a secret, because with `***` it would run another plan. `replay` reads the stored plan. */
export function hideInVerdict(verdict: RunVerdict, secrets: Secrets): RunVerdict {
  const reproduce = verdict.reproduce.filter(
    (line) => !line.includes(' --set ') || secrets.hide(line) === line,
  );
  return { ...secrets.hideIn(verdict), plan: verdict.plan, reproduce };
}
