/** Sets up the view of files for one run of a command. */
import { join } from 'node:path';
import { toBytePath, type ViewOptions } from '../client/files/protocol.ts';
import { OUTPUT_FILE, type TracerStart } from '../client/protocol.ts';
import { FileView } from '../view/file-view.ts';
import type { World } from '../world/world.ts';

export function createView(
  options: ViewOptions,
  folder: string,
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
  const cwd = process.cwd();
  const isMoved = !isolation.mounts && alias !== undefined && `${cwd}/`.startsWith(`${alias.path}/`);
  // The command inherits its working directory, which the view knows by its last lookup.
  view.find(toBytePath(isMoved ? alias.shownAs + cwd.slice(alias.path.length) : cwd));
  return view;
}

/** Returns the real path of the first program, which starts before the view has an effect. */
export function locateCommand(argv: readonly string[], { isolation, alias }: TracerStart): readonly string[] {
  const [program = '', ...args] = argv;
  const isMoved = !isolation.mounts && alias !== undefined && program.startsWith(`${alias.shownAs}/`);
  return isMoved ? [alias.path + program.slice(alias.shownAs.length), ...args] : argv;
}
