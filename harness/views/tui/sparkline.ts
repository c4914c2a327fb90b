/** Draws a bar chart with block characters, one column per value. */
import { Span, type Line, type Style } from './spans.ts';

const BAR_CHARACTERS = [' ', '▁', '▂', '▃', '▄', '▅', '▆', '▇', '█'];

export interface SparklineColumn {
  /** The bar's value. Undefined means no data, which is drawn differently from 0. */
  readonly value: number | undefined;
  readonly style: Style;
}

/** Draws `height` lines, scaled so that `max` fills them. Any positive value gets a visible bar. */
export function sparkline(columns: readonly SparklineColumn[], max: number, height = 1): readonly Line[] {
  const levels = columns.map(({ value }) => scaleToBarHeight(value, max, height * 8));
  return Array.from({ length: height }, (_, row) => {
    const levelsBelow = (height - 1 - row) * 8;
    const spans: Span[] = [];
    let text = '';
    let style: Style = 'plain';
    for (const [at, column] of columns.entries()) {
      const level = levels[at];
      const isEmpty = level === undefined && row === height - 1;
      const glyph = isEmpty ? '·' : BAR_CHARACTERS[Math.max(0, Math.min(8, (level ?? 0) - levelsBelow))]!;
      if (column.style !== style && text !== '') {
        spans.push(new Span(text, style));
        text = '';
      }
      style = column.style;
      text += glyph;
    }
    if (text !== '') spans.push(new Span(text, style));
    return spans;
  });
}

function scaleToBarHeight(value: number | undefined, max: number, full: number): number | undefined {
  if (value === undefined) return undefined;
  if (value <= 0 || max <= 0) return 0;
  return Math.max(1, Math.round((Math.min(value, max) / max) * full));
}
