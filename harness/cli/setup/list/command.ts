/** `faultline list [WHAT]`: lists the names that plans and commands accept. */
import { Argument, Command } from 'commander';
import type { ListCliOptions } from './list.ts';
import { KINDS, type Kind } from '../../../plan/catalogue/list-kinds.ts';

export function listCommand(): Command {
  return new Command('list')
    .description('list the built-in plans, systems, workloads, faults, checks and more')
    .addArgument(new Argument('[what]', 'category to list; without it, an overview').choices(KINDS))
    .option('--system <name>', 'describe only this system: a built-in one, or your own, such as ./system')
    .option('--json', 'print JSON')
    .addHelpText(
      'after',
      `
Some categories:
  bugs        deliberate bugs that can be enabled in the built-in systems
  marks       named code paths, which can trigger faults
  shapes      ways in which a partition divides the nodes
  targets     ways in which a fault selects its nodes
  hosts       ways to run the nodes, such as in a simulation or in network namespaces
  statements  SQL statements that the built-in SQL clients send

Examples:
  faultline list
  faultline list plans                        # run one by name: faultline run raft-kv
  faultline list bugs --system raft-kv
  faultline list bugs --system ./system
  faultline list faults --json`,
    )
    .action(async (kind: Kind | undefined, options: ListCliOptions) => {
      const { list } = await import('./list.ts');
      process.exitCode = await list(kind, options);
    });
}
