/** DOM helpers for the page. Run data is only inserted as text and attributes, never as markup. */
import type { ReportData } from './data.ts';

export const data = JSON.parse(document.getElementById('data')!.textContent) as ReportData;
const SVG = 'http://www.w3.org/2000/svg';
type Attributes = { readonly [name: string]: string | number };

export function element(
  name: string,
  attributes: Attributes = {},
  ...children: readonly (Node | string)[]
): HTMLElement {
  const made = document.createElement(name);
  for (const [key, value] of Object.entries(attributes)) made.setAttribute(key, String(value));
  made.append(...children);
  return made;
}

export function svg(name: string, attributes: Attributes = {}, text?: string): SVGElement {
  const made = document.createElementNS(SVG, name);
  for (const [key, value] of Object.entries(attributes)) made.setAttribute(key, String(value));
  if (text !== undefined) made.textContent = text;
  return made;
}

export const at = (id: string): HTMLElement => document.getElementById(id)!;
export const seconds = (ms: number): string => `${(ms / 1000).toFixed(3)} s`;
