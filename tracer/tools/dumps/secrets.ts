/** Keeps environment variables out of core files, which CI servers publish with the run's folder. */
import { readFileSync } from 'node:fs';
import { statFields } from '../../kernel/stops.ts';

const SECRET_NAME = /SECRET|TOKEN|PASS|KEY|CREDENTIAL|AUTH|PRIVATE|COOKIE|SESSION|DSN/i;
const URL_WITH_PASSWORD = /:\/\/[^/\s]*:[^/\s]*@/;
/** A shorter value would match unrelated memory. */
const MIN_LENGTH = 6;
/** The field of `stat` with the address of the environment. */
const ENVIRONMENT_START_FIELD = 47;
const MASK_CHARACTER = '*';
/** Each piece of a secret costs one pass over the memory. Any 16 bytes of a secret contain a whole piece. */
const [PIECE_LENGTH, MAX_PIECES] = [8, 32];
const MIN_FRAGMENT_LENGTH = 12;

/**
 * Returns a function that masks a copy of the process's memory from `address` on: all values in the environment, and
 * the program's own copies of those that look secret.
 */
export function createMasker(tid: number): (bytes: Buffer, address: number) => void {
  const environment = readFileSync(`/proc/${tid}/environ`, 'latin1');
  const start = Number(statFields(`/proc/${tid}/stat`)[ENVIRONMENT_START_FIELD]);
  const variables = [...environment.matchAll(/([^\0=]+)=([^\0]*)/g)].map(({ 1: name, 2: value, index }) => ({
    name: name!,
    value: value!,
    from: start + index + name!.length + 1,
  }));
  const secrets = variables
    .filter(({ name, value }) => SECRET_NAME.test(name) || URL_WITH_PASSWORD.test(value))
    // A path only says where a secret is, and gdb may need it to find a library.
    .filter(({ value }) => value.length >= MIN_LENGTH && !/^\/[\w./-]*$/.test(value))
    .map(({ value }) => Buffer.from(value, 'latin1'));
  return (bytes, address) => {
    const clampOffset = (at: number): number => Math.min(Math.max(0, at - address), bytes.length);
    for (const { value, from } of variables)
      bytes.fill(MASK_CHARACTER, clampOffset(from), clampOffset(from + value.length));
    for (const secret of secrets) maskCopies(bytes, secret);
  };
}

/** Also masks fragments, because vector registers copy 16 bytes or more at a time, and are saved on the stack. */
function maskCopies(bytes: Buffer, secret: Buffer): void {
  const pieces = Math.min(Math.max(1, Math.floor(secret.length / PIECE_LENGTH)), MAX_PIECES);
  for (let offset = 0; offset < pieces * PIECE_LENGTH; offset += PIECE_LENGTH) {
    const piece = secret.subarray(offset, offset + PIECE_LENGTH);
    for (let at = 0; (at = bytes.indexOf(piece, at)) >= 0; at++) {
      let [from, to] = [0, piece.length];
      while (offset + from > 0 && bytes[at + from - 1] === secret[offset + from - 1]) from--;
      while (offset + to < secret.length && bytes[at + to] === secret[offset + to]) to++;
      if (to - from >= Math.min(MIN_FRAGMENT_LENGTH, secret.length))
        bytes.fill(MASK_CHARACTER, at + from, at + to);
    }
  }
}
