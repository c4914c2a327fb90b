/** What experiments have shown to be the cause of a seed's failure. It is also the `cause` in JSON output. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { z } from 'zod';
import { isSafeFile } from './run-files.ts';
import { storeJson } from './writer/files.ts';

const CAUSE_FILE = 'cause.json';

const frameSchema = z.object({
  function: z.string().optional(),
  file: z.string().optional(),
  line: z.int().optional(),
  address: z.string(),
});
/** The program's own frames, innermost first. */
const stackSchema = z.array(frameSchema).readonly();

const stepSchema = z.object({
  /** Such as `thread 2` or `goroutine 7`. */
  actor: z.string(),
  /** Such as `reads balance` or `calls close(3)`. */
  action: z.string(),
  stack: stackSchema,
  /** Set if the step is only known to lie between its stack and this place. */
  before: frameSchema.optional(),
  /** Set for the two steps that the proof swaps. */
  isSwapped: z.boolean(),
  /** Set if the run ended before the step. */
  isMissed: z.boolean().optional(),
});

/** Of `runs` schedules, how many had the failure, and how many had it or another after the change. */
const proofSchema = z.object({
  runs: z.int(),
  failed: z.int(),
  failedWithChange: z.int(),
  failedOtherwise: z.int(),
  /** The signatures of the run's other findings that the change removes as well. */
  alsoRemoves: z.array(z.string()).readonly().optional(),
});

export const causeSchema = z.discriminatedUnion('kind', [
  z.object({
    kind: z.literal('race'),
    signature: z.string(),
    /** What both sides use, if that could be seen. */
    object: z.string().optional(),
    steps: z.array(stepSchema).readonly(),
    proof: proofSchema,
  }),
  z.object({
    kind: z.literal('timing'),
    signature: z.string(),
    /** Durations are in ms. The proof lets the timer last for `lengthened`. */
    timer: z.object({
      actor: z.string(),
      call: z.string().optional(),
      duration: z.number(),
      lengthened: z.number(),
      /** Set if the actor set several timers of this duration. */
      isRepeated: z.boolean().optional(),
      stack: stackSchema,
    }),
    late: z.object({ actor: z.string(), stack: stackSchema }),
    proof: proofSchema,
  }),
]);

export type Cause = z.infer<typeof causeSchema>;
export type RaceCause = Extract<Cause, { kind: 'race' }>;
export type TimingCause = Extract<Cause, { kind: 'timing' }>;
export type RaceStep = z.infer<typeof stepSchema>;
export type CauseFrame = z.infer<typeof frameSchema>;
export type Proof = z.infer<typeof proofSchema>;

export const explains = (cause: Cause, signature: string): boolean =>
  cause.signature === signature || cause.proof.alsoRemoves?.includes(signature) === true;

/** Keeps an earlier cause of the same finding. */
export function saveCause(folder: string, cause: Cause): void {
  const file = join(folder, CAUSE_FILE);
  if (readCause(folder)?.signature === cause.signature) return;
  try {
    storeJson(file, cause);
  } catch {
    // The folder may be read-only, and the cause is printed anyway.
  }
}

/** Returns undefined if the file is missing or damaged. */
export function readCause(folder: string): Cause | undefined {
  const file = join(folder, CAUSE_FILE);
  try {
    return isSafeFile(folder, file) ? causeSchema.parse(JSON.parse(readFileSync(file, 'utf8'))) : undefined;
  } catch {
    return undefined;
  }
}
