/** Finds where a campaign starts: anew, in its own unfinished folder (`--resume`), or from an earlier campaign (`--from`). */
import { existsSync, readFileSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { formatPath } from '../../../platform/text/paths.ts';
import { plural } from '../../../platform/text/text.ts';
import { pathsChangedSince } from '../../store/inputs.ts';
import { isInside, isSafeFile } from '../../store/run-files.ts';
import { campaignFolderAt, findCampaigns, REPORT_NAME } from './find-campaigns.ts';
import { CORPUS_FILE, readCorpus, type SavedCorpus } from './corpus-file.ts';
import { Journal, type JournalHeader } from './journal.ts';
import { hasLock, lockOwner } from './lock.ts';
import { faultlineBuild } from '../../run/plan/environment.ts';
import { secretsOfResults } from '../../secrets/secrets.ts';

/** The copy of the corpus from which a campaign started, for `--resume`. */
export const EARLIER_CORPUS_FILE = 'earlier-corpus.json';

export interface StartRequest extends Pick<SavedCorpus, 'command' | 'subject'> {
  /** The folder that holds the subject's campaigns. */
  readonly parent: string;
  readonly identity: JournalHeader['identity'];
  /** The value of `--seed`. */
  readonly seed: number | undefined;
  readonly resume?: boolean | undefined;
  readonly from?: string | undefined;
}

export interface CampaignStart {
  readonly request: StartRequest;
  /** Undefined if neither the user nor an earlier campaign decides it. */
  readonly firstSeed: number | undefined;
  readonly resumed?: Journal;
  readonly earlier?: SavedCorpus | undefined;
  /** Tells the user where the campaign starts. */
  readonly note?: string;
}

type StartOrProblem = CampaignStart | { readonly problem: string };

export function findStart(request: StartRequest): StartOrProblem {
  if (request.resume === true) return findUnfinished(request);
  return request.from === undefined
    ? { request, firstSeed: request.seed }
    : findEarlier(request.from, request);
}

/** Returns the `--date` of the newest unfinished campaign in `parent`, which must go on with the same clock. */
export function dateOfUnfinished(parent: string): string | undefined {
  const folder = findCampaigns(parent, 1).find(isUnfinished);
  return folder && Journal.readHeader(folder)?.identity['--date']?.toString();
}

/** Chooses the newest unfinished campaign that matches. */
function findUnfinished(request: StartRequest): StartOrProblem {
  const { parent } = request;
  const unfinished = findCampaigns(parent, 1).flatMap((path) => {
    const folder = join(parent, basename(path));
    const head = isUnfinished(folder) ? Journal.readHeader(folder) : undefined;
    return head === undefined ? [] : [{ folder, head, differences: differencesFrom(head, request) }];
  });
  const found = unfinished.find(({ differences }) => differences.length === 0) ?? unfinished[0];
  if (found === undefined) return { problem: `--resume: ${parent} has no unfinished campaign` };
  const { folder, head, differences } = found;
  const mismatch = (reasons: readonly string[]): StartOrProblem => ({
    problem: `--resume: ${folder} belongs to a different campaign: ${reasons.join('; ')}. Omit --resume to start a new one`,
  });
  if (differences.length > 0) return mismatch(differences);
  const owner = lockOwner(folder);
  if (owner !== undefined) return { problem: `--resume: ${folder} is still running, as process ${owner}` };
  const resumed = new Journal(folder, head);
  const [changed] = pathsChangedSince(resumed.inputs).filter((path) => !isInside(parent, path));
  if (changed !== undefined) return mismatch([`${changed} has changed since it began`]);
  const earlier = readCorpus(folder, EARLIER_CORPUS_FILE);
  if (earlier === undefined && head.hasEarlier === true)
    return {
      problem: `--resume: ${join(folder, EARLIER_CORPUS_FILE)} is missing or damaged. Omit --resume to start a new campaign`,
    };
  return {
    request,
    resumed,
    firstSeed: head.seed,
    earlier,
    note: `resuming ${formatPath(folder)}: ${plural(resumed.size, request.command === 'explore' ? 'seed' : 'run')} done`,
  };
}

/** A campaign that was killed after it had saved its report still has its lock. */
function isUnfinished(folder: string): boolean {
  const report = join(folder, REPORT_NAME);
  if (hasLock(folder) || !isSafeFile(folder, report)) return true;
  return /^ *\{?"interrupted": ?true/m.test(readFileSync(report, 'utf8'));
}

function differencesFrom(
  head: JournalHeader,
  { identity, parent, seed = head.seed }: StartRequest,
): string[] {
  // The journal was stored through the filter.
  const shown = secretsOfResults(parent).hideIn(identity);
  const now: Record<string, unknown> = { Faultline: faultlineBuild(), 'the seed': seed, ...shown };
  const before: Record<string, unknown> = {
    Faultline: head.faultline,
    'the seed': head.seed,
    ...head.identity,
  };
  const names = head.faultline === faultlineBuild() ? Object.keys({ ...now, ...before }) : ['Faultline'];
  return names
    .filter((name) => now[name] !== before[name])
    .map(
      (name) =>
        `${name} is ${String(now[name] ?? 'none')}, and ${String(before[name] ?? 'none')} when it began`,
    );
}

/** `from` is the folder of a campaign, or a results folder, in which the subject's newest finished campaign is chosen. */
function findEarlier(from: string, request: StartRequest): StartOrProblem {
  const { command, subject, seed } = request;
  // The results folder does not exist before the first campaign. Any other missing folder is a mistake.
  if (!existsSync(from))
    return isInside(resolve(from), resolve(request.parent))
      ? { request, firstSeed: seed, note: `${from} does not exist yet, so this is the first campaign` }
      : { problem: `--from: there is no folder ${from}` };
  const startFrom = (folder: string, earlier: SavedCorpus): CampaignStart => ({
    request,
    earlier,
    firstSeed: seed ?? earlier.nextSeed,
    note: `starting from ${formatPath(folder)}`,
  });
  const named = campaignFolderAt(from) ?? (existsSync(join(from, CORPUS_FILE)) ? resolve(from) : undefined);
  if (named !== undefined) {
    const earlier = readCorpus(named);
    if (earlier === undefined)
      return {
        problem: `--from: ${from} has no readable ${CORPUS_FILE}: its campaign has not finished, or did not store one`,
      };
    return earlier.command === command
      ? startFrom(named, earlier)
      : { problem: `--from: ${from} is a campaign of ${earlier.command}, not of ${command}` };
  }
  let omission = '';
  for (const folder of findCampaigns(from)) {
    const earlier = readCorpus(folder);
    if (earlier?.command === command && earlier.subject === subject && !earlier.isShard) {
      const start = startFrom(folder, earlier);
      return { ...start, note: start.note + omission };
    }
    // Only the place of a folder without a readable corpus says whose it is.
    if (earlier !== undefined || basename(dirname(folder)) !== basename(request.parent)) continue;
    const file = formatPath(join(folder, CORPUS_FILE));
    if (existsSync(file))
      return {
        problem: `--from: ${file} is damaged, so its findings cannot run again; restore it, or delete it to continue without them`,
      };
    omission ||= `; ${file} does not exist, so the findings of that campaign do not run again`;
  }
  return {
    request,
    firstSeed: seed,
    note: `${from} has no finished campaign of ${subject}, so this is the first${omission}`,
  };
}
