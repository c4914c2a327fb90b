/**
 * Draws the nonce of an ECDSA signature and the salt of an RSA-PSS signature from the node's seed. OpenSSL would draw them itself, so
 * its signature only validates the arguments, and another is computed here. This is not in constant time, which no simulation needs.
 */
import nodeCrypto, { KeyObject } from 'node:crypto';
import { withoutDeprecations } from '../../net-internals.ts';
import { runAsHarness } from '../guard.ts';
import { bytesOf } from './bytes-of.ts';
import { bitsOf, bytesOfNumber, encode, encodeInteger, memberOf, numberOf, SEQUENCE } from './der.ts';
import { inverse, refuseUnseeded } from './keys.ts';
import { replace, replaceWith } from './replace.ts';
import { masked } from './rsa-padding.ts';

const { RSA_NO_PADDING, RSA_PKCS1_PSS_PADDING } = nodeCrypto.constants;

/** What each `Sign` has been given, which it does not reveal. */
const inputs = new WeakMap<object, { readonly hash: string; readonly parts: Buffer[] }>();
const orders = new Map<string, bigint>();

export function replaceSigners(): void {
  const noted = (signer: object, [hash]: unknown[]): object => {
    inputs.set(signer, { hash: String(hash), parts: [] });
    return signer;
  };
  const { prototype } = nodeCrypto.Sign;
  for (const name of ['createSign', 'Sign'])
    replaceWith(nodeCrypto, name, {
      // A subclass of the old style calls the constructor on its own instance.
      apply: (create, self, args) => noted((Reflect.apply(create, self, args) ?? self) as object, args),
      construct: (create, args, newTarget) =>
        noted(Reflect.construct(create, args, newTarget) as object, args),
    });
  prototype.constructor = nodeCrypto.Sign;

  replaceWith(prototype, 'update', {
    apply(update, signer: object, args) {
      const result: unknown = Reflect.apply(update, signer, args);
      inputs.get(signer)?.parts.push(Buffer.from(bytesOf(args[0], args[1])));
      return result;
    },
  });
  replace(prototype, 'sign', (_, [key, encoding], original, signer: object) => {
    const real = original([key]) as Buffer;
    const { hash, parts } = inputs.get(signer) ?? refuseUnseeded('a Sign from before the simulation');
    const signature = seededSignature(real, [hash, Buffer.concat(parts), key]);
    return encoding && encoding !== 'buffer' ? signature.toString(encoding) : signature;
  });
}

/** `real` is what `sign` of `node:crypto` has returned for these arguments. */
export function seededSignature(real: Buffer, [algorithm, data, given]: readonly unknown[]): Buffer {
  const {
    key: inner = given,
    padding,
    dsaEncoding,
  } = Object(given) as { readonly [option: string]: unknown };
  const key =
    inner instanceof KeyObject
      ? inner
      : inner instanceof CryptoKey
        ? withoutDeprecations(() => KeyObject.from(inner))
        : nodeCrypto.createPrivateKey(given as string);
  const type = key.asymmetricKeyType;
  if (type === 'ed25519' || type === 'ed448' || (type === 'rsa' && padding !== RSA_PKCS1_PSS_PADDING))
    return real;

  const hash = (algorithm as string | null) ?? key.asymmetricKeyDetails?.hashAlgorithm ?? 'sha256';
  const digest = (): Buffer => nodeCrypto.hash(hash, bytesOf(data as Buffer), 'buffer');
  if (type === 'ec') return signEcdsa(key, digest(), dsaEncoding === 'ieee-p1363');
  if (type === 'rsa' || type === 'rsa-pss') return signPss(key, digest(), hash, real);
  return refuseUnseeded(`a signature with a key of type ${type ?? 'SM2'}`);
}

/** See SEC 1, section 4.1.3. `createECDH` multiplies the point. */
function signEcdsa(key: KeyObject, digest: Buffer, isFixedSize: boolean): Buffer {
  const name =
    key.asymmetricKeyDetails!.namedCurve ?? refuseUnseeded('a signature on a curve without a name');
  const order = orders.getOrInsertComputed(name, orderOf);
  const size = Math.ceil(bitsOf(order) / 8);
  const secret = numberOf(memberOf(key.export({ format: 'der', type: 'sec1' }), 1).content);
  const message = numberOf(digest) >> BigInt(Math.max(0, 8 * digest.length - bitsOf(order)));

  const nonce = 1n + (numberOf(nodeCrypto.randomBytes(size + 8)) % (order - 1n));
  const curve = nodeCrypto.createECDH(name);
  curve.setPrivateKey(bytesOfNumber(nonce));
  const r = numberOf((curve.getPublicKey(null, 'compressed') as Buffer).subarray(1)) % order;
  const s = (inverse(nonce, order)! * (message + r * secret)) % order;
  return isFixedSize
    ? Buffer.concat([bytesOfNumber(r, size), bytesOfNumber(s, size)])
    : encode(SEQUENCE, encodeInteger(r), encodeInteger(s));
}

/** A key with explicit parameters has it (RFC 3279, section 2.3.5). That key must not use up numbers of the first node to sign. */
function orderOf(namedCurve: string): bigint {
  const { publicKey } = runAsHarness(() =>
    nodeCrypto.generateKeyPairSync('ec', { namedCurve, paramEncoding: 'explicit' }),
  );
  return numberOf(memberOf(publicKey.export({ format: 'der', type: 'spki' }), 0, 1, 4).content);
}

/** Opens the real signature, and exchanges its salt for one of the same length (RFC 8017, section 9.1.1). */
function signPss(key: KeyObject, digest: Buffer, hash: string, real: Buffer): Buffer {
  const { modulusLength: bits = 0, mgf1HashAlgorithm: maskHash = hash } = key.asymmetricKeyDetails!;
  // A key of the type `rsa-pss` allows no raw operation, but the key inside it does.
  const inner = memberOf(key.export({ format: 'der', type: 'pkcs8' }), 2).content;
  const raw = {
    key: nodeCrypto.createPrivateKey({ key: inner, format: 'der', type: 'pkcs1' }),
    padding: RSA_NO_PADDING,
  };
  const block = nodeCrypto.publicDecrypt(raw, real);
  const body = block.subarray(-Math.ceil((bits - 1) / 8), -digest.length - 1);
  const seal = block.subarray(-digest.length - 1, -1);
  const toggleMask = (): void => {
    body.set(masked(body, seal, maskHash));
    body[0]! &= 0xff >> ((1 - bits) & 7);
  };

  toggleMask();
  const salt = nodeCrypto.randomFillSync(body.subarray(body.indexOf(1) + 1));
  seal.set(nodeCrypto.hash(hash, Buffer.concat([Buffer.alloc(8), digest, salt]), 'buffer'));
  toggleMask();
  return nodeCrypto.privateEncrypt(raw, block);
}
