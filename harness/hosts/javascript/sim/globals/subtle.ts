/** Computes the digests, HMACs and derived keys of `crypto.subtle` with the synchronous functions of `node:crypto`. */
import nodeCrypto, { type webcrypto } from 'node:crypto';
import { types } from 'node:util';
import { withoutDeprecations } from '../../net-internals.ts';
import { refuse, type RunningNode } from '../guard.ts';
import { functionNamesOf, POOL_ADVICE } from './outside.ts';
import { replace, type InNode } from './replace.ts';
import { bytesOf, runJob } from './thread-pool.ts';
import { assertAsynchronous } from './timers.ts';

type Key = webcrypto.CryptoKey;
type Algorithm = string | { readonly name: string; readonly hash?: Algorithm; readonly length?: number };
type Derivation = webcrypto.Pbkdf2Params & webcrypto.HkdfParams;

/** The default length of an HMAC key is the block size of its hash, in bits. */
const BLOCK_BITS: { readonly [hash: string]: number } = {
  sha1: 512,
  sha256: 512,
  sha384: 1024,
  sha512: 1024,
};

const SIMULATED: { readonly [name: string]: InNode } = {
  digest: (node, [algorithm, data]) =>
    runJob(node, () => arrayBufferOf(nodeCrypto.createHash(hashOf(algorithm)).update(dataOf(data)).digest())),
  sign: (node, [algorithm, key, data]) =>
    runJob(node, () => arrayBufferOf(hmac('sign', algorithm, key, data))),
  verify: (node, [algorithm, key, signature, data]) =>
    runJob(node, () => hmac('verify', algorithm, key, data).equals(dataOf(signature))),
  deriveBits: (node, [algorithm, key, bits]) => derive(node, 'deriveBits', algorithm, key, bits),

  async deriveKey(node, [algorithm, key, type, isExtractable, usages]) {
    const bytes = await derive(node, 'deriveKey', algorithm, key, keyBitsOf('deriveKey', type));
    return crypto.subtle.importKey('raw', bytes, type, isExtractable, usages);
  },
  async generateKey(node, [type, isExtractable, usages]) {
    const bytes = await runJob(node, () => nodeCrypto.randomBytes(keyBitsOf('generateKey', type) / 8));
    return crypto.subtle.importKey('raw', bytes, type, isExtractable, usages);
  },

  // These need no other thread.
  importKey: (_, __, original) => original(),
  exportKey: (_, [format, key], original) =>
    format === 'jwk' || key?.type === 'secret' ? original() : refuseAlgorithm('exportKey', key?.algorithm),
};

export function replaceSubtle(): void {
  const prototype = Object.getPrototypeOf(crypto.subtle) as object;
  for (const name of functionNamesOf(prototype))
    replace(prototype, name, (node, ...call) => {
      assertAsynchronous(node, `crypto.subtle.${name}()`);
      return (SIMULATED[name] ?? refuse(`crypto.subtle.${name}()`, POOL_ADVICE))(node, ...call);
    });
}

function hmac(usage: 'sign' | 'verify', algorithm: Algorithm, key: Key, data: unknown): Buffer {
  if (nameOf(algorithm) !== 'HMAC') refuseAlgorithm(usage, algorithm);

  const secret = secretOf(key, algorithm, usage);
  const { hash } = key.algorithm as webcrypto.HmacKeyAlgorithm;
  return nodeCrypto.createHmac(hashOf(hash), secret).update(dataOf(data)).digest();
}

function derive(
  node: RunningNode,
  usage: 'deriveBits' | 'deriveKey',
  algorithm: Derivation,
  key: Key,
  bits: number | null,
): Promise<ArrayBuffer> {
  const name = nameOf(algorithm);
  if (name !== 'PBKDF2' && name !== 'HKDF') refuseAlgorithm(usage, algorithm);

  return runJob(node, () => {
    const { hash, salt, info, iterations } = algorithm;
    const secret = secretOf(key, algorithm, usage);
    if (bits === null || bits % 8 !== 0)
      throw new DOMException('length must be a multiple of 8', 'OperationError');
    if (name === 'HKDF')
      return nodeCrypto.hkdfSync(hashOf(hash), secret, dataOf(salt), dataOf(info), bits / 8);

    if (iterations === 0) throw new DOMException('iterations cannot be zero', 'OperationError');
    return arrayBufferOf(nodeCrypto.pbkdf2Sync(secret, dataOf(salt), iterations, bits / 8, hashOf(hash)));
  });
}

function keyBitsOf(method: string, type: Exclude<Algorithm, string>): number {
  if (nameOf(type) === 'HMAC') return type.length ?? BLOCK_BITS[hashOf(type.hash)]!;
  return nameOf(type).startsWith('AES-') ? type.length! : refuseAlgorithm(method, type);
}

function secretOf(key: Key, algorithm: Algorithm, usage: webcrypto.KeyUsage): Buffer {
  if (nameOf(key.algorithm) !== nameOf(algorithm) || !key.usages.includes(usage))
    throw new DOMException(`Unable to use this key to ${usage}`, 'InvalidAccessError');
  return withoutDeprecations(() => nodeCrypto.KeyObject.from(key)).export();
}

function hashOf(algorithm: Algorithm | undefined): string {
  const name = nameOf(algorithm);
  if (/^SHA-(1|256|384|512)$/.test(name)) return name.replace('SHA-', 'sha');
  if (/^SHA3-|SHAKE|^KT\d/.test(name)) refuse(`${name} of crypto.subtle`, POOL_ADVICE);
  throw new DOMException('Unrecognized algorithm name', 'NotSupportedError');
}

function dataOf(data: unknown): Buffer {
  if (ArrayBuffer.isView(data) || types.isArrayBuffer(data)) return bytesOf(data);
  const error = new TypeError(
    'The argument is not an instance of ArrayBuffer, Buffer, TypedArray, or DataView.',
  );
  throw Object.assign(error, { code: 'ERR_INVALID_ARG_TYPE' });
}

const nameOf = (algorithm: Algorithm | undefined): string =>
  String(typeof algorithm === 'string' ? algorithm : algorithm?.name).toUpperCase();

const arrayBufferOf = (bytes: Buffer): ArrayBuffer => new Uint8Array(bytes).buffer;

function refuseAlgorithm(method: string, algorithm: Algorithm): never {
  refuse(`crypto.subtle.${method}() with ${nameOf(algorithm)}`, POOL_ADVICE);
}
