/** Starts a program's command as the code of a simulated node, and ends it as Node.js would. */
import fs, { realpathSync, statSync } from 'node:fs';
import { createRequire, type default as Module } from 'node:module';
import { dirname, join, resolve, sep } from 'node:path';
import { Readable } from 'node:stream';
import type { ModuleCopy } from '../../../../../platform/node/modules/module-copy.ts';
import { withRealFiles } from '../../../../../platform/node/real-files.ts';
import { SetupError } from '../../../../../platform/node/setup-error.ts';
import { formatPath } from '../../../../../platform/text/paths.ts';
import type { NodeProgram, ProgramNode } from '../../../../../systems/program.ts';
import { copiesOf } from '../../user-system.ts';
import { uncallableAddon } from '../addons.ts';
import { applyFlags } from '../globals/flags.ts';
import { exitProcess, loadEnvFile } from '../globals/process.ts';
import { LOCKSTEP_ADVICE, refuse, runAsHarness, type RunningNode } from '../guard.ts';
import { parseCommand, parseNodeOptions, type NodeCommand, type ParsedCommand } from './command.ts';

/** One start of a node, with all placeholders expanded. */
export interface Launch extends NodeCommand {
  /** The real path of the entry. */
  readonly main: string;
  readonly cwd: string;
  readonly data: string;
  readonly env: { readonly [name: string]: string };
  /** The text of the plan's `files`, by their paths in the data folder. */
  readonly files: { readonly [path: string]: string };
}

/** Callbacks that hold no reference, such as that of a closed socket, get this many ms before the process ends. */
const EXIT_DELAY_MS = 1;

/** The folder exists only in the simulation, and has the same name on every machine. */
export const dataFolderOf = (node: string): string => resolve('/faultline', node, 'data');

/** `folder` is that of the plan. Throws `SetupError` if the command cannot be simulated. */
export function launchOf(program: NodeProgram, node: ProgramNode, folder: string): Launch {
  const given = program.command!(node);
  const command = accepted(
    runAsHarness(() => withRealFiles(() => parseCommand(given.argv, given.cwd ?? folder))),
  );
  const cwd = command.packageFolder ?? given.cwd ?? node.data;
  const env = { ...given.env, ...command.variables };
  accepted(parseNodeOptions(env['NODE_OPTIONS']));

  const files = program.files?.(node) ?? {};
  const outside = Object.keys(files).find((name) => !resolve(node.data, name).startsWith(node.data + sep));
  if (outside !== undefined) throw new SetupError(`the file ${outside} is outside the node's folder`);
  const entry = resolve(cwd, command.entry);
  if (Object.keys(files).some((name) => resolve(node.data, name) === entry))
    throw new SetupError(
      `host \`sim\` cannot run a file from \`files\`; put ${command.entry} next to the plan, or ${LOCKSTEP_ADVICE}`,
    );

  const main = runAsHarness(() =>
    withRealFiles(() => resolveEntry(entry, cwd === node.data ? command.entry : formatPath(entry))),
  );
  return { ...command, main, cwd, data: node.data, env, files };
}

function accepted(command: ParsedCommand): NodeCommand {
  if (!('problem' in command)) return command;
  throw new SetupError(`host \`sim\` cannot run ${command.problem}; ${command.advice ?? LOCKSTEP_ADVICE}`);
}

function resolveEntry(path: string, name: string): string {
  try {
    return statSync(path, { throwIfNoEntry: false })?.isFile()
      ? realpathSync(path)
      : createRequire(path).resolve(path);
  } catch {
    throw new SetupError(
      `the command's file ${name} does not exist; a relative path starts at \`cwd\`; without \`cwd\`, give the whole name of a file beside the plan`,
    );
  }
}

/** Gives the node the files, variables and arguments of its command, and runs the entry. Call it as the node's code, so that `fs` and `process` are the node's. */
export function startProcess(node: RunningNode, launch: Launch): void {
  const { main, flags, args, cwd, data, env, files, envFiles } = launch;
  fs.mkdirSync(data, { recursive: true });
  for (const [name, text] of Object.entries(files)) {
    const path = resolve(data, name);
    fs.mkdirSync(dirname(path), { recursive: true });
    fs.writeFileSync(path, text, { flush: true });
  }
  process.chdir(cwd);

  const own = node.realm.process as NodeJS.Process;
  // Faultline's own flags are not the program's.
  delete own.env['NODE_OPTIONS'];
  Object.assign(own.env, env);
  for (const { path, isOptional } of envFiles.toReversed())
    if (!isOptional || fs.existsSync(path)) loadEnvFile(node, path);
  Object.assign(own, {
    argv: [process.execPath, main, ...args],
    execArgv: [...flags],
    exitCode: undefined,
    stdin: Readable.from([]),
    // A worker of a search, or of a test runner, has a channel to its parent.
    send: undefined,
    connected: undefined,
    dlopen: (module: { exports: unknown }, file: string) =>
      void (module.exports = uncallableAddon(resolve(file))),
  });

  // A plain read would count as one by the program (`environment.ts`).
  const options = Object.getOwnPropertyDescriptor(own.env, 'NODE_OPTIONS')?.value as string | undefined;
  const inherited = parseNodeOptions(options);
  if ('problem' in inherited) refuse(inherited.problem, `remove it, or ${LOCKSTEP_ADVICE}`);
  const { preloads, usesTsx } = inherited;
  applyFlags(node, [...inherited.flags, ...flags]);

  const copies = runAsHarness(() => copiesOf(main));
  copies.graph.usesTsx = launch.usesTsx || usesTsx;
  const copy = copies.copyForProcess(node, main);
  loadModules(copy, [...preloads, ...launch.preloads], cwd).catch((error: unknown) => node.fail(error));
}

/** As in Node.js, the modules of `--require` precede those of `--import`. */
async function loadModules(copy: ModuleCopy, preloads: Launch['preloads'], cwd: string): Promise<void> {
  const { createRequire: createOwn } = copy.importNow('node:module') as unknown as typeof Module;
  const importer = join(cwd, 'preload');
  const require = createOwn(importer);
  for (const { specifier, isRequired } of preloads) if (isRequired) require(specifier);
  for (const { specifier, isRequired } of preloads)
    if (!isRequired) await copy.load(copy.resolveImport(specifier, importer));
  await copy.load();
}

const idleNodes = new WeakSet<RunningNode>();

/** Ends a program that nothing keeps alive, after its `beforeExit` listeners. Call it after each of the program's turns. */
export function exitIfIdle(node: RunningNode): void {
  if (node.referenceCount > 0 || idleNodes.has(node)) return;

  idleNodes.add(node);
  const own = node.realm.process as NodeJS.Process;
  const afterDelay = (step: () => void): void =>
    void node.schedule(EXIT_DELAY_MS, () => (node.referenceCount > 0 ? idleNodes.delete(node) : step()));
  afterDelay(() => {
    own.emit('beforeExit', Number(own.exitCode ?? 0));
    afterDelay(() => exitProcess(node, 'it had nothing left to do'));
  });
}
