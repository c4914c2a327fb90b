/** Turns the settings of `exec` and `go-test` into the tracer's options for holds. */
import { readFileSync } from 'node:fs';
import { z } from 'zod';
import { holdSchema, type HoldOptions } from '../../../tracer/index.ts';
import type { RunSettings } from './engine.ts';

const recordedHoldsSchema = z.object({ held: z.array(z.object({ hold: holdSchema })) });

export class HoldSettingsError extends Error {
  override readonly name = 'HoldSettingsError';
}

export function shouldHoldThreads({ holds, holdsIn, holdsFrom, slowThreads }: RunSettings): boolean {
  return holds === true || slowThreads === true || holdsIn !== undefined || holdsFrom !== undefined;
}

export function holdOptionsOf(settings: RunSettings): HoldOptions | undefined {
  const { holds, holdsIn, holdsFrom, slowThreads: slowsThreads } = settings;
  if (!shouldHoldThreads(settings)) return undefined;
  if (holds === false && slowsThreads === true)
    throw new HoldSettingsError('--no-holds cannot be used with --slow-threads');
  if (holds === false)
    throw new HoldSettingsError('--no-holds cannot be used with --holds-in or --holds-from');
  if (holdsFrom === undefined) return { only: holdsIn, slowsThreads };
  try {
    return {
      only: holdsIn,
      slowsThreads,
      list: recordedHoldsSchema
        .parse(JSON.parse(readFileSync(holdsFrom, 'utf8')))
        .held.map(({ hold }) => hold),
    };
  } catch (error) {
    const reason =
      error instanceof Error && 'syscall' in error ? 'cannot be read' : 'is not the holds.json of a seed';
    throw new HoldSettingsError(`--holds-from: ${holdsFrom} ${reason}`);
  }
}
