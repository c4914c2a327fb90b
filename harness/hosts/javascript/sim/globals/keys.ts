/** Draws a node's cryptographic keys from its seed. OpenSSL has a generator of its own, which cannot be seeded. */
import nodeCrypto, { type KeyObject } from 'node:crypto';
import { LOCKSTEP_ADVICE, refuse } from '../guard.ts';
import { bitsOf, bytesOfNumber, encode, memberOf, numberOf, OCTET_STRING, SEQUENCE } from './der.ts';
import { replace } from './replace.ts';

export function refuseUnseeded(apiName: string, remedy = 'use RSA, ECDSA or Ed25519'): never {
  refuse(apiName, `OpenSSL draws its random numbers without a seed, so ${remedy}, or ${LOCKSTEP_ADVICE}`);
}

export function replaceKeyGeneration(): void {
  replace(nodeCrypto, 'generateKeySync', (_, __, original) =>
    nodeCrypto.createSecretKey(nodeCrypto.randomBytes((original() as KeyObject).symmetricKeySize!)),
  );

  replace(nodeCrypto, 'generateKeyPairSync', (_, [type, options], original) => {
    const { publicKeyEncoding, privateKeyEncoding, ...parameters } = options ?? {};
    const sample = original([type, parameters]) as Record<'publicKey' | 'privateKey', KeyObject>;
    const redraw = /^ml-(kem|dsa)-/.test(type) ? redrawSeed : REDRAW[type];
    if (redraw === undefined) refuseUnseeded(`a new key of type ${type}`, 'read the key from a file');

    const privateKey = redraw(sample.privateKey);
    const publicKey = nodeCrypto.createPublicKey(privateKey);
    return {
      publicKey: publicKeyEncoding ? publicKey.export(publicKeyEncoding) : publicKey,
      privateKey: privateKeyEncoding ? privateKey.export(privateKeyEncoding) : privateKey,
    };
  });

  replaceKeyAgreement();
  replace(nodeCrypto, 'generatePrimeSync', (_, [bits, options], original) => {
    if (options?.safe || options?.add !== undefined)
      refuseUnseeded('generatePrime() with `safe` or `add`', 'use a fixed prime');
    original();
    const prime = drawPrime(bits, 1n);
    return options?.bigint ? prime : new Uint8Array(bytesOfNumber(prime)).buffer;
  });
}

function replaceKeyAgreement(): void {
  const { ECDH, DiffieHellman, DiffieHellmanGroup } = nodeCrypto;
  replace(ECDH.prototype, 'generateKeys', (_, [encoding, format], original, curve: nodeCrypto.ECDH) => {
    // The secret has no more bits than a coordinate, and two leading zeros keep it below the order of any curve.
    original([]);
    const length = curve.getPublicKey(null, 'compressed').length - 1;
    curve.setPrivateKey(nodeCrypto.randomBytes(length - 2));
    return curve.getPublicKey(encoding, format);
  });

  const { setPrivateKey, getPrivateKey } = DiffieHellman.prototype as nodeCrypto.DiffieHellman;
  replace(DiffieHellman.prototype, 'generateKeys', (_, __, original, group: nodeCrypto.DiffieHellman) => {
    try {
      Reflect.apply(getPrivateKey, group, []);
    } catch {
      Reflect.apply(setPrivateKey, group, [nodeCrypto.randomBytes(group.getPrime().length - 1)]);
    }
    return original();
  });
  replace(
    DiffieHellmanGroup.prototype,
    'generateKeys',
    (_, args, original, group: nodeCrypto.DiffieHellman) => {
      if (seededGroups.has(group)) return original();
      // A group's own handle takes no private key, so it gets another.
      const other = nodeCrypto.createDiffieHellman(group.getPrime(), group.getGenerator());
      for (const key of Object.getOwnPropertySymbols(other)) Reflect.set(group, key, Reflect.get(other, key));
      seededGroups.add(group);
      return other.generateKeys(args[0]);
    },
  );
  replace(nodeCrypto, 'createDiffieHellman', (_, [prime], original) =>
    typeof prime === 'number'
      ? refuseUnseeded('createDiffieHellman() with a size', "use a group such as getDiffieHellman('modp14')")
      : original(),
  );
}

const seededGroups = new WeakSet<object>();

/** Each function returns a seeded key with the parameters of a sample. */
const REDRAW: { readonly [type: string]: (sample: KeyObject) => KeyObject } = {
  ed25519: redrawBytes,
  ed448: redrawBytes,
  x25519: redrawBytes,
  x448: redrawBytes,
  ec: redrawPoint,
  rsa: redrawPrimes,
  'rsa-pss': redrawInnerKey,
};

/** Any bytes are such a key. They follow a header of fixed length (RFC 8410). */
function redrawBytes(sample: KeyObject): KeyObject {
  const HEADER_BYTES = 16;
  const encoding = { format: 'der', type: 'pkcs8' } as const;
  return nodeCrypto.createPrivateKey({
    key: nodeCrypto.randomFillSync(sample.export(encoding), HEADER_BYTES),
    ...encoding,
  });
}

/** OpenSSL stores such a key as its seed, which comes last. */
function redrawSeed(sample: KeyObject): KeyObject {
  const encoding = { format: 'der', type: 'pkcs8' } as const;
  const key = sample.export(encoding);
  const length = sample.asymmetricKeyType!.startsWith('ml-kem') ? 64 : 32;
  return nodeCrypto.createPrivateKey({
    key: nodeCrypto.randomFillSync(key, key.length - length),
    ...encoding,
  });
}

/** In SEC 1, the secret follows the version, and the public point comes last (RFC 5915). */
function redrawPoint(sample: KeyObject): KeyObject {
  const encoding = { format: 'der', type: 'sec1' } as const;
  const key = sample.export(encoding);
  const lengthAt = key.indexOf(Buffer.of(2, 1, 1, 4)) + 4;
  const secret = key.subarray(lengthAt + 1, lengthAt + 1 + key[lengthAt]!);

  // A leading zero keeps the secret below the order of the curve.
  nodeCrypto.randomFillSync(secret)[0] = 0;
  const curve = nodeCrypto.createECDH(sample.asymmetricKeyDetails!.namedCurve!);
  curve.setPrivateKey(secret);
  const point = curve.getPublicKey();
  point.copy(key, key.length - point.length);
  return nodeCrypto.createPrivateKey({ key, ...encoding });
}

/** The names are those of RFC 7518, section 6.3. */
function redrawPrimes(sample: KeyObject): KeyObject {
  const { modulusLength: bits = 0, publicExponent: e = 0n } = sample.asymmetricKeyDetails!;
  const p = drawPrime(Math.ceil(bits / 2), e);
  const q = drawPrime(Math.floor(bits / 2), e);
  const d = inverse(e, (p - 1n) * (q - 1n))!;

  const key: Record<string, string> = { kty: 'RSA' };
  const numbers = { n: p * q, e, d, p, q, dp: d % (p - 1n), dq: d % (q - 1n), qi: inverse(q, p)! };
  for (const [name, value] of Object.entries(numbers)) key[name] = bytesOfNumber(value).toString('base64url');
  return nodeCrypto.createPrivateKey({ key, format: 'jwk' });
}

/** In PKCS #8, the version and the parameters precede an ordinary key of RSA (RFC 5208). */
function redrawInnerKey(sample: KeyObject): KeyObject {
  const encoding = { format: 'der', type: 'pkcs8' } as const;
  const header = [0, 1].map((index) => memberOf(sample.export(encoding), index).whole);
  const inner = redrawPrimes(sample).export({ format: 'der', type: 'pkcs1' });
  return nodeCrypto.createPrivateKey({
    key: encode(SEQUENCE, ...header, encode(OCTET_STRING, inner)),
    ...encoding,
  });
}

/** The two highest bits are set, so that the product has the full length. */
function drawPrime(bits: number, exponent: bigint): bigint {
  const drawn = numberOf(nodeCrypto.randomBytes(Math.ceil(bits / 8)));
  let candidate = BigInt.asUintN(bits, drawn) | (3n << BigInt(bits - 2)) | 1n;
  while (inverse(exponent, candidate - 1n) === undefined || !nodeCrypto.checkPrimeSync(candidate))
    candidate += 2n;
  return bitsOf(candidate) === bits ? candidate : drawPrime(bits, exponent);
}

/** The extended Euclidean algorithm. Returns undefined if the numbers have a common divisor. */
export function inverse(value: bigint, modulus: bigint): bigint | undefined {
  const rest = value % modulus;
  if (rest <= 1n) return rest === 1n ? 1n : undefined;

  const other = inverse(modulus, rest);
  return other === undefined ? undefined : modulus + (1n - modulus * other) / rest;
}
