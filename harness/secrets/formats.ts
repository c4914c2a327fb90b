/** Applies the filter to the contents of a file, so that they keep their format. */
import { escapeUTF8 } from 'entities/escape';
import { parseLogEntry } from '../../platform/os/node-log.ts';
import type { HideOptions, Secrets } from './secrets.ts';

export type Format = keyof typeof LINE_FILTERS | 'markup';

/** A replay compares the formats that get labels. */
const HISTORY_OPTIONS: HideOptions = { hasLabels: true, skipsIssued: true };

export const hideInLogLine = (line: string, secrets: Secrets): string =>
  parseLogEntry(line) === undefined ? secrets.hide(line) : secrets.hideInJson(line);

const LINE_FILTERS = {
  history: (line, secrets) => secrets.hideInJson(line, HISTORY_OPTIONS),
  trace: (line, secrets) => secrets.hide(line, { hasLabels: true }),
  json: (line, secrets) => secrets.hideInJson(line),
  text: hideInLogLine,
} satisfies Record<string, typeof hideInLogLine>;

/** A script with its attributes and content, a style sheet, a tag, or text. */
const MARKUP_PART = /<script([^>]*)>[^]*?<\/script>|<style>[^]*?<\/style>|<[^>]*>|[^<]+/g;

/** `contents` is a whole document of markup, or whole lines of another format. */
export function hideInContents(contents: Buffer, format: Format, secrets: Secrets): Buffer {
  // The search for what a service has handed out is slow, and a history does not need it.
  const options = format === 'history' ? HISTORY_OPTIONS : undefined;
  if (format === 'markup') return Buffer.from(hideInMarkup(contents.toString(), secrets));
  if (!secrets.mayOccurIn(contents.toString(), options)) return contents;

  // Output need not be text, so lines without a secret keep their bytes.
  const shown = contents.toString('latin1').replaceAll(/[^\n]+/g, (raw) => {
    const line = Buffer.from(raw, 'latin1').toString();
    const hidden = secrets.mayOccurIn(line, options) ? LINE_FILTERS[format](line, secrets) : line;
    return hidden === line ? raw : Buffer.from(hidden).toString('latin1');
  });
  return Buffer.from(shown, 'latin1');
}

const XML_ENTITIES: Readonly<Record<string, string>> = { amp: '&', lt: '<', gt: '>', quot: '"', apos: "'" };

/** The decoder of `entities` would unpack its table for HTML at the start of every command. */
const decodeXml = (text: string): string =>
  text.replace(
    /&(?:(amp|lt|gt|quot|apos)|#(\d{1,6}|x[\da-fA-F]{1,5}));/g,
    (_, name?: string, code?: string) =>
      name === undefined ? String.fromCodePoint(Number(`0${code}`)) : XML_ENTITIES[name]!,
  );

/** Filters the texts, the attributes and the JSON of a page or an XML report. The code and the styles of a page are Faultline's own. */
function hideInMarkup(markup: string, secrets: Secrets): string {
  const hide = (escaped: string): string => {
    const text = decodeXml(escaped);
    const shown = secrets.hide(text);
    return shown === text ? escaped : escapeUTF8(shown);
  };
  return markup.replace(MARKUP_PART, (part, attributes: string | undefined) => {
    if (attributes?.includes('application/json'))
      return part.replace(/(?<=>)[^<]+/, (json) => secrets.hideInJson(json).replaceAll('<', '\\u003c'));
    if (attributes !== undefined || part.startsWith('<style>')) return part;
    return part.startsWith('<') ? part.replace(/(?<==")[^"]+(?=")/g, hide) : hide(part);
  });
}
