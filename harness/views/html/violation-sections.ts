/** The sections of a run's page that show a violation: its proof, the history around it and the nodes' logs. */
import { formatNsInterval } from '../../../checkers/wording.ts';
import { joinWithAnd } from '../../../history/wording.ts';
import { formatWithCommas, formatRunTime, plural } from '../../../platform/text/text.ts';
import type { Counterexample, HistoryExcerpt, NodeLogs, TransactionProof } from '../page/data.ts';
import { code, link, narrowColumn, note, numberColumn, table } from './components.ts';
import type { Section } from './document.ts';
import { joinContent, markup, type Content } from './markup.ts';

const MAX_NAMED_OPERATIONS = 8;

export function counterexampleSection({
  key,
  of,
  size: { operations, context: contextIds },
  minimal,
  orders,
  proof,
  start,
}: Counterexample): Section {
  const context = contextIds.map((id) => `op ${id}`);
  const isAlone = operations === 1;
  const size =
    context.length > 0
      ? `; the proof needs ${formatWithCommas(operations - context.length)}, and ${joinWithAnd(context, MAX_NAMED_OPERATIONS)} ${context.length === 1 ? 'gives' : 'give'} context`
      : minimal && !isAlone && ', and none can be left out';
  const stepped = orders[0]?.steps[0]?.remaining.map(({ operation }) => operation);
  const skipped = contextIds.filter((id) => stepped?.includes(id) === false).map((id) => `op ${id}`);
  const options = orders.map(
    (_, index) => markup`<option value="${index}">Order ${index + 1} of ${orders.length}</option>`,
  );
  const conclusion =
    proof === undefined
      ? `No ${isAlone ? 'valid order' : 'order of them'} can include`
      : `The symptom, “${proof.kind}”, appears in`;
  const body = markup`${start !== undefined && markup`<p>${start}</p>`}<p>${formatWithCommas(operations)} of the ${formatWithCommas(of)} operations${key !== '' && [' on key ', code(key)]} ${isAlone ? 'shows' : 'show'} the violation${size}. ${conclusion} the operation marked&nbsp;✗.${skipped.length > 0 && ` The steps leave out ${joinWithAnd(skipped)}, which only the explanation cites.`}</p>
<div class="controls"><span class="controls"${orders.length === 0 && ' hidden'}><button id="earlier">Previous step</button><button id="later">Next step</button><select id="orders" aria-label="Order"${orders.length < 2 && ' hidden'}>${options}</select><span id="place" class="soft"></span></span>
<span class="controls end"><button id="zoom-out" aria-label="Zoom out">−</button><button id="zoom-in" aria-label="Zoom in">+</button><button id="timeline-reset" aria-label="Reset the view">Reset</button><label><input type="checkbox" id="to-scale"> To scale</label></span></div>
<div id="timeline" class="timeline" tabindex="0" aria-label="Counterexample; the arrow keys step, and plus and minus zoom"></div>
<p class="note readout" id="timeline-readout">Select an operation to see its details.</p>
<p id="state" aria-live="polite"></p>
<ul id="remaining"></ul>`;
  return { id: 'counterexample', title: 'Counterexample', body };
}

export function proofSection(proof: TransactionProof, index: number): Section {
  const { name, level, transactions, sentences, picture } = proof;
  const rows = transactions.map(({ name, process, steps, origin }) => [name, process, steps, origin]);
  return {
    id: `proof-${index + 1}`,
    title: `${name}: not ${level}`,
    label: index === 0 && 'Proof',
    body: [
      table([narrowColumn('Transaction'), narrowColumn('Process'), 'Steps', 'In the history'], rows),
      markup`<ol>${sentences.map((sentence) => markup`<li>${sentence}</li>`)}</ol>`,
      picture.length > 0 && markup`<pre>${picture.join('\n')}</pre>`,
    ],
  };
}

const HISTORY_CONTROLS = [
  ['ArrowLeft', 'Move left', '←'],
  ['ArrowRight', 'Move right', '→'],
  ['-', 'Zoom out', '−'],
  ['+', 'Zoom in', '+'],
  ['Home', 'Reset the view', 'Reset'],
];

/** `listsInvolved` adds a table of the operations that the violation refers to. */
export function historySection(history: HistoryExcerpt, listsInvolved: boolean): Section {
  const { operations, involved, focus } = history;
  const key = operations.find(({ id }) => id === focus)?.key ?? null;
  const isOneKey = involved.length > 0 && involved.every((operation) => operation.key === key);
  const filter =
    key !== null &&
    operations.some((operation) => operation.key !== key) &&
    markup`<label><input type="checkbox" id="history-key"${isOneKey && ' checked'}> Only key ${code(key)}</label>`;
  const buttons = HISTORY_CONTROLS.map(
    ([action, label, text]) =>
      markup`<button data-history="${action}" aria-label="${label}">${text}</button>`,
  );
  const body = markup`${listsInvolved && involvedTable(history)}
<div class="controls">${buttons}${filter}<span class="legend end">${involved.length > 0 && markup`<span class="key blocked">shows the violation</span><span class="key involved">involved</span>`}<span class="key">ok</span><span class="key outcome-fail">failed</span><span class="key outcome-info">unknown outcome</span></span></div>
<div id="operations" class="timeline" tabindex="0" aria-label="History; the arrow keys move, and plus and minus zoom"></div>
<p class="note readout" id="operations-readout">Select an operation to see its details. Drag to move, and scroll with Ctrl to zoom.</p>`;
  return { id: 'history', title: 'History around the violation', label: 'History', body };
}

function involvedTable({ involved, hasTimes }: HistoryExcerpt): Content {
  if (involved.length === 0) return false;
  const rows = involved.map(({ id, process, text, node, from, until }) => [
    markup`<button class="link" data-operation="${id}">op ${id}</button>`,
    process,
    code(text),
    node,
    hasTimes &&
      (until === null ? `${formatRunTime(from)} – open` : formatNsInterval(from * 1e6, until * 1e6)),
  ]);
  const columns = [narrowColumn('Op'), narrowColumn('Process'), 'Operation', 'Node', numberColumn('Time')];
  return markup`<div id="involved">${table(columns, rows)}</div>`;
}

export function logsSection(
  { nodes, lines, total }: NodeLogs,
  addresses: { readonly [node: string]: string | undefined },
): Section {
  const boxes = nodes.map(
    (node, index) =>
      markup`<label class="node-${index % 6}"><input type="checkbox" data-node="${index}" checked> ${node}</label>`,
  );
  const included =
    lines.length < total && `This page has ${formatWithCommas(lines.length)} of ${plural(total, 'line')}. `;
  const files = joinContent(
    nodes.map((node) => link(addresses[node], node)),
    ', ',
  );
  const body = markup`<div class="controls"><span id="logs-title" aria-live="polite"></span><span class="controls end">${nodes.length > 1 && boxes}<button id="logs-close" hidden>Close</button></span></div>
<div id="log-lines" tabindex="0" aria-label="Log lines"></div>
${note([included, 'Complete logs: ', files])}`;
  return { id: 'logs', title: 'Node logs', label: 'Logs', body };
}
