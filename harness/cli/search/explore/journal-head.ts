/** Identifies a campaign in its journal, so that `--resume` continues only the same one. */
import { shardName, type Shard } from '../../../campaign/shards/shard.ts';
import { Journal, type JournalHeader } from '../../../campaign/folder/journal.ts';
import { isSystemPath } from '../../../hosts/system-path.ts';
import { type Plan } from '../../../plan/index.ts';
import { digestOf, digestOfPlan, programVersion } from '../../../campaign/workers/queue/identity.ts';

/** The options that decide what a seed runs. */
export interface SeedSelectionOptions {
  readonly steer: boolean;
  readonly shard?: Shard | undefined;
  readonly variant?: { readonly [dimension: string]: string } | undefined;
}

/** Builds the journal header, which identifies the campaign. */
export function journalHeaderOf(
  plan: Plan,
  { steer, shard, variant }: SeedSelectionOptions,
): Omit<JournalHeader, 'id'> {
  const { seed, system, host } = plan;
  return {
    faultline: programVersion(),
    plan: digestOfPlan({ ...plan, seed: 0 }),
    module: isSystemPath(system.name) ? digestOf(system.name) : undefined,
    seed,
    shard: shard && shardName(shard),
    steer,
    variants:
      variant &&
      Object.entries(variant)
        .map((pair) => pair.join('='))
        .sort()
        .join(' '),
    host,
  };
}

/** Describes how the journal's campaign differs from the current one, or returns undefined if they match. */
export function campaignMismatch(
  journal: Journal,
  plan: Plan,
  options: SeedSelectionOptions,
): string | undefined {
  const now = journalHeaderOf(plan, options);
  const recordedHead = journal.head;
  const differs = (label: string, field: keyof typeof now): readonly string[] =>
    now[field] === recordedHead[field]
      ? []
      : [
          `${label} ${String(now[field] ?? 'none')}, and ${String(recordedHead[field] ?? 'none')} when it began`,
        ];
  const differences = [
    ...differs('Faultline is', 'faultline'),
    ...differs('the plan’s text is', 'plan'),
    ...differs('the code of your system is', 'module'),
    ...differs('the seed is', 'seed'),
    ...differs('the shard is', 'shard'),
    ...differs('steering is', 'steer'),
    ...differs('--variant is', 'variants'),
    ...differs('the host is', 'host'),
  ];
  return differences.length === 0 ? undefined : differences.join('; ');
}
