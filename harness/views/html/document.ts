/**
 * The frame that all pages share. A page is self-contained: its style, script and data are inline, and its Content
 * Security Policy blocks everything else.
 */
import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { compiledFile } from '../../../platform/node/built.ts';
import { packageVersion } from '../../run/plan/environment.ts';
import type { ScriptData } from '../page/data.ts';
import { Markup, markup, type Content } from './markup.ts';

export interface Section {
  readonly id: string;
  readonly title: string;
  /** The section's name in the navigation bar. Defaults to `title`; false omits it. */
  readonly label?: string | false;
  readonly body: Content;
}

export interface Page {
  /** The kind of page, such as `Run` or `Campaign`. */
  readonly kind: string;
  readonly title: string;
  readonly status?: Status;
  /** Names and values, shown under the title. */
  readonly facts: readonly (readonly [name: string, value: Content])[];
  /** The address of the list of runs, if there is one. */
  readonly home?: string | undefined;
  /** Content above the first section. */
  readonly introduction?: Content;
  readonly sections: readonly (Section | undefined)[];
  readonly data?: ScriptData;
}

/** `expected` is a violation that does not fail the command. */
export type Tone = 'valid' | 'invalid' | 'unknown' | 'expected' | 'neutral';

export interface Status {
  readonly text: string;
  readonly tone: Tone;
}

export function badge({ text, tone }: Status): Markup {
  return markup`<span class="badge ${tone}">${text}</span>`;
}

export function pageHtml({
  kind,
  title,
  status,
  facts,
  home,
  introduction,
  data = {},
  ...page
}: Page): string {
  // `build/page.js` writes both files.
  const style = readFileSync(compiledFile(import.meta.url, 'page.min.css'), 'utf8');
  const script = readFileSync(compiledFile(import.meta.url, 'page.min.js'), 'utf8');
  const policy = `default-src 'none'; style-src '${digest(style)}'; script-src '${digest(script)}'; img-src data:; base-uri 'none'; form-action 'none'`;
  const sections = page.sections.filter((section) => section !== undefined);
  const links = sections.flatMap(({ id, title, label = title }) =>
    label === false ? [] : markup`<a href="#${id}">${label}</a>`,
  );
  return markup`<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta http-equiv="Content-Security-Policy" content="${policy}">
<meta name="viewport" content="width=device-width, initial-scale=1">
<link rel="icon" href="data:,">
<title>${title}${status && `: ${status.text}`} · Faultline</title>
<style>${new Markup(style)}</style>
</head>
<body>
<header><div class="column">
<p class="trail"><b>Faultline</b>${home !== undefined && markup`<a href="${home}">All results</a>`}<span>${kind}</span></p>
<h1><span>${title}</span> ${status && badge(status)}</h1>
<dl class="facts">${facts.map(([name, value]) => markup`<div><dt>${name}</dt><dd>${value}</dd></div>`)}</dl>
</div></header>
${links.length > 2 && markup`<nav aria-label="Sections"><div class="column">${links}</div></nav>`}
<main class="column">
${introduction}
${sections.map(({ id, title, body }) => markup`<section id="${id}"><h2>${title}</h2>${body}</section>\n`)}</main>
<footer class="column">Faultline ${packageVersion()}</footer>
${dataElement('data', data)}
${scriptElement('type="module" async', script)}
</body>
</html>
`.html;
}

/** Follows a page that was sent without its cluster view. A browser adds it to the page's body. */
export function lateClusterHtml(cluster: ScriptData['cluster']): string {
  return dataElement('late-cluster', { cluster }).html;
}

/** Escapes the JSON so that it cannot close its element. */
function dataElement(id: string, data: ScriptData): Markup {
  return scriptElement(`type="application/json" id="${id}"`, JSON.stringify(data).replaceAll('<', '\\u003c'));
}

/** Not a tagged template, in which the bundler would replace the end tag by a call of its runtime. */
const scriptElement = (attributes: string, content: string): Markup =>
  new Markup(`<script ${attributes}>${content}</script>`);

function digest(content: string): string {
  return `sha256-${createHash('sha256').update(content).digest('base64')}`;
}
