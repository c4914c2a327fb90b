/**
 * Maps styles to colors. The palette is safe for color blindness (blue and orange rather than red and green). Color
 * always repeats a letter or symbol, so `NO_COLOR` loses no information.
 */
import chalk from 'chalk';
import type { Line, Style } from './spans.ts';

const STYLE_FUNCTIONS: Readonly<Record<Style, (text: string) => string>> = {
  plain: (text) => text,
  dim: chalk.dim,
  bold: chalk.bold,
  title: chalk.bold.ansi256(39),
  good: chalk.ansi256(39),
  bad: chalk.bold.ansi256(208),
  fault: chalk.ansi256(214),
  unsure: chalk.ansi256(176),
  chart: chalk.ansi256(75),
  shaded: chalk.black.bgAnsi256(214),
  chosen: chalk.inverse,
};

/** Renders a line with ANSI color codes. */
export function toAnsi(line: Line): string {
  let text = '';
  for (const { text: plain, style } of line) text += STYLE_FUNCTIONS[style](plain);
  return text;
}
