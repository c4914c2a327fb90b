/** The elements that several pages use. */
import { makeCommandsRunnable } from '../../../platform/text/own-name.ts';
import { formatWithCommas } from '../../../platform/text/text.ts';
import type { Tone } from './document.ts';
import { markup, type Content, type Markup } from './markup.ts';

/** A column's title. `number` aligns the column to the right, and `narrow` keeps its cells on one line. */
export type Column = string | { readonly title: string; readonly kind: 'number' | 'narrow' };

export const numberColumn = (title: string): Column => ({ title, kind: 'number' });
export const narrowColumn = (title: string): Column => ({ title, kind: 'narrow' });

/** On a narrow screen, each row becomes a block in which the cells carry the titles of their columns. */
export function table(columns: readonly Column[], rows: readonly (readonly Content[])[]): Markup {
  const all = columns.map((column) =>
    typeof column === 'string' ? { title: column, kind: 'text' } : column,
  );
  const head = all.map(({ title, kind }) => markup`<th class="${kind}">${title}</th>`);
  const body = rows.map(
    (cells) =>
      markup`<tr>${all.map(({ title, kind }, index) => markup`<td class="${kind}" data-title="${title}">${cells[index]}</td>`)}</tr>\n`,
  );
  return markup`<div class="scroll"><table><thead><tr>${head}</tr></thead><tbody>${body}</tbody></table></div>`;
}

/** Shows the first `limit` rows, and the others on request. */
export function longTable(
  columns: readonly Column[],
  rows: readonly (readonly Content[])[],
  limit: number,
): Content {
  if (rows.length <= limit + 2) return table(columns, rows);
  const rest = rows.slice(limit);
  return [
    table(columns, rows.slice(0, limit)),
    collapsible(`${formatWithCommas(rest.length)} more`, table(columns, rest)),
  ];
}

export function collapsible(summary: Content, body: Content): Markup {
  return markup`<details><summary>${summary}</summary>${body}</details>`;
}

export function note(content: Content): Markup {
  return markup`<p class="note">${content}</p>`;
}

export function code(text: string): Markup {
  return markup`<code>${text}</code>`;
}

/** Shows the parts of a message that are between backticks as code. */
export function withCode(message: string): Content {
  return message.split(/`([^`]+)`/).map((part, index) => (index % 2 === 1 ? code(part) : part));
}

export function codeBlock(lines: readonly string[]): Markup {
  return markup`<pre>${lines.join('\n')}</pre>`;
}

/** Shows `content` as plain text if there is no address. */
export function link(href: string | undefined, content: Content): Content {
  return href === undefined ? content : markup`<a href="${href}">${content}</a>`;
}

/** Text with a button that copies it. */
export function copyableText(text: string, purpose: string): Markup {
  return markup`<div class="copyable"><span class="purpose">${purpose}</span><code>${text}</code><button data-copy>Copy</button></div>`;
}

export function copyableCommand(line: string, purpose: string): Markup {
  return copyableText(makeCommandsRunnable(line), purpose);
}

export function callout(tone: Tone, title: string | undefined, sentences: readonly Content[]): Markup {
  const heading = title !== undefined && markup`<p class="pattern">${title}</p>`;
  return markup`<div class="callout ${tone}">${heading}${sentences.map((sentence) => markup`<p>${typeof sentence === 'string' ? withCode(sentence) : sentence}</p>`)}</div>`;
}

/** Shows `part of whole` with a bar. */
export function ratioBar(part: number, total: number, tone: Tone = 'neutral'): Markup {
  const width = total === 0 || part === 0 ? 0 : Math.max(2, (100 * part) / total);
  const bar = markup`<svg aria-hidden="true"><rect width="${width.toFixed(1)}%" height="100%"></rect></svg>`;
  return markup`<span class="ratio ${tone}">${bar}${formatWithCommas(part)} of ${formatWithCommas(total)}</span>`;
}

/** The frame of a chart, which `harness/views/page/line-chart.ts` fills. */
export function chartFrame(id: string, title: string): Markup {
  return markup`<figure class="chart" id="${id}" tabindex="0" aria-label="${title}; the arrow keys select a point"><figcaption>${title}</figcaption></figure>`;
}

/** Formats a time for a page, such as `2026-11-25 23:44:26`. */
export function formatUtc(date: Date): string {
  return date.toISOString().slice(0, 19).replace('T', ' ');
}

export function fileSize(bytes: number): string {
  if (bytes < 1000) return `${bytes} B`;
  return bytes < 1e6 ? `${(bytes / 1e3).toFixed(1)} kB` : `${(bytes / 1e6).toFixed(1)} MB`;
}
