/** The fault of a seed of `exec --faults`, and what it led to. The file names operations by number, and has none of their data. */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { z } from 'zod';
import { SetupError } from '../../platform/node/setup-error.ts';
import { isSafeFile } from './run-files.ts';
import { storeJson } from './writer/files.ts';

export const CRASH_FILE = 'crash.json';

const count = z.int().min(0);
const lines = z.array(z.string()).readonly();
const lostWritesSchema = z.object({
  from: count,
  node: count.optional(),
  firstPage: count.optional(),
  lastPage: z.int().optional(),
});
const interruptionSchema = z.object({
  kind: z.enum(['crash', 'power-loss']),
  moment: count,
  endPage: count.optional(),
  cut: count.optional(),
  isByFolder: z.boolean().optional(),
  keepsSizes: z.boolean().optional(),
  lost: z.array(lostWritesSchema).readonly().optional(),
});

const faultSchema = z.object({
  error: z
    .object({ trouble: z.enum(['fail', 'full']), attempt: count, freePages: count.optional() })
    .optional(),
  /** Without this, the command runs to its end. */
  stop: interruptionSchema.optional(),
  /** Interrupts the check, which then runs again. */
  secondStop: interruptionSchema.optional(),
});

const explanationSchema = z.object({
  /** The faults, in order. Times are in ms. */
  moments: z.array(z.object({ time: z.number(), text: z.string() })).readonly(),
  calls: z
    .array(
      z.object({
        number: count,
        time: z.number(),
        text: z.string(),
        place: z.string().optional(),
        fate: z.string().optional(),
      }),
    )
    .readonly(),
  lost: lines,
  fileSystems: z.string(),
  checkOutput: lines,
  /** Absent unless the fault was reduced. `name` is the same for all findings with this cause. */
  cause: z.object({ name: z.string(), missingStep: z.string(), evidence: lines }).optional(),
  /** Where the first fault hits the command. */
  step: count,
});

const recordSchema = z.object({
  fault: faultSchema,
  check: z.string().optional(),
  /** The operations up to each stop; see `run/crash/recorded-fault.ts`. */
  shapes: z
    .array(z.object({ digest: z.number(), files: z.array(count).readonly(), calls: lines.optional() }))
    .min(1)
    .readonly(),
  isReduced: z.boolean(),
  status: z.enum(['passed', 'failed', 'unknown']),
  reason: z.string(),
  findings: z.array(z.object({ checker: z.string(), kind: z.string(), summary: z.string() })).readonly(),
  explanation: explanationSchema.optional(),
});

export type Interruption = Readonly<z.infer<typeof interruptionSchema>>;
export type Fault = Readonly<z.infer<typeof faultSchema>>;
export type FaultName = Interruption['kind'] | 'disk';
export type CrashExplanation = Readonly<z.infer<typeof explanationSchema>>;
export type CrashRecord = Readonly<z.infer<typeof recordSchema>>;

export function saveCrash(folder: string, record: CrashRecord): void {
  storeJson(join(folder, CRASH_FILE), recordSchema.parse(record));
}

/** Returns undefined for a seed without a fault. Throws `SetupError` if the file is damaged. */
export function readCrash(folder: string): CrashRecord | undefined {
  const file = join(folder, CRASH_FILE);
  if (!existsSync(file)) return undefined;
  try {
    return recordSchema.parse(JSON.parse(isSafeFile(folder, file) ? readFileSync(file, 'utf8') : ''));
  } catch {
    throw new SetupError(`${file} is damaged`);
  }
}
