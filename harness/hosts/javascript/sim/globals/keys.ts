/** Draws a node's cryptographic keys from its seed. OpenSSL has a generator of its own, which cannot be seeded. */
import nodeCrypto, { type KeyObject } from 'node:crypto';
import { replace } from './replace.ts';
import { unseeded } from './salts.ts';

export function replaceKeyGeneration(): void {
  replace(nodeCrypto, 'generateKeySync', (_, __, original) =>
    nodeCrypto.createSecretKey(nodeCrypto.randomBytes((original() as KeyObject).symmetricKeySize!)),
  );

  replace(nodeCrypto, 'generateKeyPairSync', (node, [type, options], original) => {
    const { publicKeyEncoding, privateKeyEncoding, ...parameters } = options ?? {};
    const redraw = /^ml-(kem|dsa)-/.test(type) ? redrawSeed : REDRAW[type];
    if (redraw === undefined) return unseeded(node, `a key of type ${type}`, original());

    const sample = original([type, parameters]) as Record<'publicKey' | 'privateKey', KeyObject>;
    const privateKey = redraw(sample.privateKey);
    const publicKey = nodeCrypto.createPublicKey(privateKey);
    return {
      publicKey: publicKeyEncoding ? publicKey.export(publicKeyEncoding) : publicKey,
      privateKey: privateKeyEncoding ? privateKey.export(privateKeyEncoding) : privateKey,
    };
  });

  replaceKeyAgreement();
  replace(nodeCrypto, 'generatePrimeSync', (node, [bits, options], original) => {
    const sample = original();
    if (options?.safe || options?.add !== undefined || bits < MIN_DRAWN_PRIME_BITS)
      return unseeded(node, 'generatePrime() for a special or small prime', sample);
    const prime = drawPrime(bits, 1n);
    return options?.bigint
      ? prime
      : new Uint8Array(Buffer.from(prime.toString(16).padStart(2 * Math.ceil(bits / 8), '0'), 'hex')).buffer;
  });
}

/** Below this size, the search for the next prime may need another bit. */
const MIN_DRAWN_PRIME_BITS = 32;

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
  replace(DiffieHellmanGroup.prototype, 'generateKeys', (node, _, original) =>
    unseeded(node, 'getDiffieHellman()', original()),
  );
  replace(nodeCrypto, 'createDiffieHellman', (node, [prime], original) =>
    typeof prime === 'number' ? unseeded(node, 'createDiffieHellman() with a size', original()) : original(),
  );
}

/** Each function returns a seeded key with the parameters of a sample. */
const REDRAW: { readonly [type: string]: (sample: KeyObject) => KeyObject } = {
  ed25519: redrawBytes,
  ed448: redrawBytes,
  x25519: redrawBytes,
  x448: redrawBytes,
  ec: redrawPoint,
  rsa: redrawPrimes,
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
  for (const [name, value] of Object.entries({
    n: p * q,
    e,
    d,
    p,
    q,
    dp: d % (p - 1n),
    dq: d % (q - 1n),
    qi: inverse(q, p)!,
  })) {
    const hex = value.toString(16);
    key[name] = Buffer.from(hex.length % 2 === 0 ? hex : `0${hex}`, 'hex').toString('base64url');
  }
  return nodeCrypto.createPrivateKey({ key, format: 'jwk' });
}

/** The two highest bits are set, so that the product has the full length. */
function drawPrime(bits: number, exponent: bigint): bigint {
  const drawn = BigInt(`0x${nodeCrypto.randomBytes(Math.ceil(bits / 8)).toString('hex')}`);
  let candidate = BigInt.asUintN(bits, drawn) | (3n << BigInt(bits - 2)) | 1n;
  while (inverse(exponent, candidate - 1n) === undefined || !nodeCrypto.checkPrimeSync(candidate))
    candidate += 2n;
  return candidate;
}

/** The extended Euclidean algorithm. Returns undefined if the numbers have a common divisor. */
function inverse(value: bigint, modulus: bigint): bigint | undefined {
  const rest = value % modulus;
  if (rest <= 1n) return rest === 1n ? 1n : undefined;

  const other = inverse(modulus, rest);
  return other === undefined ? undefined : modulus + (1n - modulus * other) / rest;
}
