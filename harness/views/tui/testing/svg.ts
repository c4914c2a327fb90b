/** Renders a terminal screen as an SVG with real text, which keeps the image small, sharp and searchable. */
import type { Colour, CellStyle, StyledRun } from './terminal.ts';

/** Cell size and margins in px. */
const CELL_WIDTH = 8.4;
const CELL_HEIGHT = 18;
const MARGIN_PIXELS = 14;
const TITLE_BAR_HEIGHT = 26;

const FOREGROUND_COLOUR = '#d4d7dd';
const BACKGROUND_COLOUR = '#16181d';
/** The 16 ANSI colors: black, red, green, yellow, blue, magenta, cyan and white, then their bright variants. */
const ANSI_COLORS =
  '#2b2f38 #e0605e #8fc36b #e2b95b #6ea8e8 #c58ae0 #5fc2c2 #d4d7dd #7c828e #ff8683 #b3e08e #ffd98a #9cc8ff #e2b3f5 #8ae6e6 #ffffff'.split(
    ' ',
  );

export interface SvgOptions {
  readonly title: string;
  readonly columns: number;
}

export function renderSvg(rows: readonly (readonly StyledRun[])[], { title, columns }: SvgOptions): string {
  const width = Math.ceil(columns * CELL_WIDTH + 2 * MARGIN_PIXELS);
  const height = Math.ceil(rows.length * CELL_HEIGHT + TITLE_BAR_HEIGHT + MARGIN_PIXELS);
  const lines = rows.flatMap((runs, row) => runs.flatMap((run) => drawStyledText(run, row)));
  return [
    `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 ${width} ${height}" width="${width}" height="${height}" role="img" aria-label="${escapeXml(title)}" font-family="ui-monospace, 'DejaVu Sans Mono', Menlo, Consolas, monospace" font-size="14">`,
    `<rect width="${width}" height="${height}" rx="8" fill="${BACKGROUND_COLOUR}"/>`,
    ...['#e0605e', '#e2b95b', '#8fc36b'].map(
      (colour, at) =>
        `<circle cx="${MARGIN_PIXELS + 6 + at * 18}" cy="${TITLE_BAR_HEIGHT / 2}" r="5" fill="${colour}"/>`,
    ),
    `<text x="${width / 2}" y="${TITLE_BAR_HEIGHT / 2 + 5}" text-anchor="middle" fill="#7c828e">${escapeXml(title)}</text>`,
    ...lines,
    '</svg>',
    '',
  ].join('\n');
}

function drawStyledText({ column, width, text, style }: StyledRun, row: number): string[] {
  const { foreground, background } = coloursOf(style);
  const x = roundPixels(MARGIN_PIXELS + column * CELL_WIDTH);
  const top = TITLE_BAR_HEIGHT + row * CELL_HEIGHT;
  const length = roundPixels(width * CELL_WIDTH);
  const parts: string[] = [];
  if (background !== undefined)
    parts.push(`<rect x="${x}" y="${top}" width="${length}" height="${CELL_HEIGHT}" fill="${background}"/>`);
  if (text.trim() === '') return parts;
  const weight = style.bold ? ' font-weight="bold"' : '';
  const faint = style.dim ? ' opacity="0.6"' : '';
  parts.push(
    `<text x="${x}" y="${top + 13.5}" textLength="${length}" lengthAdjust="spacingAndGlyphs" xml:space="preserve" fill="${foreground}"${weight}${faint}>${escapeXml(text)}</text>`,
  );
  return parts;
}

function coloursOf({ foreground, background, inverse }: CellStyle): {
  foreground: string;
  background: string | undefined;
} {
  const front = toCssColour(foreground);
  const back = toCssColour(background);
  if (inverse) return { foreground: back ?? BACKGROUND_COLOUR, background: front ?? FOREGROUND_COLOUR };
  return { foreground: front ?? FOREGROUND_COLOUR, background: back };
}

/** Converts a 256-color index to CSS: 16 ANSI colors, a 6×6×6 cube and 24 grays. */
function toCssColour(colour: Colour): string | undefined {
  if (typeof colour !== 'number') return colour;
  if (colour < 16) return ANSI_COLORS[colour];
  if (colour >= 232) {
    const grey = 8 + (colour - 232) * 10;
    return `rgb(${grey},${grey},${grey})`;
  }
  const step = (part: number): number => (part === 0 ? 0 : 55 + part * 40);
  const cube = colour - 16;
  return `rgb(${step(Math.floor(cube / 36))},${step(Math.floor(cube / 6) % 6)},${step(cube % 6)})`;
}

function roundPixels(px: number): number {
  return Math.round(px * 10) / 10;
}

function escapeXml(text: string): string {
  return text.replace(/[&<>"]/g, (sign) => `&#${sign.charCodeAt(0)};`);
}
