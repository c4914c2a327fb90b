/** Translates a plan for Maelstrom nodes into the options of their host. */
import type { StdioHostOptions } from '../hosts/stdio/host.ts';
import { PERFECT } from '../hosts/stdio/settings.ts';
import type { Plan } from '../plan/index.ts';
import { commandOf } from '../programs/maelstrom/system.ts';

export type StdioListeners = Pick<StdioHostOptions, 'onFate' | 'onSend' | 'onOutput'>;

export function stdioOptions({
  system,
  network = PERFECT,
  workload,
}: Plan): Pick<StdioHostOptions, 'command' | 'network' | 'topology'> {
  return {
    command: commandOf(system.described!),
    network,
    topology: workload.name === 'broadcast' ? (system.described?.topology ?? 'grid') : undefined,
  };
}
