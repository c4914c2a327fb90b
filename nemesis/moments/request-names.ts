/**
 * Names the requests of one connection. A driver may send a statement's text in one request and execute it in later ones,
 * which have only data. The name belongs to the executions, because a fault at the preparation interrupts no work.
 */
import { ANY_REQUEST, PREPARATION, requestName } from './sends.ts';

const EXAMINED_BYTES = 16_384;
const MAX_STATEMENTS = 1000;
/** A binary request up to this size, such as a ping or a goodbye, has no room for data. */
const CONTROL_BYTES = 10;

/** The first bytes of these requests. A group is the handle of the statement. */
const POSTGRES = {
  anyMessage: /^[A-Z]\0/,
  preparation: /P\0\0[^]{2}([ -~]{0,80})\0(?=\s*[ -~]{3})/g,
  execution: /^B\0[^]{3}[^\0]*\0([^\0]*)\0/,
  laterExecution: /E\0\0\0[\t-@][ -~]*\0/,
} as const;
const MYSQL = {
  preparation: /^[^]{2}\0\0\x16\s*[ -~]{3}/,
  execution: /^[^]{3}\0\x17([^]{4})/,
} as const;

const STRING_LITERAL = /'[^']*'/g;
const TABLE_OF_QUERY = /\bfrom\s+(?:["`]?\w+["`]?\.)?["`]?([a-z_]\w{0,62})/i;
const LOCKING_CLAUSE = /\bfor (?:update|share)\b/i;

export class RequestNames {
  readonly #byHandle = new Map<string, string>();
  /** The statements whose handle the server has chosen, and that have not been executed yet. */
  #unexecuted: string[] = [];
  /** The name that the next request takes if it has no words. */
  #inherited: string | undefined;

  readonly #nameOf: (bytes: Buffer) => string;

  constructor(nameOf: (bytes: Buffer) => string = requestName) {
    this.#nameOf = nameOf;
  }

  /** Call for each request, in order. */
  next(bytes: Buffer): string {
    const name = this.#nameOf(bytes);
    const inherited = this.#inherited;
    this.#inherited = undefined;

    const ofStatement = this.#postgresName(bytes, name) ?? this.#mysqlName(bytes, name);
    if (ofStatement !== undefined) return ofStatement;
    if (name !== ANY_REQUEST) return (this.#inherited = name);

    const isControl = bytes.length <= CONTROL_BYTES && bytes.includes(0);
    return isControl ? name : (inherited ?? name);
  }

  #postgresName(bytes: Buffer, name: string): string | undefined {
    if (!POSTGRES.anyMessage.test(bytes.toString('latin1', 0, 2))) return undefined;
    const text = bytes.toString('latin1', 0, EXAMINED_BYTES);
    const handle = POSTGRES.execution.exec(text)?.[1];
    const executed = handle === undefined ? undefined : (this.#byHandle.get(handle) ?? name);

    const prepared = [...text.matchAll(POSTGRES.preparation)];
    for (const match of prepared) this.#remember(match[1]!, this.#nameOf(bytes.subarray(match.index)));

    const onlyPrepares =
      prepared.length > 0 && bytes.length <= EXAMINED_BYTES && !POSTGRES.laterExecution.test(text);
    return executed ?? (onlyPrepares ? PREPARATION : undefined);
  }

  #mysqlName(bytes: Buffer, name: string): string | undefined {
    // A write that is longer than its first packet may execute the statement too.
    if (bytes.length < 4 || bytes.readUIntLE(0, 3) + 4 !== bytes.length) return undefined;
    const text = bytes.toString('latin1', 0, 80);
    if (MYSQL.preparation.test(text)) {
      this.#unexecuted = [...this.#unexecuted.slice(-1), name];
      return PREPARATION;
    }

    const handle = MYSQL.execution.exec(text)?.[1];
    if (handle === undefined) return undefined;
    if (!this.#byHandle.has(handle)) {
      // After several preparations in a row, only the replies would tell which one this is.
      this.#remember(handle, this.#unexecuted.length === 1 ? this.#unexecuted[0]! : ANY_REQUEST);
      this.#unexecuted = [];
    }
    return this.#byHandle.get(handle);
  }

  #remember(handle: string, name: string): void {
    if (this.#byHandle.size === MAX_STATEMENTS) this.#byHandle.clear();
    this.#byHandle.set(handle, name);
  }
}

/** Like `requestName`, but names a query by the first table that it reads, and says if it locks. */
export function statementName(bytes: Buffer): string {
  const name = requestName(bytes);
  const text = /^(select|with)\b/i.test(name)
    ? bytes.toString('latin1', 0, EXAMINED_BYTES).replaceAll(STRING_LITERAL, '')
    : '';
  const table = TABLE_OF_QUERY.exec(text)?.[1];
  if (table === undefined) return name;
  return [name.split(' ', 1)[0], table, ...(LOCKING_CLAUSE.exec(text) ?? [])].join(' ');
}
