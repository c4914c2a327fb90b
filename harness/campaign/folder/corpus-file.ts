/**
 * `corpus.json` is what a finished campaign hands to the next: some cases of each finding, and the parents of its search.
 * It refers to no other file, and names no program, so it applies to a changed build in another place.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { z } from 'zod';
import { signatureOf } from '../../judge/findings/finding.ts';
import { isSafeFile } from '../../store/run-files.ts';
import { storeFile } from '../../store/writer/files.ts';

export const CORPUS_FILE = 'corpus.json';
/** A changed program runs a seed in another order, so one case is a weak test of a finding. */
export const CASES_PER_FINDING = 3;

const corpusSchema = z.object({
  command: z.enum(['explore', 'exec', 'go-test']),
  /** The name of the plan, the command or the package. */
  subject: z.string(),
  /** Set for one shard of a campaign, whose findings are incomplete. */
  isShard: z.boolean().default(false),
  /** The seed after the last that the campaign reached. */
  nextSeed: z.int().min(0),
  /** Each command has its own form of a case. */
  findings: z.array(
    z.object({
      checker: z.string(),
      kind: z.string(),
      summary: z.string(),
      cases: z.array(z.unknown()),
      /** The number of campaigns in a row that have rerun it without seeing it. */
      misses: z.int().min(0).optional(),
    }),
  ),
  parents: z.array(z.unknown()),
  /** The share of the seeds that reached each feature, except the rarest. */
  features: z.record(z.string(), z.number().min(0).max(1)),
});

export type SavedCorpus = z.infer<typeof corpusSchema>;
export type SavedFinding = SavedCorpus['findings'][number];

export function saveCorpus(folder: string, corpus: SavedCorpus, name = CORPUS_FILE): void {
  storeFile(join(folder, name), `${JSON.stringify(corpus)}\n`);
}

/** Returns undefined if the file is missing or damaged. */
export function readCorpus(folder: string, name = CORPUS_FILE): SavedCorpus | undefined {
  const file = join(folder, name);
  try {
    return isSafeFile(folder, file) ? corpusSchema.parse(JSON.parse(readFileSync(file, 'utf8'))) : undefined;
  } catch {
    return undefined;
  }
}

/** Combines the corpora of shards. Requires at least one. */
export function mergedCorpus(corpora: readonly SavedCorpus[]): SavedCorpus {
  const findings = new Map<string, SavedFinding>();
  for (const finding of corpora
    .flatMap((corpus) => corpus.findings)
    .sort((a, b) => (a.misses ?? 0) - (b.misses ?? 0))) {
    const first = findings.get(signatureOf(finding));
    const cases = [...(first?.cases ?? []), ...finding.cases].slice(0, CASES_PER_FINDING);
    findings.set(signatureOf(finding), { ...(first ?? finding), cases });
  }
  const features: Record<string, number> = {};
  for (const [name, share] of corpora.flatMap((corpus) => Object.entries(corpus.features)))
    features[name] = Math.min(1, (features[name] ?? 0) + share / corpora.length);
  // The next campaign may take only the first parents, so alternate between the shards.
  const parents = corpora
    .flatMap((corpus) => [...corpus.parents.entries()])
    .sort(([a], [b]) => a - b)
    .map(([, parent]) => parent);
  const nextSeed = Math.max(...corpora.map((corpus) => corpus.nextSeed));
  return { ...corpora[0]!, isShard: false, nextSeed, findings: [...findings.values()], parents, features };
}
