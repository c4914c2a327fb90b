/** HTML templates that escape their values, so that text from plans, logs and histories is never read as markup. */
import { printable } from '../../../platform/text/printable.ts';

export class Markup {
  readonly html: string;

  /** `html` is inserted as it is. Use `markup` for anything that contains data. */
  constructor(html: string) {
    this.html = html;
  }
}

/** A value of a template. `false`, `null` and `undefined` produce nothing. */
export type Content = Markup | string | number | false | null | undefined | readonly Content[];

/** A template tag. Values may stand in text and in quoted attributes. */
export function markup(parts: TemplateStringsArray, ...values: readonly Content[]): Markup {
  return new Markup(parts.map((part, index) => part + renderContent(values[index])).join(''));
}

export function joinContent(items: readonly Content[], separator: Content): Content {
  return items.map((item, index) => (index === 0 ? item : [separator, item]));
}

function renderContent(content: Content): string {
  if (content instanceof Markup) return content.html;
  if (content === false || content === null || content === undefined) return '';
  if (typeof content === 'object') return content.map(renderContent).join('');
  return printable(String(content)).replaceAll(/[&<>"']/g, (character) => HTML_ENTITIES[character]!);
}

const HTML_ENTITIES: { readonly [character: string]: string } = {
  '&': '&amp;',
  '<': '&lt;',
  '>': '&gt;',
  '"': '&quot;',
  "'": '&#39;',
};
