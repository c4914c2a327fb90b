/** Attaches the tools that a run asks for. */
import type { TracerOptions } from '../protocol.ts';
import { Dumps } from './dumps/dumps.ts';
import type { Observer } from './schedule/observer.ts';
import type { World } from './world/world.ts';

/** Returns the tools, which must observe the run. */
export function attachTools(world: World, { tools = {}, folder, isDriver }: TracerOptions): Observer[] {
  if (tools.dumps === true) world.dumps = new Dumps(world, folder, isDriver);
  return [world.dumps ?? [], world.tool ?? []].flat();
}
