/** Reads one HTTP/1.1 response from the bytes of a connection (RFC 9112). */
import type { IncomingHttpHeaders } from 'node:http';

const LINE_FEED = 10;
const MAX_HEADER_BYTES = 64 * 1024;
const STATUS_LINE = /^HTTP\/1\.([01]) (\d{3})(?: |$)/;

export class ResponseReader {
  status = 0;
  /** Whether the connection can carry another request after this response. */
  isPersistent = false;
  /** The number of bytes received so far. */
  size = 0;
  /** By lowercase name. The values of a repeated header are joined, except those of `set-cookie`, which may contain commas. */
  readonly headers: IncomingHttpHeaders = {};
  readonly #onHead: ((status: number, headers: IncomingHttpHeaders) => void) | undefined;
  readonly #headLines: string[] = [];
  readonly #body: Buffer[] = [];
  #unreadBytes: Buffer = Buffer.alloc(0);
  #expectedPart: 'head' | 'content' | 'chunk size' | 'chunk' | 'chunk end' | 'trailer' | 'nothing' = 'head';
  /** The bytes that are missing from the content or the chunk. Infinity if the content ends with the connection. */
  #missingBytes = 0;

  constructor(onHead?: (status: number, headers: IncomingHttpHeaders) => void) {
    this.#onHead = onHead;
  }

  get bytes(): Buffer {
    return Buffer.concat(this.#body);
  }

  get body(): string {
    return this.bytes.toString();
  }

  /** Whether the end of the connection completes the response. */
  get endsAtClose(): boolean {
    return this.#missingBytes === Infinity;
  }

  /** Returns whether the response is complete. Throws if it is malformed. */
  add(bytes: Buffer): boolean {
    this.size += bytes.length;
    this.#unreadBytes = this.#unreadBytes.length === 0 ? bytes : Buffer.concat([this.#unreadBytes, bytes]);
    while (this.#expectedPart !== 'nothing') if (!this.#readNextPart()) return false;
    this.isPersistent &&= this.#unreadBytes.length === 0;
    return true;
  }

  /** Reads the next part. Returns false if more bytes are needed. */
  #readNextPart(): boolean {
    if (this.#expectedPart === 'content' || this.#expectedPart === 'chunk') {
      const part = this.#unreadBytes.subarray(0, this.#missingBytes);
      this.#body.push(part);
      this.#unreadBytes = this.#unreadBytes.subarray(part.length);
      this.#missingBytes -= part.length;
      if (this.#missingBytes === 0)
        this.#expectedPart = this.#expectedPart === 'chunk' ? 'chunk end' : 'nothing';
      return this.#missingBytes === 0;
    }
    const text = this.#takeLine();
    if (text === undefined) return false;
    if (this.#expectedPart === 'head') this.#addHeadLine(text);
    else if (this.#expectedPart === 'chunk size') {
      this.#missingBytes = parseInt(requireMatch(/^([\da-f]{1,8})(?:[\s;]|$)/i, text, 'chunk size')[1]!, 16);
      this.#expectedPart = this.#missingBytes === 0 ? 'trailer' : 'chunk';
    } else if (this.#expectedPart === 'chunk end') {
      requireMatch(/^$/, text, 'end of a chunk');
      this.#expectedPart = 'chunk size';
    } else if (text === '') this.#expectedPart = 'nothing';
    return true;
  }

  /** Like most clients, accepts a bare line feed. */
  #takeLine(): string | undefined {
    const end = this.#unreadBytes.indexOf(LINE_FEED);
    if (end < 0 && this.#unreadBytes.length > MAX_HEADER_BYTES)
      throw new Error('the header of the HTTP response is too long');
    if (end < 0) return undefined;
    const text = this.#unreadBytes.toString('latin1', 0, end);
    this.#unreadBytes = this.#unreadBytes.subarray(end + 1);
    return text.endsWith('\r') ? text.slice(0, -1) : text;
  }

  #addHeadLine(line: string): void {
    if (line === '') {
      if (this.#headLines.length > 0) this.#readHead(this.#headLines.splice(0));
    } else if (this.#headLines.push(line) === 1) requireMatch(STATUS_LINE, line, 'status line');
  }

  #readHead([statusLine, ...lines]: readonly string[]): void {
    const [, minorVersion, status] = STATUS_LINE.exec(statusLine!)!;
    this.status = Number(status);
    // An interim response is followed by the final one.
    if (this.status < 200) return;
    const { headers } = this;
    for (const line of lines) {
      const colon = line.indexOf(':');
      const name = line.slice(0, colon).toLowerCase();
      const value = line.slice(colon + 1).trim();
      if (name === 'set-cookie') (headers[name] ??= []).push(value);
      else headers[name] = Object.hasOwn(headers, name) ? `${String(headers[name])}, ${value}` : value;
    }
    this.#onHead?.(this.status, headers);

    const { 'content-length': length, connection = '' } = headers;
    this.#expectedPart = 'content';
    if (this.status === 204 || this.status === 304) this.#missingBytes = 0;
    else if (/chunked$/i.test(headers['transfer-encoding'] ?? '')) this.#expectedPart = 'chunk size';
    else if (length === undefined) this.#missingBytes = Infinity;
    else this.#missingBytes = Number(requireMatch(/^\s*(\d+)\s*$/, length, 'content length')[1]);
    this.isPersistent =
      (minorVersion === '1' ? !/\bclose\b/i.test(connection) : /\bkeep-alive\b/i.test(connection)) &&
      // The server would close such a connection while the next request is on its way.
      !/^timeout=[01]\b/.test(String(headers['keep-alive']));
  }
}

function requireMatch(pattern: RegExp, text: string, part: string): RegExpExecArray {
  const match = pattern.exec(text);
  if (match === null) throw new Error(`the HTTP response has an invalid ${part}`);
  return match;
}
