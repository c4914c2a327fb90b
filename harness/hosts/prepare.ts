/**
 * Loads the user modules named by a system's options, before any node or client is created. On every host, paths are
 * relative to the harness's working directory.
 */
import { resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { errorText } from '../../nemesis/holds.ts';
import type { SystemConfig, SystemTraits } from '../../systems/contract.ts';
import { thrownText } from '../../platform/node/user-error.ts';
import { SetupError } from '../../platform/node/setup-error.ts';

/** Runs the system's `prepare` hook. Rejects with `SetupError`. */
export async function prepareSystem(system: SystemTraits, config: SystemConfig): Promise<void> {
  try {
    await system.prepare?.(config, importModule);
  } catch (error) {
    if (error instanceof SetupError) throw error;
    throw new SetupError(`system ${system.name}: ${thrownText(error)}`);
  }
}

async function importModule(path: string): Promise<unknown> {
  try {
    return (await import(pathToFileURL(resolve(path)).href)) as unknown;
  } catch (error) {
    const code = error instanceof Error && 'code' in error ? error.code : undefined;
    const reason = error instanceof Error ? error.message.split('\n')[0]! : String(error);
    if (code === 'ERR_UNKNOWN_FILE_EXTENSION') {
      throw new SetupError(
        `${path}: Node ${process.versions.node} cannot load this file; TypeScript needs Node 22.18, or has to be compiled to .js first`,
      );
    }
    throw new SetupError(`can't load the module ${path}: ${reason}`);
  }
}

/** Reports a failure as a problem of the plan or the machine, not as an internal error. */
export async function rethrowAsSetupError<T>(
  part: Promise<T>,
  redact = (text: string): string => text,
): Promise<T> {
  try {
    return await part;
  } catch (error) {
    throw new SetupError(redact(errorText(error)));
  }
}
