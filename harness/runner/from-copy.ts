/**
 * Starts the runs of a plan with `fromCopy` from the data folders of a preparation run. Runs of the same system in one
 * process share that preparation. Its seed is fixed, so a replay in lockstep prepares the same bytes again.
 */
import { chmodSync, existsSync, mkdtempSync, rmSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { isProgram } from '../../systems/program.ts';
import { SetupError } from '../hosts/prepare.ts';
import type { Plan } from '../plan/index.ts';
import { hasImages } from '../programs/container-fields.ts';
import { systemOf } from '../programs/system-of.ts';
import { RunFolder } from '../store/run-folder.ts';
import type { Ending, Running, RunOptions } from './running.ts';

/** Unlikely to be the seed of a run, which would then repeat the random bytes of the preparation. */
const SEED = 0x9e37_79b9;

interface Preparation {
  readonly key: string;
  readonly folder: RunFolder;
  readonly ending: Promise<Ending>;
  /** The number of runs that use the folder now. */
  users: number;
}

/** The preparation that is kept for later runs. */
let latest: Preparation | undefined;
process.on('exit', () => latest && remove(latest));

/** Returns why the plan's cluster cannot start from a copy, or undefined if it can. */
export async function whyNotCopied({ system: settings }: Plan): Promise<string | undefined> {
  if (hasImages(settings.described ?? settings.extension))
    return 'nodes from images keep files outside their data folders';
  const system = await systemOf(settings);
  return isProgram(system) && system.program.copied !== 'never'
    ? undefined
    : `${system.name} cannot start again after all of its nodes have shut down`;
}

export function fromCopy(running: Running): Running {
  return async (plan, folder, options) => {
    const problem = await whyNotCopied(plan);
    if (problem !== undefined) throw new SetupError(`\`fromCopy\` is not possible: ${problem}`);
    const preparation = preparationFor(running, plan, options);
    let isUsable = false;
    try {
      const ending = await preparation.ending;
      isUsable = !ending.interrupted && ending.abandoned === undefined;
      // The run that began the preparation may have been aborted while this one goes on.
      if (ending.interrupted && !options.signal.aborted) {
        forget(preparation);
        return await fromCopy(running)(plan, folder, options);
      }
      if (!isUsable) {
        folder.write(folder.history, '');
        return ending;
      }
      const copy = { kind: 'restore', nodes: preparation.folder.nodes } as const;
      return await running(plan, folder, { ...options, copy });
    } finally {
      if (!isUsable) forget(preparation);
      if (--preparation.users === 0 && preparation !== latest) remove(preparation);
    }
  };
}

function preparationFor(
  running: Running,
  plan: Plan,
  { out, signal, onEvent, recording }: RunOptions,
): Preparation {
  const key = JSON.stringify([resolve(out), plan.host, plan.system]);
  if (latest?.key !== key || !existsSync(latest.folder.path)) {
    if (latest?.users === 0) remove(latest);
    const folder = new RunFolder(mkdtempSync(join(out, '.prepared-')));
    // A program that runs as another user needs permission to reach its data folder.
    chmodSync(folder.path, 0o711);
    const { schedule: _, cpus: __, holds: ___, ...rest } = plan;
    const plain: Plan = { ...rest, seed: SEED, seeds: {}, nemesis: [], traceFiles: false };
    const ending = running(plain, folder, {
      out,
      signal,
      onEvent: (event) => event.kind === 'notice' && onEvent(event),
      reproduce: () => [],
      recording,
      copy: { kind: 'save' },
    });
    latest = { key, folder, ending, users: 0 };
  }
  latest.users++;
  return latest;
}

function forget(preparation: Preparation): void {
  if (latest === preparation) latest = undefined;
}

function remove({ folder }: Preparation): void {
  rmSync(folder.path, { recursive: true, force: true, maxRetries: 3 });
}
