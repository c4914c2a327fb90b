/** Exit codes. They match Jepsen's, so that scripts written for Jepsen keep working. */
export const EXIT = {
  /** Every verdict matched the plan's `expect`, or the checked history is valid. */
  met: 0,
  /** A violation was found, or an expected violation was not found. */
  violated: 1,
  /** The result is inconclusive. */
  unknown: 2,
  /** Interrupted by Ctrl-C: 128 + SIGINT, as in shells. */
  interrupted: 130,
  /** Invalid arguments or plan; nothing was started. */
  usage: 254,
  /** Internal error. */
  harness: 255,
} as const;

export type ExitCode = (typeof EXIT)[keyof typeof EXIT];

/** Returns the most severe code: usage, then interrupted, violated, internal error, unknown and success. */
export function worstExit(codes: readonly ExitCode[]): ExitCode {
  const order: readonly ExitCode[] = [
    EXIT.usage,
    EXIT.interrupted,
    EXIT.violated,
    EXIT.harness,
    EXIT.unknown,
    EXIT.met,
  ];
  return order.find((code) => codes.includes(code)) ?? EXIT.met;
}
