/** Formats an isolation violation, with one anomaly for each of the weakest violated levels. */
import chalk from 'chalk';
import type { CheckResult } from '../../../checkers/types.ts';
import { moreLikeIt, proofsIn } from '../proofs.ts';
import { ENDLESS, type Room, wrapped } from './room.ts';
import { circleLines } from '../../words/circle.ts';
import { printable } from '../../words/printable.ts';

export function transactionLines(check: CheckResult, { columns }: Room = ENDLESS): readonly string[] {
  return proofsIn([check]).flatMap(({ level, name, sentences, transactions, circle, more }) => {
    const width = Math.max(0, ...transactions.map(({ process }) => String(process).length));
    return [
      '',
      `${chalk.bold(printable(name))} ${chalk.dim(`rules out ${level}${moreLikeIt(more)}`)}`,
      ...transactions.flatMap(({ begin, end, process, steps }, at) => {
        const who = `  T${at + 1}  process ${String(process).padEnd(width)}  `;
        const ops = `op ${begin}${end === null ? '' : ` – ${end}`}`;
        return wrapped(`${who}${printable(steps)}  ${chalk.dim(ops)}`, columns, ' '.repeat(who.length));
      }),
      ...sentences.flatMap((sentence) => wrapped(`  ${printable(sentence)}`, columns, '    ')),
      ...circleLines({ circle }).map((line) => `    ${printable(line)}`),
    ];
  });
}
