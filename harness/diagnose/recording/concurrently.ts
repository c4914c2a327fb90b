/** Runs independent experiments side by side. */
import pLimit from 'p-limit';

/** Rejects only when all calls have ended, so that the caller can close the recording that they use. */
export async function mapConcurrently<Item, Result>(
  items: readonly Item[],
  jobs: number,
  run: (item: Item, index: number) => Promise<Result>,
): Promise<Result[]> {
  const whenFree = pLimit(jobs);
  const results = items.map((item, index) => whenFree(run, item, index));
  await Promise.allSettled(results);
  return Promise.all(results);
}
