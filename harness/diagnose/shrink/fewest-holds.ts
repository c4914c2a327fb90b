/** Finds the few thread holds that a failure needs, and how short they can be. Serves both plans and commands. */
import type { Hold } from '../../../tracer/index.ts';
import { findBoundary } from './boundary.ts';
import { ddmin } from './ddmin.ts';

/** Runs with these holds. Resolves with those that took place if the failure recurs, and otherwise with undefined. */
export type HoldTrial = (holds: readonly Hold[]) => Promise<readonly Hold[] | undefined>;

/** How many of the last holds are tried alone. */
const MAX_SINGLE_HOLD_TRIALS = 6;
/** How many passes of one site are tried. */
const MAX_SITE_PASSES = 48;
/** Above this many holds, other passes of their sites are tried. */
const SITE_SEARCH_HOLD_THRESHOLD = 3;
/** Holds are not shortened below this, in ms. */
const MIN_HOLD_MS = 0.05;

/**
 * `holds` must make the run fail. The last list for which `trial` succeeds with fewer or shorter holds is the result.
 * With `lineOf`, whole source lines are removed first.
 */
export async function fewestHolds(
  holds: readonly Hold[],
  trial: HoldTrial,
  lineOf?: (hold: Hold) => string,
): Promise<readonly Hold[]> {
  const trialCache = new Map<string, readonly Hold[] | undefined>();
  const attempt: HoldTrial = async (list) => {
    const key = JSON.stringify(list);
    if (!trialCache.has(key)) trialCache.set(key, await trial(list));
    return trialCache.get(key);
  };
  const reducedHolds = await removeHolds(lineOf ? await removeLines(holds, attempt, lineOf) : holds, attempt);
  const moved =
    reducedHolds.length > SITE_SEARCH_HOLD_THRESHOLD ? await moveToOneSite(reducedHolds, attempt) : undefined;
  // Shorter holds disturb each other less, so more of them may have become removable.
  return removeHolds(await shortenHolds(moved ?? reducedHolds, attempt), attempt);
}

/** A test that repeats one race has hundreds of holds on a few lines, and removing any one of them moves the later ones. */
async function removeLines(
  holds: readonly Hold[],
  attempt: HoldTrial,
  lineOf: (hold: Hold) => string,
): Promise<readonly Hold[]> {
  const fails = async (list: readonly Hold[]): Promise<boolean> => (await attempt(list)) !== undefined;
  if (holds.length <= MAX_SINGLE_HOLD_TRIALS || (await fails([]))) return holds;
  // Removing holds from the end moves no other, so the last that must stay is probably at the race.
  const last = await findBoundary(0, holds.length, (count) => fails(holds.slice(0, count)));
  const needed = holds.slice(0, last + 1);
  const decisive = holds[last]!;
  const onLines = (lines: readonly string[]): readonly Hold[] =>
    needed.filter((hold) => lines.includes(lineOf(hold)));
  for (const list of [[decisive], onLines([lineOf(decisive)])]) if (await fails(list)) return list;
  return onLines(await ddmin([...new Set(needed.map(lineOf))], (lines) => fails(onLines(lines))));
}

async function removeHolds(holds: readonly Hold[], attempt: HoldTrial): Promise<readonly Hold[]> {
  if (holds.length === 0 || (await attempt([])) !== undefined) return [];
  // A failure often follows its cause at once.
  for (const hold of holds.slice(-MAX_SINGLE_HOLD_TRIALS).toReversed())
    if ((await attempt([hold])) !== undefined) return [hold];
  return ddmin(holds, async (keptHolds) => (await attempt(keptHolds)) !== undefined);
}

/**
 * Most holds that cannot be removed only shift the timing, so that one later hold meets the other thread. The same site
 * then fails alone at another pass. Returns undefined if no site does with fewer holds.
 */
async function moveToOneSite(
  holds: readonly Hold[],
  attempt: HoldTrial,
): Promise<readonly Hold[] | undefined> {
  const longest = Math.max(...holds.map((hold) => hold.for));
  const bySite = new Map(holds.toReversed().map((hold) => [`${hold.node} ${hold.binary} ${hold.at}`, hold]));
  let best: readonly Hold[] | undefined;
  for (const hold of bySite.values()) {
    const variants = [...new Set([hold.for, longest])].map((duration) =>
      Array.from({ length: MAX_SITE_PASSES }, (_, index) => ({
        ...hold,
        from: 0,
        pass: index + 1,
        for: duration,
      })),
    );
    for (const atEveryPass of variants) {
      const held = await attempt(atEveryPass);
      if (held === undefined) continue;
      for (const single of variants.flat()) if ((await attempt([single])) !== undefined) return [single];
      const reducedHolds = await removeHolds(held, attempt);
      if (reducedHolds.length < (best ?? holds).length) best = reducedHolds;
      if (reducedHolds.length <= SITE_SEARCH_HOLD_THRESHOLD) return best;
    }
  }
  return best;
}

async function shortenHolds(holds: readonly Hold[], attempt: HoldTrial): Promise<readonly Hold[]> {
  let keptHolds = holds;
  for (const index of holds.keys()) {
    // A failure can skip a duration, as when it depends on the phase of a loop, so the shortest are tried first.
    for (let duration = MIN_HOLD_MS; duration < keptHolds[index]!.for; duration *= 2) {
      const shorter = keptHolds.with(index, { ...keptHolds[index]!, for: duration });
      if ((await attempt(shorter)) !== undefined) keptHolds = shorter;
    }
  }
  return keptHolds;
}
