/**
 * Renders a report as a self-contained HTML file. Style, script and data are inline, and the Content Security Policy
 * blocks everything else. Run data is either escaped here or inserted as text by `page/main.ts`.
 */
import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { compiledFile } from '../built.ts';
import { typeable } from '../words/own-name.ts';
import { escapeHtml as text } from './escape-html.ts';
import { excerptHtml, involvedHtml } from './excerpt-html.ts';
import { isMeasurement } from './measurement.ts';
import type { ReportData, TransactionProof } from './page/data.ts';
import { STYLE } from './style.ts';

export function reportHtml(data: ReportData): string {
  const script = SCRIPTS.map(scriptOf).join('');
  const policy = `default-src 'none'; style-src '${hash(STYLE)}'; script-src '${hash(script)}'; base-uri 'none'; form-action 'none'`;
  return [
    '<!doctype html>',
    '<html lang="en">',
    '<head>',
    '<meta charset="utf-8">',
    `<meta http-equiv="Content-Security-Policy" content="${policy}">`,
    '<meta name="viewport" content="width=device-width, initial-scale=1">',
    `<title>${text(`${data.verdict}: ${data.plan}`)}</title>`,
    `<style>${STYLE}</style>`,
    '</head>',
    '<body>',
    head(data),
    data.counterexample === null ? '' : counterexample(data),
    ...data.proofs.map(proof),
    excerpt(data),
    diagrams(data),
    logs(data),
    measures(data),
    rest(data),
    `<script type="application/json" id="data">${inScript(JSON.stringify(data))}</script>`,
    `<script type="module">${script}</script>`,
    '</body>',
    '</html>',
    '',
  ].join('\n');
}

/** The page's modules in dependency order. They are concatenated, since a standalone page cannot import. */
const SCRIPTS = ['dom', 'ticks', 'charts', 'history', 'main'];

function scriptOf(name: string): string {
  return readFileSync(compiledFile(import.meta.url, `page/${name}.js`), 'utf8')
    .replaceAll(/^import .*$/gm, '')
    .replaceAll(/^export /gm, '')
    .replace(/^\/\/# sourceMappingURL.*$/m, '');
}

function verdictCell(check: ReportData['checks'][number]): string {
  return isMeasurement(check)
    ? '<td class="soft">measured</td>'
    : `<td class="verdict ${check.verdict}">${check.verdict}</td>`;
}

function head({ plan, about, verdict, explanation, checks, reproduce }: ReportData): string {
  const why =
    explanation === null
      ? ''
      : `<section class="why" aria-label="explanation"><p class="pattern">${text(explanation.pattern)}</p>${explanation.sentences.map((sentence) => `<p>${text(sentence)}</p>`).join('')}</section>`;
  const commands = reproduce
    .map(typeable)
    .map(
      (command) =>
        `<div class="controls"><code>${text(command)}</code><button data-copy="${text(command)}">copy</button></div>`,
    )
    .join('');
  return `<header><h1>${text(plan)}: <span class="verdict ${verdict}">${verdict}</span></h1>
<p class="soft">${text(about)}</p></header>
${why}
<h2>Reproduce</h2>${commands}
<h2>Checks</h2><div class="scroll"><table>${checks
    .map(
      (check) =>
        `<tr><td class="name">${text(check.checker)}</td>${verdictCell(check)}<td>${text(check.summary)}</td></tr>`,
    )
    .join('')}</table></div>`;
}

/**
 * Renders the history around the violation, with a table of the involved operations unless a counterexample or proof
 * already lists them.
 */
function excerpt({ history, counterexample, proofs }: ReportData): string {
  if (history === null) return '';
  return `${counterexample === null && proofs.length === 0 ? involvedHtml(history) : ''}${excerptHtml(history)}`;
}

function logs({ logs, counterexample }: ReportData): string {
  if (Object.values(logs).every((lines) => lines.length === 0)) return '';
  const hint =
    '<p class="soft">Select an operation of the counterexample to see the log of the node that answered it.</p>';
  return `<h2>Node logs</h2>${counterexample === null ? '' : hint}<div id="logs"></div>`;
}

function counterexample({ counterexample }: ReportData): string {
  const { key, of, operations, minimal, orders } = counterexample!;
  const others = operations.filter(({ needed }) => needed === false).map(({ id }) => `op ${id}`);
  const size =
    others.length > 0
      ? `; the proof needs ${operations.length - others.length}, and ${others.join(', ')} ${others.length === 1 ? 'gives' : 'give'} context`
      : minimal
        ? ', none of which can be left out'
        : '';
  const options = orders
    .map((_, at) => `<option value="${at}">order ${at + 1} of ${orders.length}</option>`)
    .join('');
  return `<h2>Counterexample</h2>
<p>${operations.length} of the ${of.toLocaleString('en')} operations${key === '' ? '' : ` of key <code>${text(key)}</code>`} are enough to show it${size}. Step through their possible orders: none can include the operation marked ✗.</p>
<div class="controls"><button id="earlier">◀ earlier</button><button id="later">later ▶</button><span id="place"></span>
<select id="orders" aria-label="which order">${options}</select>
<button id="zoom-out" aria-label="zoom out">−</button><button id="zoom-in" aria-label="zoom in">+</button><button id="scale">by time</button></div>
<div id="timeline" tabindex="0" aria-label="timeline; left and right step, plus and minus zoom"></div>
<p id="state" aria-live="polite"></p>
<ul id="remaining"></ul>`;
}

function proof({ name, level, transactions, sentences, picture }: TransactionProof): string {
  const rows = transactions.map(
    ({ process, steps, origin }, at) =>
      `<tr><td>T${at + 1}</td><td>process&nbsp;${process}</td><td>${text(steps)}</td><td class="number">${text(origin)}</td></tr>`,
  );
  const drawn = picture.length === 0 ? '' : `<pre aria-hidden="true">${text(picture.join('\n'))}</pre>`;
  return `<h2>${text(name)}: not ${text(level)}</h2>
<div class="scroll"><table>${rows.join('')}</table></div>
<ol>${sentences.map((sentence) => `<li>${text(sentence)}</li>`).join('')}</ol>${drawn}`;
}

function diagrams({ diagrams }: ReportData): string {
  if (diagrams.length === 0) return '';
  const drawn = diagrams.map(
    ({ title, lines }, at) =>
      `<details${at === 0 ? ' open' : ''}><summary>${text(title)}</summary><pre class="messages">${lines
        .map((line) => `<span class="${line.kind}">${text(line.text)}</span>`)
        .join('\n')}</pre></details>`,
  );
  return `<h2>Messages</h2>
<p class="soft">The messages that clients, nodes and services exchanged for an operation.</p>${drawn.join('')}`;
}

function measures({ faults, series }: ReportData): string {
  const rows = faults
    .map(
      ({ name, about, targets, from, until, ok, fail, info, firstOk }) =>
        `<tr><td>${text(name)}</td><td>${text(about === '' ? targets.join(' ') : about)}</td>${[
          `${(from / 1000).toFixed(1)} – ${(until / 1000).toFixed(1)} s`,
          String(ok),
          String(fail),
          String(info),
          firstOk === null ? 'none' : `${Number(firstOk.toPrecision(3))} ms`,
        ]
          .map((cell) => `<td class="number">${text(cell)}</td>`)
          .join('')}</tr>`,
    )
    .join('');
  const titles = ['when', 'ok', 'fail', 'unknown', 'first ok after'].map(
    (title) => `<th class="number">${title}</th>`,
  );
  const table = `<h2>Operations during faults</h2>
<div class="scroll"><table><tr><th>fault</th><th>on</th>${titles.join('')}</tr>${rows}</table></div>`;
  const charts = `<h2>Throughput and latency</h2>
${faults.length === 0 ? '' : '<p class="soft">Faults are shaded.</p>'}${['rate', 'latency'].map(plot).join('')}`;
  return `${series.buckets.length === 0 ? '' : charts}${faults.length === 0 ? '' : table}`;
}

function plot(id: string): string {
  return `<div class="plot" id="${id}" tabindex="0" aria-label="${id} over time; left and right choose a moment"></div>
<p class="soft values" id="${id}-values" aria-live="polite"></p>`;
}

function rest({ planText, environment }: ReportData): string {
  if (planText === null) return '';
  const rows = Object.entries(environment).map(
    ([name, value]) => `<tr><td>${text(name)}</td><td>${text(value)}</td></tr>`,
  );
  return `<h2>Plan</h2><pre>${text(planText)}</pre>
<h2>Environment</h2><div class="scroll"><table>${rows.join('')}</table></div>`;
}

/** Escapes JSON so that it cannot close its `<script>` element. */
function inScript(json: string): string {
  return json.replaceAll('<', '\\u003c').replaceAll('\u2028', '\\u2028').replaceAll('\u2029', '\\u2029');
}

function hash(content: string): string {
  return `sha256-${createHash('sha256').update(content).digest('base64')}`;
}
