/** Keeps a campaign from falling silent during work that reports no progress of its own. */

/** Interval in ms for updating progress, even if nothing finishes. */
export const TICK_MS = 1000;

export interface WaitListener {
  /** Called every second with what is awaited, and at the end with undefined. */
  onWait(activity: string | undefined): void;
}

/** `activity` is a phrase such as `recording seed 7`. */
export async function whileWaiting<Result>(
  activity: string | (() => string),
  listener: WaitListener,
  work: Result | Promise<Result>,
): Promise<Result> {
  let ticks = 0;
  const timer = setInterval(() => {
    const seconds = (++ticks * TICK_MS) / 1000;
    listener.onWait(`${typeof activity === 'string' ? activity : activity()} (${seconds} s)`);
  }, TICK_MS);

  try {
    return await work;
  } finally {
    clearInterval(timer);
    if (ticks > 0) listener.onWait(undefined);
  }
}
