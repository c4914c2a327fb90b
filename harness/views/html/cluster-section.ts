/** The frame of a page's cluster view, which `page/cluster-view.ts` fills. It does not depend on the view's data. */
import { note } from './components.ts';
import type { Section } from './document.ts';
import { markup, type Markup } from './markup.ts';

const button = (key: string, label: string, text: string): Markup =>
  markup`<button data-cluster="${key}" aria-label="${label}" title="${label}">${text}</button>`;

const HELP = [
  'Drag over the bands or select an event to move the cursor. The arrow keys step. n and N jump to a fault, a change of role or a mark of a scene, and v goes to the proof.',
  'f switches between folded repeats, an outline and all events. / filters by words: a|b is either, and -a excludes. + and − zoom.',
  'A message is listed when it arrives or is lost, and a long delayed one also when it is sent. A node that is down or paused keeps its last state, dimmed.',
  'Log entries show their term; dashed ones are not committed.',
];

export function clusterSection(story: string | undefined): Section {
  const moves = [
    button('N', 'Previous fault, change of role or mark', '«'),
    button('ArrowUp', 'Previous event', '‹'),
    button('ArrowDown', 'Next event', '›'),
    button('n', 'Next fault, change of role or mark', '»'),
    button('v', 'The violation, then the operations of its proof', 'Proof'),
  ];
  const body = markup`${story !== undefined && markup`<p id="cluster-story">${story}</p>`}
<p id="cluster-pending" class="soft">The events are still being collected.</p>
<div id="cluster-view" hidden><div class="controls">${moves}<span id="cluster-time" aria-live="polite"></span>
<span class="controls end">${button('-', 'Show more time', '−')}${button('+', 'Show less time', '+')}${button('?', 'Help', '?')}</span></div>
<div id="cluster-help" hidden>${HELP.map(note)}</div>
<div id="cluster-bands" tabindex="0" aria-label="Roles of the nodes; the arrow keys move the cursor"></div>
<div id="cluster-states"></div>
<div class="controls"><select id="cluster-detail" aria-label="Events to list"><option value="folded">Repeats folded</option><option value="outline">Outline</option><option value="all">All events</option></select>
<input id="cluster-filter" type="search" aria-label="Filter events" placeholder="Filter: n2 vote|append -clients"><span id="cluster-place" class="soft end"></span></div>
<div class="cluster-panels"><div id="cluster-events" tabindex="0" aria-label="Events; the arrow keys step"></div><div id="cluster-context"></div></div></div>`;
  return { id: 'cluster', title: 'What the cluster did', label: 'Cluster', body };
}
