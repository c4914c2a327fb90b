/** Adds to the explanation of a shrunk run the lines of JavaScript or Python that send the requests which it names. */
import { rmSync } from 'node:fs';
import { withCode } from '../../judge/story/narrator.ts';
import type { Plan } from '../../plan/index.ts';
import { runPlanWithoutChecking, type RunOutcome } from '../../run/plan/run.ts';
import { readRequests } from '../../store/requests.ts';
import { RunFolder } from '../../store/run-folder.ts';
import { storeJson } from '../../store/writer/files.ts';

/** Finding origins changes the schedule, so it takes a run of its own, and requests are matched by name. */
export async function withRequestLines(
  outcome: RunOutcome,
  plan: Plan,
  resultsFolder: string,
  signal: AbortSignal,
): Promise<RunOutcome> {
  const { explanation } = outcome.verdict;
  const names = [...new Set(readRequests(outcome.folder).map(({ name }) => name))].filter((name) =>
    explanation?.sentences.some((sentence) => sentence.includes(`\`${name}\``)),
  );
  if (!explanation || names.length === 0 || signal.aborted) return outcome;
  let rerun: string | undefined;
  // The finding stands without its lines.
  await runPlanWithoutChecking(
    { ...plan, settle: 1000, holds: { list: [], findsOrigins: true } },
    {
      resultsFolder,
      signal,
      isLatest: false,
      reproduce: () => [],
      onEvent: (event) => void (event.kind === 'started' && (rerun = event.folder)),
    },
  ).catch(() => undefined);
  if (rerun === undefined) return outcome;
  const requests = readRequests(rerun);
  rmSync(rerun, { recursive: true, force: true, maxRetries: 3 });
  const origins = new Map<string, readonly string[]>();
  for (const name of names) {
    const lines = new Set(requests.flatMap((request) => (request.name === name && request.origin) || []));
    if (lines.size > 0) origins.set(name, [...lines]);
  }
  if (origins.size === 0) return outcome;
  const verdict = {
    ...outcome.verdict,
    explanation: withCode(explanation, [{ kind: 'origins', byName: origins }]),
  };
  const folder = new RunFolder(outcome.folder);
  storeJson(folder.verdict, verdict);
  return { ...outcome, verdict };
}
