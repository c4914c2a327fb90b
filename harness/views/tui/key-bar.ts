/** The bar of key hints at the bottom of the screen. Hints that do not fit are dropped from the end. */
import { span, widthOf, type Line, type Span } from './spans.ts';

export interface KeyHint {
  readonly key: string;
  readonly description: string;
}

export function keyBar(hints: readonly KeyHint[], width: number): Line {
  const shownSpans: Span[] = [];
  for (const { key, description } of hints) {
    const next = [span(shownSpans.length === 0 ? ' ' : '  '), span(key, 'bold'), span(` ${description}`)];
    if (widthOf(shownSpans) + widthOf(next) > width) break;
    shownSpans.push(...next);
  }
  return shownSpans;
}
