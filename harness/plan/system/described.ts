/** Builds a system from a plan's own description of a program. `extended.ts` applies all fields except the commands. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import type { Executable, Kind, NodeProgram, ProgramNode, ProgramSystem } from '../../../systems/program.ts';
import { programOf } from '../../../systems/programs/dependencies.ts';
import type { LaunchSpecs } from './compose/launches.ts';
import { withAbsoluteFiles } from '../../../platform/os/executables.ts';
import { containerizeSystem } from './contained.ts';
import { imagesOf } from './fields/container-fields.ts';
import { fieldsOfKind, type NodeFields } from './extended-node.ts';
import { extendedSystem, type PlanProgramFields } from './extended.ts';
import { expandTemplate } from './template-vars.ts';
import { expandCommand, locateFiles, workingDirectoryOf } from './node-templates.ts';
import { defaultPrerequisitesOf, dependencyKindsOf, dependencyOf } from './service.ts';

export const NODE_COUNT_LIMITS = { default: 3, min: 1, max: 250 };
/** Matches shells, whose versions are not worth recording. */
const SHELL_NAME = /^(env|(ba|da|z)?sh)$/;
/** Interpreters, which run the user's code but are not part of a release of that code. */
export const INTERPRETER_NAME = /^(python[\d.]*|node|deno|bun|java|ruby|perl|php|dotnet|erl|elixir)$/;

export interface ProgramSpec extends PlanProgramFields {
  readonly name: string;
}

interface CommandLine extends Pick<NodeFields, 'cwd'> {
  readonly words: readonly string[];
}

/** `args` are added to the command of every node. */
export function createSystemFromSpec(
  programSpec: ProgramSpec,
  args: readonly string[] = [],
  launches?: LaunchSpecs,
): ProgramSystem {
  const { name, leader = 'leader', kinds } = programSpec;
  const parts = Object.keys(kinds ?? {}).map((kind) => [kind, kindOf(programSpec, kind)] as const);
  // `system.bin` holds a release of the program under test, which need not include these.
  const servers = [
    ...new Set(Object.values(kinds ?? {}).flatMap((kind) => dependencyOf(kind)?.needs ?? [])),
  ].map((need) => ({ ...need, isTool: true }));
  const commands = (programSpec.at ?? programSpec.compose) === undefined ? commandLinesOf(programSpec) : [];
  const bareSystem: ProgramSystem = {
    name,
    about: programSpec.at
      ? `a running system at ${Object.values(programSpec.at).join(', ')}`
      : programSpec.compose
        ? `the services ${Object.keys(kinds ?? {}).join(', ')}`
        : `a program of your own: ${[...imagesOf(programSpec), ...commands.map(({ words }) => words.join(' '))].join('; ')}`,
    roles: [leader],
    leaderRole: leader,
    nodes: NODE_COUNT_LIMITS,
    operations: [],
    bugs: {},
    options: {},
    createClient: () => {
      throw new Error(`the plan defines no client for ${name}`);
    },
    program: {
      needs: [...executablesOf(commands, programSpec), ...servers],
      ports: [],
      ...(kinds ? { kinds: Object.fromEntries(parts) } : commandsOf(programSpec)),
    },
  };
  const fields = { ...programSpec, args };
  return extendedSystem(containerizeSystem(bareSystem, fields, launches, true), fields);
}

/** Returns the absolute path of each `cwd`. */
export function workingDirectoriesOf(programSpec: ProgramSpec | undefined): readonly string[] {
  if (programSpec === undefined) return [];
  return [programSpec, ...Object.values(programSpec.kinds ?? {})].flatMap(
    ({ cwd }) => workingDirectoryOf({ cwd, folder: programSpec.folder }) ?? [],
  );
}

function kindOf(programSpec: ProgramSpec, name: string): Kind {
  const fields = programSpec.kinds![name]!;
  const dependency = dependencyOf(fields);
  if (dependency !== undefined)
    return {
      ...programOf(dependency, fields.args),
      dependency: dependency.needs[0].name,
      nodes: { default: 1, min: 1, max: 1 },
    };
  return {
    ...commandsOf(fieldsOfKind(programSpec, name)),
    nodes: { ...NODE_COUNT_LIMITS, default: 1 },
    after: [fields.after ?? defaultPrerequisitesOf(programSpec, name)].flat(),
  };
}

function commandsOf(fields: NodeFields): NodeProgram {
  const { command = [], processes } = fields;
  const starting = (words: readonly string[]) => (node: ProgramNode) => expandCommand(node, words, fields);
  const lacksWorkingDirectory = (fields.cwd ?? fields.machines) === undefined;
  const missesEnvFile = lacksWorkingDirectory && existsSync(join(fields.folder, '.env'));
  if (processes === undefined) return { command: starting(command), lacksWorkingDirectory, missesEnvFile };
  return {
    lacksWorkingDirectory,
    missesEnvFile,
    processes: Object.fromEntries(Object.entries(processes).map(([name, words]) => [name, starting(words)])),
  };
}

/** Returns the command of every process that does not run from an image. */
function commandLinesOf(programSpec: ProgramSpec): readonly CommandLine[] {
  const kinds = programSpec.kinds === undefined ? [undefined] : Object.keys(programSpec.kinds);
  return kinds
    .filter((kind) => !dependencyKindsOf(programSpec).includes(kind ?? ''))
    .map((kind) => fieldsOfKind(programSpec, kind))
    .filter(({ image }) => image === undefined)
    .flatMap(({ command = [], processes, cwd }) =>
      (processes === undefined ? [command] : Object.values(processes)).map((words) => ({ words, cwd })),
    );
}

function executablesOf(
  commands: readonly CommandLine[],
  { version, folder }: ProgramSpec,
): readonly Executable[] {
  const nameOf = ({ words, cwd }: CommandLine): string =>
    expandTemplate(locateFiles(words, { folder, cwd })[0] ?? '', { folder });
  const versionExecutable = version === undefined ? undefined : nameOf({ words: version });
  const names = new Set([
    ...commands.map(nameOf),
    ...(versionExecutable === undefined ? [] : [versionExecutable]),
  ]);
  return [...names]
    .filter((name) => !name.includes('{'))
    .map((name) => ({
      name,
      isTool: SHELL_NAME.test(name) || INTERPRETER_NAME.test(name),
      version:
        version !== undefined && name === versionExecutable
          ? withAbsoluteFiles(version, folder).slice(1)
          : !SHELL_NAME.test(name),
    }));
}
