/** Reads one HTTP/1.1 response from the bytes of a connection (RFC 9112). */

const CRLF = '\r\n';
const MAX_HEADER_BYTES = 64 * 1024;
const STATUS_LINE = /^HTTP\/1\.([01]) (\d{3})(?: |\r|$)/;

export class ResponseReader {
  status = 0;
  /** Whether the connection can carry another request after this response. */
  isPersistent = false;
  /** The number of bytes received so far. */
  size = 0;
  readonly #body: Buffer[] = [];
  #unreadBytes: Buffer = Buffer.alloc(0);
  #expectedPart: 'head' | 'content' | 'chunk size' | 'chunk' | 'chunk end' | 'trailer' | 'nothing' = 'head';
  /** The bytes that are missing from the content or the chunk. Infinity if the content ends with the connection. */
  #missingBytes = 0;

  get body(): string {
    return Buffer.concat(this.#body).toString();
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
    const text = this.#takeUntil(this.#expectedPart === 'head' ? CRLF + CRLF : CRLF);
    if (text === undefined) return false;
    if (this.#expectedPart === 'head') this.#readHead(text);
    else if (this.#expectedPart === 'chunk size') {
      this.#missingBytes = parseInt(requireMatch(/^([\da-f]{1,8})(?:[\s;]|$)/i, text, 'chunk size')[1]!, 16);
      this.#expectedPart = this.#missingBytes === 0 ? 'trailer' : 'chunk';
    } else if (this.#expectedPart === 'chunk end') {
      requireMatch(/^$/, text, 'end of a chunk');
      this.#expectedPart = 'chunk size';
    } else if (text === '') this.#expectedPart = 'nothing';
    return true;
  }

  #takeUntil(delimiter: string): string | undefined {
    const end = this.#unreadBytes.indexOf(delimiter, 0, 'latin1');
    if (end < 0 && this.#unreadBytes.length > MAX_HEADER_BYTES)
      throw new Error('the header of the HTTP response is too long');
    if (end < 0) return undefined;
    const text = this.#unreadBytes.toString('latin1', 0, end);
    this.#unreadBytes = this.#unreadBytes.subarray(end + delimiter.length);
    return text;
  }

  #readHead(head: string): void {
    const [, minorVersion, status] = requireMatch(STATUS_LINE, head, 'status line');
    this.status = Number(status);
    // An interim response is followed by the final one.
    if (this.status < 200) return;
    const length = /^content-length:(.*)$/im.exec(head)?.[1];
    this.#expectedPart = 'content';
    if (this.status === 204 || this.status === 304) this.#missingBytes = 0;
    else if (/^transfer-encoding:.*chunked\s*$/im.test(head)) this.#expectedPart = 'chunk size';
    else if (length === undefined) this.#missingBytes = Infinity;
    else this.#missingBytes = Number(requireMatch(/^\s*(\d+)\s*$/, length, 'content length')[1]);
    this.isPersistent = minorVersion === '1' && !/^connection:.*\bclose\b/im.test(head);
  }
}

function requireMatch(pattern: RegExp, text: string, part: string): RegExpExecArray {
  const match = pattern.exec(text);
  if (match === null) throw new Error(`the HTTP response has an invalid ${part}`);
  return match;
}
