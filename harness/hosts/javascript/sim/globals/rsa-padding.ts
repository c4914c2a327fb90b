/** Draws the padding of `publicEncrypt` from the node's seed. OpenSSL would draw it itself, so it gets a padded block (RFC 8017, section 7). */
import nodeCrypto, { KeyObject } from 'node:crypto';
import { bytesOf, type Data } from './bytes-of.ts';
import { replace } from './replace.ts';

const { RSA_NO_PADDING, RSA_PKCS1_PADDING } = nodeCrypto.constants;

interface Options {
  readonly key: unknown;
  readonly padding?: number;
  readonly encoding?: BufferEncoding;
  readonly oaepHash?: string;
  readonly mgf1Hash?: string;
  readonly oaepLabel?: Data;
}

export function replaceRsaPadding(): void {
  replace(nodeCrypto, 'publicEncrypt', (_, [key, data], original) => {
    // The first call validates the arguments, and gives the size of a block.
    const real = original() as Buffer;
    const options: Options = key instanceof KeyObject || key.key === undefined ? { key } : key;
    if (options.padding === RSA_NO_PADDING) return real;

    const pad = options.padding === RSA_PKCS1_PADDING ? padPkcs1 : padOaep;
    const block = pad(bytesOf(data, options.encoding), real.length, options);
    const { oaepHash: __, mgf1Hash: ___, oaepLabel: ____, ...others } = options;
    return original([{ ...others, padding: RSA_NO_PADDING }, block]);
  });
}

function padPkcs1(message: Buffer, size: number): Buffer {
  const filler = nodeCrypto.randomBytes(size - message.length - 3).map((byte) => byte || 1);
  return Buffer.concat([Buffer.of(0, 2), filler, Buffer.of(0), message]);
}

function padOaep(message: Buffer, size: number, options: Options): Buffer {
  const { oaepHash = 'sha1', mgf1Hash = oaepHash, oaepLabel = '', encoding } = options;
  const label = nodeCrypto.hash(oaepHash, bytesOf(oaepLabel, encoding), 'buffer');
  const seed = nodeCrypto.randomBytes(label.length);
  const zeros = Buffer.alloc(size - message.length - 2 * label.length - 2);
  const body = masked(Buffer.concat([label, zeros, Buffer.of(1), message]), seed, mgf1Hash);
  return Buffer.concat([Buffer.of(0), masked(seed, body, mgf1Hash), body]);
}

/** Applies the mask that MGF1 makes of `seed`. */
export function masked(bytes: Uint8Array, seed: Uint8Array, hash: string): Uint8Array {
  const mask: number[] = [];
  for (let round = 0; mask.length < bytes.length; round++)
    mask.push(...nodeCrypto.hash(hash, Buffer.concat([seed, Buffer.of(0, 0, round >> 8, round)]), 'buffer'));
  return bytes.map((byte, at) => byte ^ mask[at]!);
}
