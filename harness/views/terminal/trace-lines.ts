/** The events of `faultline trace`, as text. */
import chalk from 'chalk';
import { printableLine } from '../../../platform/text/printable.ts';
import type { Kind, TraceEvent } from '../../diagnose/trace/event.ts';

const COLOUR_BY_KIND: Partial<Record<Kind, (text: string) => string>> = {
  fault: chalk.yellow,
  hold: chalk.magenta,
  event: chalk.red,
  syscall: chalk.dim,
};

/** `width` is that of the longest name of a node. */
export function formatEvent({ time, kind, nodes, text, step }: TraceEvent, width: number): string {
  const columns = [
    `${(time / 1e9).toFixed(6)} s`.padStart(12),
    ...(width === 0 ? [] : [(nodes.length === 1 ? nodes[0]! : '').padEnd(width)]),
    kind.padEnd(7),
  ];
  const line = printableLine(
    `${columns.join('  ')}  ${step === undefined ? '' : `step ${step}, `}${text.replaceAll('\t', '  ')}`,
  );
  return COLOUR_BY_KIND[kind]?.(line) ?? line;
}
