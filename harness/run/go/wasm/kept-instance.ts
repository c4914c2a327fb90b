/** The folder of a test that ran as WebAssembly. `instance.json` takes the place of the tracer's summary. */
import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { z } from 'zod';
import { ASSERTIONS_FILE, OUTPUT_FILE } from '../../../../tracer/index.ts';
import { makeFolder } from '../../../../platform/os/make-folder.ts';
import { secretsOfCommand } from '../../../secrets/secrets.ts';
import { hasUntrackedInputs } from '../../runners/build/go-inputs.ts';
import { describeProject } from '../../../store/project.ts';
import { writeSurroundings } from '../../../store/surroundings.ts';
import { keepSeed, type SavedCommand } from '../../command/saved-command.ts';
import type { InstanceOutcome } from './instances.ts';
import { storeFile, storeJson, storeProgram } from '../../../store/writer/files.ts';
import type { KeptFolder } from '../../../store/writer/folders.ts';
import { createRawFolder, removeRawFolder } from '../../../store/raw-folders.ts';

export const INSTANCE_FILE = 'instance.json';

const summarySchema = z.object({
  status: z.enum(['exited', 'failed', 'hung']),
  virtualMs: z.number(),
  steps: z.int(),
  /** Covers the schedule and the output. */
  hash: z.string(),
});

export type InstanceSummary = z.infer<typeof summarySchema>;

export const statusOf = ({ isHung, exitCode }: InstanceOutcome): InstanceSummary['status'] =>
  isHung ? 'hung' : exitCode === 0 ? 'exited' : 'failed';

export function summaryOf(outcome: InstanceOutcome): InstanceSummary {
  const { virtualNs, steps, scheduleHash, output } = outcome;
  const hash = createHash('sha256').update(`${scheduleHash} ${output}`).digest('hex').slice(0, 16);
  return { status: statusOf(outcome), virtualMs: virtualNs / 1e6, steps, hash };
}

export function readInstanceSummary(folder: string): InstanceSummary | undefined {
  try {
    return summarySchema.parse(JSON.parse(readFileSync(join(folder, INSTANCE_FILE), 'utf8')));
  } catch {
    return undefined;
  }
}

/** Saves a test program under a name that depends on its content: among the results, unless it may hold a secret. Returns the file. */
export function keepModule(binary: Buffer, build: string, folder: string, packageFolder: string): string {
  const file = resolve(folder, 'modules', moduleNameOf(build));
  const go = { prefix: [], argv: ['go'], programs: [{ cwd: packageFolder }] };
  return storeProgram(file, binary, secretsOfCommand(packageFolder), () => hasUntrackedInputs(go, ['.'], []));
}

export const moduleNameOf = (build: string): string => `${build.slice(0, 16)}.wasm`;

export function keepInstance(outcome: InstanceOutcome, first: string, command: SavedCommand): KeptFolder {
  makeFolder(dirname(first));
  const draft = createRawFolder({ hasOtherUsers: false });
  using _ = { [Symbol.dispose]: () => removeRawFolder(draft) };
  storeFile(join(draft, OUTPUT_FILE), outcome.output);
  storeJson(join(draft, INSTANCE_FILE), summaryOf(outcome));
  if (outcome.assertions !== '') storeFile(join(draft, ASSERTIONS_FILE), outcome.assertions);
  return keepSeed(draft, first, command, {
    secrets: secretsOfCommand(command.cwd),
    surroundings: {
      save: (folder, destination) =>
        writeSurroundings(folder, { project: describeProject(command.cwd, destination) }),
    },
  });
}
