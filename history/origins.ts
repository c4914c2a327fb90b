/** Rewrites a text about ops in the terms of their file: with its names for clients, and its line numbers. */
import type { ProcessId } from './op.ts';

export interface Origins {
  /** The clients that the file knows by another name than their process. */
  readonly clients: ReadonlyMap<number, ProcessId>;
  /** The line of each op, by its index. Undefined if the indices serve better. */
  readonly lines: Int32Array | undefined;
}

/** A quoted value comes first, so that nothing inside it is rewritten. */
const REFERENCE =
  /"(?:[^"\\]|\\.)*"|\b(?:([Oo]p|[Pp]rocess) (\d+(?: – \d+(?![.\d]))?)|([Oo]ps|[Pp]rocesses) (\d+(?:(?:, | and | to )\d+\b)+))/g;

export function inOwnTerms(text: string, origins: Origins | undefined): string {
  if (origins === undefined) return text;
  const { clients, lines } = origins;
  return text.replace(REFERENCE, (all, one?: string, number?: string, many?: string, numbers?: string) => {
    const noun = one ?? many;
    const list = number ?? numbers!;
    if (noun === undefined) return all;
    if (/^p/i.test(noun))
      return `${noun} ${list.replaceAll(/\d+/g, (n) => String(clients.get(Number(n)) ?? n))}`;
    if (lines === undefined || list.match(/\d+/g)!.some((n) => !lines[Number(n)])) return all;

    // A whole operation has both its ops on one line.
    const places = list.replaceAll(/\d+/g, (n) => String(lines[Number(n)])).replace(/^(\d+) – \1$/, '$1');
    return `${noun.replace('op', 'line').replace('Op', 'Line')} ${places}`;
  });
}
