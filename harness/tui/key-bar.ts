/** The bar of key hints at the bottom of the screen. Hints that do not fit are dropped from the end. */
import { span, widthOf, type Line, type Span } from './spans.ts';

export interface KeyHint {
  readonly key: string;
  readonly description: string;
}

export function keyBar(hints: readonly KeyHint[], width: number): Line {
  const shown: Span[] = [];
  for (const { key, description } of hints) {
    const next = [span(shown.length === 0 ? ' ' : '  '), span(key, 'bold'), span(` ${description}`)];
    if (widthOf(shown) + widthOf(next) > width) break;
    shown.push(...next);
  }
  return shown;
}
