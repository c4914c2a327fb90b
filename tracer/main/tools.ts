/** Attaches the tools that a run asks for. */
import type { TracerOptions } from '../client/protocol.ts';
import { OrderExperiment } from '../probes/order/order-experiment.ts';
import { Debuggee } from '../tools/debug/debuggee.ts';
import { Dumps } from '../tools/dumps/dumps.ts';
import type { Observer } from '../schedule/observer.ts';
import { Timeline } from '../tools/timeline/timeline.ts';
import type { World } from '../world/world.ts';
import { evidenceObservers } from './evidence.ts';
import { WriteLog } from '../tools/timeline/write-log.ts';

/** Returns the tools, which must observe the run. */
export function attachTools(world: World, options: TracerOptions): Observer[] {
  const { tools = {}, folder, isDriver } = options;
  if (tools.dumps === true) world.dumps = new Dumps(world, folder, isDriver, tools.cores === true);
  if (tools.debugSocket !== undefined) world.tool = new Debuggee(world, tools.debugSocket);
  else if (tools.timeline !== undefined) world.tool = new Timeline(world, folder, tools.timeline, isDriver);
  const order = tools.order && new OrderExperiment(world, folder, tools.order);
  const writes = tools.timeline?.hasWrites === true ? new WriteLog(world, folder) : [];
  return [world.dumps ?? [], writes, order ?? [], world.tool ?? [], evidenceObservers(world, options)].flat();
}
