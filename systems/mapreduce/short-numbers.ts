/** Job and attempt numbers hold the coordinator's epoch in their upper part, which makes them too long to read. */

/** The size of the number range reserved for each epoch. */
export const NUMBERS_PER_EPOCH = 2 ** 32;
/** Larger quotients are not epochs, but random numbers such as a worker's `life`. */
const MAX_SHOWN_EPOCH = 999;

/** Writes each such number in a text as `EPOCH.COUNT`: 4294967298 becomes `1.2`. */
export function shortenNumbers(text: string): string {
  return text.replaceAll(/(?<![\w.])\d{10,13}(?![\w.])/g, (digits) => {
    const epoch = Math.floor(Number(digits) / NUMBERS_PER_EPOCH);
    return epoch < 1 || epoch > MAX_SHOWN_EPOCH ? digits : `${epoch}.${Number(digits) % NUMBERS_PER_EPOCH}`;
  });
}
