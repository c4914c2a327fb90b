/** Looks up the functions of a plan's failpoints in its programs, as far as that is possible without starting them. */
import { execa } from 'execa';
import { isProgram } from '../../../systems/program.ts';
import {
  ElfFile,
  functionMatcher,
  noFunctionText,
  readFunctions,
  similarNames,
} from '../../../tracer/index.ts';
import { plannedMoments } from '../../hosts/programs/fuse/disk-plan.ts';
import { resolveRelease } from '../../hosts/programs/nodes/release.ts';
import { SetupError } from '../../../platform/node/setup-error.ts';
import type { Plan } from '../../plan/index.ts';
import { loadPlanSystem } from '../../plan/system/system-of.ts';

export type FailpointCheck = { readonly problem: string } | { readonly remark: string } | undefined;

/** Returns undefined if the plan has no failpoints, or if all of their functions exist. */
export async function checkFailpoints(plan: Plan): Promise<FailpointCheck> {
  const functionNames = plannedMoments([...plan.nemesis, ...(plan.schedule ?? [])]).flatMap(
    (moment) => moment.function ?? [],
  );
  if (functionNames.length === 0) return undefined;
  const { executables, areAllKnown } = await executablesOf(plan);
  const files = [...executables, ...(await Promise.all(executables.map(librariesOf))).flat()];
  const names = [...new Set(files)].flatMap(readFunctions).flatMap(({ name }) => name ?? []);
  const missing = functionNames.find((name) => !names.some(functionMatcher(name)));
  if (missing === undefined) return undefined;
  // A plugin may have the function, unless the name looks like a misspelling.
  const isCertain =
    areAllKnown && (!executables.some(loadsPlugins) || similarNames(missing, names).length > 0);
  return isCertain
    ? { problem: `on.enter: ${noFunctionText(missing, names)}` }
    : { remark: `only a run can tell whether the nodes have the function "${missing}"` };
}

/** What an image, a script or an interpreter starts is not known. Nor is a program that this machine lacks. */
async function executablesOf({
  system: settings,
}: Plan): Promise<{ readonly executables: readonly string[]; readonly areAllKnown: boolean }> {
  const system = await loadPlanSystem(settings);
  const needs = isProgram(system) ? system.program.needs : [];
  const unversioned = needs.map((need) => ({ ...need, version: false }));
  const release = await resolveRelease(unversioned, settings).catch((error: unknown) => {
    if (!(error instanceof SetupError)) throw error;
  });
  const executables = [...(release?.executables.values() ?? [])].filter((path) =>
    ElfFile.read(path, () => true),
  );
  const { described, launches } = settings;
  const areAllKnown =
    launches === undefined &&
    executables.length > 0 &&
    executables.length === needs.length &&
    (described === undefined || needs.every(({ isTool }) => isTool !== true));
  return { executables, areAllKnown };
}

async function librariesOf(executable: string): Promise<string[]> {
  const { stdout } = await execa('ldd', [executable], { reject: false });
  return [...(stdout ?? '').matchAll(/ => (\/.*) \(0x/g)].map(([, path]) => path!);
}

function loadsPlugins(executable: string): boolean {
  const imports = (file: ElfFile): boolean => {
    const names = file.section('.dynstr');
    return names !== undefined && file.bytesOf(names).includes('dlopen\0');
  };
  return ElfFile.read(executable, imports) === true;
}
