/** Opens the recording of a seed of `exec` or `go-test`. */
import { existsSync } from 'node:fs';
import { SetupError } from '../../../platform/node/setup-error.ts';
import { lockstepAvailability } from '../../hosts/programs/lockstep/support.ts';
import type { StoredSeed } from '../../run/stored-seed.ts';
import type { SeedRecording } from './seed-recording.ts';
import { tracedSeedRecording } from './traced-seed.ts';
import { wasmSeedRecording } from './wasm-seed.ts';

export async function openSeed(seed: StoredSeed, path = seed.folder): Promise<SeedRecording> {
  const { cwd, goTest } = seed.command;
  if (!existsSync(cwd))
    throw new SetupError(
      `${path}: its command ran in ${cwd}, which is gone; run this command inside a copy of that project`,
    );
  if (seed.summary === undefined) return wasmSeedRecording(seed, goTest!, goTest!.module!);
  const availability = await lockstepAvailability();
  if (!availability.available) throw new SetupError(`${path} cannot run again here: ${availability.why}`);
  return tracedSeedRecording(seed, seed.summary);
}
