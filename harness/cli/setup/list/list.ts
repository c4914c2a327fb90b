/** Implements `faultline list`. */
import chalk from 'chalk';
import { printableLine } from '../../../../platform/text/printable.ts';
import { KINDS, type Kind } from '../../../plan/catalogue/list-kinds.ts';
import { listItems } from '../../../plan/catalogue/listed-items.ts';
import { EXIT, type ExitCode } from '../../exit-codes.ts';
import { stdout } from '../../output.ts';

export interface ListCliOptions {
  readonly system?: string;
  readonly json?: boolean;
}

export async function list(what: Kind | undefined, options: ListCliOptions): Promise<ExitCode> {
  const all = await listItems(options.system);
  const kinds = what === undefined ? KINDS.filter((kind) => kind !== 'statements') : [what];
  if (options.json) {
    stdout.json(what === undefined ? all : all[what]);
    return EXIT.met;
  }
  for (const kind of kinds) {
    if (what === undefined) stdout.line(chalk.bold(kind));
    const width = Math.max(0, ...all[kind].map(({ name }) => name.length));
    for (const { name, about, plan } of all[kind]) {
      const displayText = printableLine(plan === undefined ? about : `${about} · ${plan}`);
      stdout.line(`  ${printableLine(name).padEnd(width)}  ${chalk.dim(displayText)}`);
    }
  }
  return EXIT.met;
}
