/** Adds the inputs that the tracer does not see to a run's `INPUTS_FILE`: the user's modules, and programs in real time. */
import { existsSync, readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import type { ProgramVersion } from '../../../../systems/program.ts';
import { INPUTS_FILE, hashOfFile, type Input } from '../../../../tracer/index.ts';
import { isSystemPath } from '../../../hosts/system-path.ts';
import type { Plan } from '../../../plan/index.ts';
import { procedureModulesOf } from '../../../plan/procedures.ts';
import { sourceFiles } from '../../../../platform/node/modules/source-files.ts';
import type { RunFolder } from '../../../store/run-folder.ts';
import { readSurroundings } from '../../../store/surroundings.ts';
import { replaceFolderInPaths } from '../../../store/project.ts';
import { simulatesOwnCode } from '../source/own-code.ts';
import { storeFile } from '../../../store/writer/files.ts';

export async function recordInputs(
  plan: Plan,
  programs: readonly ProgramVersion[],
  folder: RunFolder,
): Promise<void> {
  const file = join(folder.path, INPUTS_FILE);
  const traced = existsSync(file) ? (JSON.parse(readFileSync(file, 'utf8')) as Input[]) : undefined;
  const { system, workload } = plan;
  const fields = system.described ?? system.extension;
  const client = fields?.client?.module === undefined ? [] : [resolve(fields.folder, fields.client.module)];
  const isLocal = (fields?.at ?? fields?.machines) === undefined;
  const project = readSurroundings(folder.path)?.project;
  const inputsOf = (kind: Input['kind'], paths: readonly string[]): readonly Input[] =>
    [...new Set(paths)].flatMap((path) => {
      const sha256 = hashOfFile(path);
      const displayPath =
        project === undefined ? path : replaceFolderInPaths(path, project.path, project.shownAs);
      return sha256 === undefined ? [] : [{ path: displayPath, kind, sha256 }];
    });
  // Only the simulator's loader knows the files of a simulated program.
  const loaded =
    simulatesOwnCode(plan) && system.described !== undefined
      ? (await (await import('../source/own-files.ts')).watchOwnFiles(plan))()
      : [];
  const added = [
    ...inputsOf('executable', traced === undefined && isLocal ? programs.map(({ path }) => path) : []),
    ...inputsOf('file', [
      ...sourceFiles([
        ...[system.name, workload.name].filter(isSystemPath),
        ...client,
        ...procedureModulesOf(plan),
      ]),
      ...loaded,
    ]),
  ];
  if (added.length > 0) storeFile(file, `${JSON.stringify([...(traced ?? []), ...added], null, 1)}\n`);
}
