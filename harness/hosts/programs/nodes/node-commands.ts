/** Runs commands and writes files as a node would: on its machine, in its container and namespaces, and as its user. */
import { existsSync, readFileSync, statSync } from 'node:fs';
import { join, resolve, sep } from 'node:path';
import { PLAN_COMMAND_VARIABLE } from '../../../../platform/disk/command-writes.ts';
import { SetupError } from '../../../../platform/node/setup-error.ts';
import type { Command } from '../../../../systems/program.ts';
import type { NodeContainer } from '../containers/node-container.ts';
import type { NodeBoot, NodeSandbox } from './backend.ts';
import { localMachine } from './machine.ts';
import type { Release } from './release.ts';
import type { User } from './user.ts';

/** The default timeout of a command, in ms. `initdb` has taken 14 s on a busy machine. */
const TIMEOUT_MS = 120_000;

export interface CommandPlace {
  readonly description: { readonly data: string };
  readonly sandbox: NodeSandbox;
  readonly user: User | undefined;
  readonly boot: NodeBoot | undefined;
  /** The absolute path of the data folder, below any disk that is mounted over it. */
  readonly backingFolder: string;
  /** Whether the program's own writes during start-up stay unsynced. */
  readonly hasUnsyncedStartup?: boolean;
}

/** Where a node's executables come from. It can change during a run. */
interface Software {
  readonly container: NodeContainer | undefined;
  readonly release: Release;
}

export function commandInNode(
  { container, release }: Software,
  { sandbox, user, boot }: CommandPlace,
  command: Command,
): Required<Pick<Command, 'argv' | 'env'>> {
  const { argv, env = {} } = container?.wrapCommand(command) ?? command;
  const [program = '', ...args] = argv;
  return {
    argv: [
      ...(boot?.wrapper(container?.files.root) ?? []),
      ...sandbox.commandPrefix,
      ...(user?.commandPrefix ?? []),
      release.executables.get(program) ?? program,
      ...args,
    ],
    env: { ...sandbox.env, ...user?.env, ...release.env, ...env },
  };
}

/** Resolves with the command's output. */
export function runInNode(software: Software, place: CommandPlace, command: Command): Promise<string> {
  const mark = place.hasUnsyncedStartup === true && { [PLAN_COMMAND_VARIABLE]: '1' };
  const { argv, env = {} } = commandInNode(software, place, { ...command, env: { ...command.env, ...mark } });
  return (place.sandbox.machine ?? localMachine).run(argv, {
    cwd: command.cwd ?? place.description.data,
    env,
    timeout: command.timeout ?? TIMEOUT_MS,
    displayArgv: command.argv,
  });
}

/** Writes below the mounted disk, so that disk faults neither fail these writes nor undo them. */
export async function writeNodeFiles(
  { backingFolder, sandbox, user }: CommandPlace,
  files: { readonly [path: string]: string },
): Promise<void> {
  for (const [path, text] of Object.entries(files)) {
    const file = resolve(backingFolder, path);
    if (!file.startsWith(backingFolder + sep))
      throw new SetupError(`the file ${path} is outside the node's folder`);
    await (sandbox.machine ?? localMachine).writeFile(file, text);
  }

  const createdPaths = [
    ...new Set(Object.keys(files).map((path) => join(backingFolder, path.split(sep)[0]!))),
  ];
  if (user !== undefined && createdPaths.length > 0) await user.takeOwnership(createdPaths);
}

/** Returns those of the written `files` that have other contents now. The files of another machine are not compared. */
export function changedNodeFiles(
  { backingFolder }: Pick<CommandPlace, 'backingFolder'>,
  files: { readonly [path: string]: string },
): readonly string[] {
  return Object.keys(files).filter((name) => {
    const path = resolve(backingFolder, name);
    return existsSync(path) && statSync(path).isFile() && readFileSync(path, 'utf8') !== files[name];
  });
}
