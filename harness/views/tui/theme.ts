/**
 * Maps styles to colors. The palette is safe for color blindness (blue and orange rather than red and green). Color
 * always repeats a letter or symbol, so `NO_COLOR` loses no information. Text has middle tones, which are readable
 * on light and on dark backgrounds.
 */
import chalk from 'chalk';
import type { Line, Style } from './spans.ts';

const STYLE_FUNCTIONS: Readonly<Record<Style, (text: string) => string>> = {
  plain: (text) => text,
  dim: chalk.dim,
  bold: chalk.bold,
  title: chalk.bold.ansi256(32),
  good: chalk.ansi256(32),
  bad: chalk.bold.ansi256(202),
  fault: chalk.ansi256(172),
  unsure: chalk.ansi256(134),
  chart: chalk.ansi256(68),
  shaded: chalk.ansi256(16).bgAnsi256(214),
  leader: chalk.ansi256(231).bgAnsi256(26),
  hitLeader: chalk.ansi256(220).bgAnsi256(26),
  candidate: chalk.ansi256(231).bgAnsi256(97),
  member: chalk.ansi256(16).bgAnsi256(249),
  hit: chalk.ansi256(16).bgAnsi256(180),
  term0: chalk.ansi256(16).bgAnsi256(217),
  term1: chalk.ansi256(16).bgAnsi256(151),
  term2: chalk.ansi256(16).bgAnsi256(222),
  term3: chalk.ansi256(16).bgAnsi256(153),
  term4: chalk.ansi256(16).bgAnsi256(183),
  chosen: chalk.inverse,
};

/** Renders a line with ANSI color codes. */
export function toAnsi(line: Line): string {
  let text = '';
  for (const { text: plain, style } of line) text += STYLE_FUNCTIONS[style](plain);
  return text;
}
