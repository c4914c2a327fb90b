/** The contents of a file as pages that states share, with digests that cost no second pass over the data. */
import { createHash } from 'node:crypto';
import { overlapsPage, PAGE_BYTES, ZERO_PAGE, type Range } from '../pages.ts';

/** Digests are added modulo this number, so that of a whole is the sum of those of its parts. */
const DIGEST_RANGE = 2 ** 48;

export const digestOf = (label: string, bytes: Buffer | string = ''): number =>
  createHash('sha1').update(`${label}\0`).update(bytes).digest().readUIntLE(0, 6);

export const addDigests = (one: number, other: number): number => (one + other + DIGEST_RANGE) % DIGEST_RANGE;

export interface Page {
  readonly bytes: Buffer;
  /** 0 for a page of zeros, which therefore equals a hole. */
  readonly digest: number;
}

export interface Contents {
  readonly size: number;
  /** By number. All bytes beyond `size` are zeros. */
  readonly pages: ReadonlyMap<number, Page>;
  readonly digest: number;
}

/** Most versions of a page are in no state, so its digest is computed at the first use. */
class NumberedPage implements Page {
  readonly bytes: Buffer;
  readonly #number: number;
  #digest: number | undefined;

  constructor(number: number, bytes: Buffer) {
    this.bytes = bytes;
    this.#number = number;
  }

  get digest(): number {
    this.#digest ??= this.bytes.equals(ZERO_PAGE) ? 0 : digestOf(String(this.#number), this.bytes);
    return this.#digest;
  }
}

export const createPage = (number: number, bytes: Buffer): Page => new NumberedPage(number, bytes);

/** Returns the page `number` after a write of `bytes` at `offset` of the file. */
export function writtenPage(old: Page | undefined, number: number, offset: number, bytes: Buffer): Page {
  const start = number * PAGE_BYTES - offset;
  const part = bytes.subarray(Math.max(0, start), start + PAGE_BYTES);
  if (part.length === PAGE_BYTES) return createPage(number, part);
  const whole = Buffer.from(old?.bytes ?? ZERO_PAGE);
  part.copy(whole, Math.max(0, -start));
  return createPage(number, whole);
}

export function erasePages(pages: Map<number, Page>, range: Range): void {
  for (const [number, { bytes }] of pages) {
    if (!overlapsPage(number, range)) continue;
    const from = Math.max(0, range.from - number * PAGE_BYTES);
    const to = Math.min(PAGE_BYTES, range.to - number * PAGE_BYTES);
    if (to - from === PAGE_BYTES) pages.delete(number);
    else if (ZERO_PAGE.compare(bytes, from, to, from, to) !== 0)
      pages.set(number, createPage(number, Buffer.from(bytes).fill(0, from, to)));
  }
}

/** Takes over `pages`. */
export function createContents(size: number, pages: Map<number, Page>): Contents {
  erasePages(pages, { from: size, to: Infinity });
  let digest = size % DIGEST_RANGE;
  for (const page of pages.values()) digest = addDigests(digest, page.digest);
  return { size, pages, digest };
}

export function isProperPrefix(part: Contents, whole: Contents): boolean {
  return part.size < whole.size && createContents(part.size, new Map(whole.pages)).digest === part.digest;
}
