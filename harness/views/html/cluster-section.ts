/** The frame of a page's cluster view, which `page/cluster-view.ts` fills. */
import type { ClusterData } from '../page/cluster/data.ts';
import { note } from './components.ts';
import type { Section } from './document.ts';
import { markup, type Markup } from './markup.ts';

const button = (key: string, label: string, text: string): Markup =>
  markup`<button data-cluster="${key}" aria-label="${label}" title="${label}">${text}</button>`;

export function clusterSection({ rows, focus, notes }: ClusterData): Section {
  const moves = [
    button('N', 'Previous fault or change of role', '«'),
    button('ArrowUp', 'Previous event', '‹'),
    button('ArrowDown', 'Next event', '›'),
    button('n', 'Next fault or change of role', '»'),
    rows[focus]!.kind === 'violation' &&
      button('v', 'The violation, then the operations of its proof', 'Proof'),
  ];
  const body = markup`<div class="controls">${moves}<span id="cluster-time" aria-live="polite"></span>
<span class="controls end">${button('-', 'Show more time', '−')}${button('+', 'Show less time', '+')}</span></div>
<div id="cluster-bands" tabindex="0" aria-label="Roles of the nodes; the arrow keys move the cursor"></div>
<div id="cluster-states"></div>
<div class="controls"><select id="cluster-detail" aria-label="Events to list"><option value="folded">Repeats folded</option><option value="outline">Outline</option><option value="all">All events</option></select>
<input id="cluster-filter" type="search" aria-label="Filter events" placeholder="Filter: n2 vote|append -clients"><span id="cluster-place" class="soft end"></span></div>
<div class="cluster-panels"><div id="cluster-events" tabindex="0" aria-label="Events; the arrow keys step"></div><div id="cluster-context"></div></div>
${note('Drag over the bands or select an event to move the cursor. The arrow keys step, and n and N jump. A message is listed when it arrives, and a lost or long delayed one when it is sent.')}
${notes.map((text) => markup`<p class="warning">${text}</p>`)}`;
  return { id: 'cluster', title: 'What the cluster did', label: 'Cluster', body };
}
