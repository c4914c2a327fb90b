/** The effect of `--known` on the plans of a command. */
import type { Overrides } from '../../plan/index.ts';

/** Makes runs continue after a violation, unless the user says otherwise. Stopping at a known one would hide new ones. */
export function withContinueOnViolation(overrides: Overrides): Overrides {
  return { ...overrides, set: ['onViolation=continue', ...(overrides.set ?? [])] };
}
