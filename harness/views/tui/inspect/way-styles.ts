/** Terminal styles for the lines of a sequence diagram. */
import type { DrawnLine } from '../../../judge/explain/messages/diagram.ts';
import type { Style } from '../spans.ts';

export const TRACE_LINE_STYLES: { readonly [kind in DrawnLine['kind']]: Style } = {
  head: 'bold',
  message: 'plain',
  lost: 'bad',
  note: 'dim',
};
