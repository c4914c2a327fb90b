/** The report sections for a history excerpt: a table of the operations involved, and the zoomable timeline. */
import { moment } from '../words/text.ts';
import { escapeHtml as text } from './escape-html.ts';
import type { HistoryExcerpt } from './page/data.ts';

const CONTROLS = [
  ['ArrowLeft', 'move left', '◀'],
  ['ArrowRight', 'move right', '▶'],
  ['-', 'zoom the history out', '−'],
  ['+', 'zoom the history in', '+'],
  ['Home', 'reset the view', 'reset'],
];

export function involvedHtml({ involved, hasTimes }: HistoryExcerpt): string {
  if (involved.length === 0) return '';
  const rows = involved.map(({ id, process, text: operation, node, from, until }) => {
    const time = hasTimes ? `${moment(from)} – ${until === null ? 'open' : moment(until)}` : '';
    return `<tr><td class="number">op ${id}</td><td>process&nbsp;${text(process)}</td><td><code>${text(operation)}</code></td><td>${text(node ?? '')}</td><td class="number">${time}</td></tr>`;
  });
  return `<h2>Operations involved</h2><div class="scroll"><table id="involved">${rows.join('')}</table></div>`;
}

export function excerptHtml({ operations, involved, focus }: HistoryExcerpt): string {
  const key = operations.find(({ id }) => id === focus)?.key ?? null;
  const filter =
    key === null || operations.every((operation) => operation.key === key)
      ? ''
      : `<label><input type="checkbox" id="history-key" value="${text(key)}"> only key <code>${text(key)}</code></label>`;
  const buttons = CONTROLS.map(
    ([action, label, symbol]) => `<button data-history="${action}" aria-label="${label}">${symbol}</button>`,
  );
  return `<h2>History around the violation</h2>
<p class="soft">${operations.length} operations, from op ${operations[0]!.id} to op ${operations.at(-1)!.id}. ${involved.length === 0 ? '' : 'Operations involved in the violation have a thick outline. '}Dashed operations failed, dotted ones have an unknown outcome, and faults are shaded. Drag to move; Ctrl+scroll to zoom.</p>
<div class="controls">${buttons.join('')}${filter}</div>
<div id="history" tabindex="0" aria-label="history; left and right move, plus and minus zoom"></div>
<p class="soft values" id="history-values">Point at an operation to see its details.</p>`;
}
