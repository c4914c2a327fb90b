/** The options of `exec` for a search of crashes and disk errors. */
import { InvalidArgumentError, Option } from 'commander';
import type { FaultName } from '../../../store/crash.ts';

const FAULT_NAMES: readonly FaultName[] = ['crash', 'power-loss', 'disk'];

export interface FaultOptions {
  readonly faults?: readonly FaultName[];
  readonly check?: string;
}

export function faultsOption(): Option {
  return new Option(
    '--faults <list>',
    "try faults at the command's file operations: any of crash, power-loss and disk, separated by commas",
  )
    .argParser(parseFaults)
    .conflicts(['shareFiles', 'allowTiming']);
}

export function checkOption(): Option {
  return new Option(
    '--check <command>',
    "with --faults, a shell command that judges the files after each fault; its input is the command's output until then",
  );
}

export function faultOptionsProblem({ faults, check }: FaultOptions): string | undefined {
  if (check === undefined) return undefined;
  if (faults === undefined) return '--check requires --faults, such as --faults crash,power-loss,disk';
  return check.trim() === '' ? '--check is empty, so it would accept every state' : undefined;
}

function parseFaults(text: string, earlier: readonly FaultName[] = []): readonly FaultName[] {
  const names = [...earlier, ...text.split(',').map((name) => name.trim())];
  if (!names.every((name) => FAULT_NAMES.some((known) => known === name)))
    throw new InvalidArgumentError('expected any of crash, power-loss and disk, separated by commas');
  return FAULT_NAMES.filter((name) => names.includes(name));
}
