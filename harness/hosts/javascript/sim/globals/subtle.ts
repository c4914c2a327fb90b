/** Computes the digests, signatures and keys of `crypto.subtle` with the synchronous functions of `node:crypto`. */
import nodeCrypto, { type webcrypto } from 'node:crypto';
import { types } from 'node:util';
import { withoutDeprecations } from '../../net-internals.ts';
import { refuse, type RunningNode } from '../guard.ts';
import { bytesOf } from './bytes-of.ts';
import { functionNamesOf, POOL_ADVICE } from './outside.ts';
import { replace, type InNode } from './replace.ts';
import { runJob } from './thread-pool.ts';
import { assertAsynchronous } from './timers.ts';

type Key = webcrypto.CryptoKey;
type Algorithm = string | { readonly name: string; readonly hash?: Algorithm; readonly length?: number };
type SignatureParameters = webcrypto.RsaPssParams & {
  readonly hash: Algorithm;
  readonly context: ArrayBuffer;
};
type Derivation = webcrypto.Pbkdf2Params & webcrypto.HkdfParams;

/** The default length of an HMAC key is the block size of its hash, in bits. */
const BLOCK_BITS: { readonly [hash: string]: number } = {
  sha1: 512,
  sha256: 512,
  sha384: 1024,
  sha512: 1024,
};

/** The type of key in `node:crypto` for each algorithm that signs with a private key. */
const SIGNING_KEYS: { readonly [algorithm: string]: string } = {
  'RSASSA-PKCS1-V1_5': 'rsa',
  'RSA-PSS': 'rsa',
  ECDSA: 'ec',
  ED25519: 'ed25519',
  ED448: 'ed448',
};

const SIMULATED: { readonly [name: string]: InNode } = {
  digest: (node, [algorithm, data]) =>
    runJob(node, () => arrayBufferOf(nodeCrypto.createHash(hashOf(algorithm)).update(dataOf(data)).digest())),
  sign: (node, [algorithm, key, data]) =>
    runJob(node, () =>
      arrayBufferOf(
        nameOf(algorithm) === 'HMAC'
          ? hmac('sign', algorithm, key, data)
          : nodeCrypto.sign(...signatureInput('sign', algorithm, key, data)),
      ),
    ),
  verify: (node, [algorithm, key, signature, data]) =>
    runJob(node, () =>
      nameOf(algorithm) === 'HMAC'
        ? hmac('verify', algorithm, key, data).equals(dataOf(signature))
        : nodeCrypto.verify(...signatureInput('verify', algorithm, key, data), dataOf(signature)),
    ),
  deriveBits: (node, [algorithm, key, bits]) => derive(node, 'deriveBits', algorithm, key, bits),

  async deriveKey(node, [algorithm, key, type, isExtractable, usages]) {
    const bytes = await derive(node, 'deriveKey', algorithm, key, keyBitsOf('deriveKey', type));
    return crypto.subtle.importKey('raw', bytes, type, isExtractable, usages);
  },
  async generateKey(node, [type, isExtractable, usages]) {
    if (nameOf(type) in SIGNING_KEYS) return generatePair(node, type, isExtractable, usages);
    const bytes = await runJob(node, () => nodeCrypto.randomBytes(keyBitsOf('generateKey', type) / 8));
    return crypto.subtle.importKey('raw', bytes, type, isExtractable, usages);
  },

  // These need no other thread.
  importKey: (_, __, original) => original(),
  getPublicKey: (_, __, original) => original(),
  exportKey: (node, [format, key], original) =>
    format === 'jwk' || key?.type === 'secret'
      ? original()
      : runJob(node, () => arrayBufferOf(encodingOf(format, key))),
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
  const secret = keyObjectFor(key, algorithm, usage).export();
  const { hash } = key.algorithm as webcrypto.HmacKeyAlgorithm;
  return nodeCrypto.createHmac(hashOf(hash), secret).update(dataOf(data)).digest();
}

/** Returns the arguments for `sign` or `verify` of `node:crypto`. */
function signatureInput(
  usage: 'sign' | 'verify',
  algorithm: Algorithm,
  key: Key,
  data: unknown,
): [hash: string | null, data: Buffer, key: nodeCrypto.SignKeyObjectInput] {
  const name = nameOf(algorithm);
  const { saltLength, hash, context } = Object(algorithm) as Partial<SignatureParameters>;
  if (!(name in SIGNING_KEYS) || context?.byteLength) refuseAlgorithm(usage, algorithm);
  const input = { key: keyObjectFor(key, algorithm, usage), dsaEncoding: 'ieee-p1363' } as const;

  if (name.startsWith('ED')) return [null, dataOf(data), input];
  const digest = hashOf(name === 'ECDSA' ? hash : (key.algorithm as webcrypto.RsaHashedKeyAlgorithm).hash);
  const padding = name === 'RSA-PSS' && { padding: nodeCrypto.constants.RSA_PKCS1_PSS_PADDING, saltLength };
  return [digest, dataOf(data), { ...input, ...padding }];
}

/** `generateKeyPairSync` draws from the node's seed (`keys.ts`). */
async function generatePair(
  node: RunningNode,
  algorithm: webcrypto.RsaHashedKeyGenParams & webcrypto.EcKeyGenParams,
  isExtractable: boolean,
  usages: readonly webcrypto.KeyUsage[],
): Promise<webcrypto.CryptoKeyPair> {
  const { modulusLength, publicExponent: exponent, namedCurve } = algorithm;
  const publicExponent = exponent?.reduce((value, byte) => value * 256 + byte, 0);
  const type = SIGNING_KEYS[nameOf(algorithm)] as 'rsa';
  const pair = await runJob(node, () =>
    nodeCrypto.generateKeyPairSync(type, { modulusLength, publicExponent, namedCurve } as {
      modulusLength: number;
    }),
  );

  const convert = (key: nodeCrypto.KeyObject, isPublic: boolean): Promise<Key> => {
    const own = usages.filter((usage) => (usage === 'verify') === isPublic);
    return crypto.subtle.importKey(
      'jwk',
      key.export({ format: 'jwk' }),
      algorithm,
      isPublic || isExtractable,
      own,
    );
  };
  return {
    publicKey: await convert(pair.publicKey, true),
    privateKey: await convert(pair.privateKey, false),
  };
}

function encodingOf(format: string, key: Key): Buffer {
  const object = withoutDeprecations(() => nodeCrypto.KeyObject.from(key));
  if (!key.extractable) throw new DOMException('key is not extractable', 'InvalidAccessError');
  if (format === (key.type === 'public' ? 'spki' : 'pkcs8'))
    return object.export({ format: 'der', type: format });

  const { x, y } = format === 'raw' && key.type === 'public' ? object.export({ format: 'jwk' }) : {};
  if (x === undefined) refuseAlgorithm('exportKey', key.algorithm);
  // A point of a curve is uncompressed, which its first byte says.
  const coordinates = [x, y ?? ''].map((text) => Buffer.from(text, 'base64url'));
  return Buffer.concat(y === undefined ? coordinates : [Buffer.of(4), ...coordinates]);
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
    const secret = keyObjectFor(key, algorithm, usage).export();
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

function keyObjectFor(key: Key, algorithm: Algorithm, usage: webcrypto.KeyUsage): nodeCrypto.KeyObject {
  if (nameOf(key.algorithm) !== nameOf(algorithm) || !key.usages.includes(usage))
    throw new DOMException(`Unable to use this key to ${usage}`, 'InvalidAccessError');
  return withoutDeprecations(() => nodeCrypto.KeyObject.from(key));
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
