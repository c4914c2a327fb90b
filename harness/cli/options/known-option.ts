/** The option `--known`. */
import { existsSync } from 'node:fs';
import { readKnownSignatures } from '../../judge/findings/known.ts';
import type { Overrides } from '../../plan/index.ts';

export interface KnownOptions {
  /** The file of known findings. */
  readonly known?: string;
  readonly updateKnown?: boolean;
}

export function readKnownOption({
  known,
  updateKnown = false,
}: KnownOptions): ReturnType<typeof readKnownSignatures> {
  if (updateKnown && known === undefined) return { problem: '--update-known requires --known FILE' };
  if (known === undefined || (updateKnown && !existsSync(known))) return { knownSignatures: new Set() };
  const read = readKnownSignatures(known);
  return 'problem' in read ? { problem: `--known: ${read.problem}` } : read;
}

/** Makes runs continue after a violation, unless the user says otherwise. Stopping at a known one would hide new ones. */
export function withContinueOnViolation(overrides: Overrides): Overrides {
  return { ...overrides, set: ['onViolation=continue', ...(overrides.set ?? [])] };
}
