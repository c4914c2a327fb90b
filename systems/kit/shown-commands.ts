/** The commands at the end of a log, as `NodeStatus.logCommands` reports them. */
import type { Json } from '../contract.ts';
import type { Log } from './log.ts';

const SHOWN_ENTRIES = 8;
const MAX_TEXT_LENGTH = 64;

/** A status is read after every handler, so the list is kept until the log changes. */
export class ShownCommands<Entry extends readonly [term: number, ...Json[]]> {
  readonly #log: Log<Entry>;
  readonly #describe: (entry: Entry) => string;
  #entries: readonly Entry[] = [];
  #texts: readonly string[] = [];

  constructor(log: Log<Entry>, describe: (entry: Entry) => string) {
    this.#log = log;
    this.#describe = describe;
  }

  get texts(): readonly string[] {
    const { lastIndex, start } = this.#log;
    const count = Math.min(SHOWN_ENTRIES, lastIndex - start.index);
    if (count === this.#entries.length && this.#log.at(lastIndex) === this.#entries.at(-1))
      return this.#texts;

    const entries = this.#log.slice(lastIndex - count + 1, count, Infinity);
    this.#texts = entries.map((entry) => this.#texts[this.#entries.indexOf(entry)] ?? this.#describe(entry));
    this.#entries = entries;
    return this.#texts;
  }
}

/** Returns a command's name and texts, as in `put k1 a`. Its numbers belong to the session, and are left out. */
export function commandText(command: readonly Json[]): string {
  let text = '';
  for (const part of command)
    if (typeof part === 'string') text += `${text === '' ? '' : ' '}${part.slice(0, MAX_TEXT_LENGTH)}`;
  return text;
}
