/**
 * Runs a module or a script of the user's, such as an operator's failover. It ends when the module's function does, so its lane runs it through
 * `procedures/` instead of `start`.
 *
 * Observed if it ran an action or injected a fault.
 */
import { z } from 'zod';
import type { Timing } from '../entry.ts';
import { effectFields, type Fault } from '../fault.ts';

export interface ProcedureEntry {
  readonly fault: 'procedure';
  /** An absolute path. */
  readonly module: string;
  /** The arguments of a script, and the pattern of its command that starts a server. */
  readonly args?: readonly string[] | undefined;
  readonly starts?: string | undefined;
  readonly timing: Timing;
}

const SEED_COUNT = 2 ** 30;

const effectSchema = z
  .strictObject({
    fault: z.literal('procedure'),
    about: effectFields.about,
    module: z.string(),
    args: z.array(z.string()).readonly().optional(),
    starts: z.string().optional(),
    /** The source of its `random`. */
    seed: z.int().optional(),
  })
  .readonly();
export type ProcedureEffect = z.infer<typeof effectSchema>;

/** A procedure has the name of its file, or of its folder if that is an index. */
export function procedureName(module: string): string {
  return module
    .replace(/([\\/]index)?\.[cm]?[jt]s$/, '')
    .split(/[\\/]/)
    .at(-1)!;
}

export type ProcedureCall = Pick<ProcedureEntry, 'module' | 'args' | 'starts'>;

/** Picks the fields that say what to run. */
export function callOf({ module, args, starts }: ProcedureCall): ProcedureCall {
  return { module, ...(args && { args }), ...(starts !== undefined && { starts }) };
}

export const procedure: Fault<ProcedureEntry, ProcedureEffect> = {
  name: 'procedure',
  about:
    'run a script or a module of your own, such as a failover; write its path as the fault: ./failover.sh',
  parameters: [],
  defaults: { module: '', every: 20_000, for: 0 },
  needs: ['status'],
  needsRunningNode: true,
  effect: effectSchema,
  recordedParameters: ({ module }) => ({ name: procedureName(module) }),

  resolveEffect: async (entry, { random }) => ({
    effect: {
      fault: 'procedure',
      about: procedureName(entry.module),
      ...callOf(entry),
      seed: random.int(SEED_COUNT),
    },
  }),

  start: () => Promise.reject(new Error('a procedure cannot start here')),
};
