/** Sets up the view of files for one run of a command. */
import { join, resolve } from 'node:path';
import { fromBytePath, toBytePath, type ViewOptions } from '../client/files/protocol.ts';
import { OUTPUT_FILE, type TracerOptions, type TracerStart } from '../client/protocol.ts';
import type { FileNames } from '../kernel/file-names.ts';
import { FileView } from '../view/file-view.ts';
import type { World } from '../world/world.ts';

export function createView(
  options: ViewOptions,
  { folder, argv, tools }: TracerOptions,
  { isolation, alias }: TracerStart,
  world: World,
): FileView {
  const view = new FileView(options.store, join(folder, OUTPUT_FILE), world);
  const { tree } = view;
  for (const { shown, real } of world.mounts.redirections)
    tree.substitute(toBytePath(shown), toBytePath(real));
  for (const path of options.unlisted ?? []) tree.unlist(path);
  for (const [path, real] of options.substitutes ?? []) tree.substitute(path, real ?? undefined);
  view.backdate(options.times ?? []);
  for (const [path, real] of tools?.restart?.substitutes ?? []) tree.substitute(path, real ?? undefined);
  const cwd = process.cwd();
  const isMoved = !isolation.mounts && alias !== undefined && `${cwd}/`.startsWith(`${alias.path}/`);
  // The command inherits its working directory, which the view knows by its last lookup.
  const shownCwd = isMoved ? alias.shownAs + cwd.slice(alias.path.length) : cwd;
  view.find(toBytePath(shownCwd));
  // The first program starts before the view has an effect, but belongs to what the command has seen.
  if (argv[0]!.includes('/')) view.find(toBytePath(resolve(shownCwd, argv[0]!)));
  return view;
}

export function fileNamesOf(view: FileView): FileNames {
  return {
    shown: (real) => fromBytePath(view.shownPathOf(toBytePath(real)) ?? toBytePath(real)),
    real: (shown) => fromBytePath(view.find(toBytePath(shown))?.source ?? toBytePath(shown)),
  };
}

/** Returns the real path of the first program, which starts before the view has an effect. */
export function locateCommand(argv: readonly string[], { isolation, alias }: TracerStart): readonly string[] {
  const [program = '', ...args] = argv;
  const isMoved = !isolation.mounts && alias !== undefined && program.startsWith(`${alias.shownAs}/`);
  return isMoved ? [alias.path + program.slice(alias.shownAs.length), ...args] : argv;
}
