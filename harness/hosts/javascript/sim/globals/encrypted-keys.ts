/** Draws the salt of a private key that is exported with a passphrase from the node's seed. OpenSSL's result supplies the layout. */
import nodeCrypto, { type KeyObject } from 'node:crypto';
import { runAsHarness } from '../guard.ts';
import { bytesOf } from './bytes-of.ts';
import { memberOf, numberOf } from './der.ts';
import { refuseUnseeded } from './keys.ts';
import { replace } from './replace.ts';

/** The lines of Base64 in a PEM file, after the headers of the older format. */
const PEM_BODY = /(?<=\n)([\w+/=]+\n)+(?=-----END)/;
const PEM_IV = /(?<=^DEK-Info: .*,)\w+/m;

export function replaceKeyEncryption(): void {
  // Node.js does not export the class of private keys.
  const { privateKey } = runAsHarness(() => nodeCrypto.generateKeyPairSync('ed25519'));
  replace(Object.getPrototypeOf(privateKey) as object, 'export', (_, [options], original, key: KeyObject) => {
    const real = original() as string | Buffer;
    const { cipher, passphrase, type, format, encoding } = options;
    if (!cipher || (format !== 'pem' && format !== 'der')) return real;
    if (nodeCrypto.getCipherInfo(cipher)?.mode !== 'cbc')
      refuseUnseeded(`a key that is encrypted with ${cipher}`);

    const plain = key.export({ type, format: 'der' }) as Buffer;
    const secret = bytesOf(passphrase, encoding);
    if (typeof real !== 'string') return encryptPkcs8(real, plain, cipher, secret);

    const withBody = (body: Buffer): string =>
      real.replace(PEM_BODY, body.toString('base64').replaceAll(/.{1,64}/g, '$&\n'));
    if (type === 'pkcs8')
      return withBody(encryptPkcs8(Buffer.from(PEM_BODY.exec(real)![0], 'base64'), plain, cipher, secret));
    const iv = nodeCrypto.randomBytes(nodeCrypto.getCipherInfo(cipher)!.ivLength!);
    const body = encrypt(plain, cipher, olderKey(secret, iv.subarray(0, 8), keyLengthOf(cipher)), iv);
    return withBody(body).replace(PEM_IV, iv.toString('hex').toUpperCase());
  });
}

/** Overwrites the salt, the initialization vector and the data of `layout` (RFC 8018, appendix A). */
function encryptPkcs8(layout: Buffer, plain: Buffer, cipher: string, secret: Buffer): Buffer {
  const salt = nodeCrypto.randomFillSync(memberOf(layout, 0, 1, 0, 1, 0).content);
  const rounds = Number(numberOf(memberOf(layout, 0, 1, 0, 1, 1).content));
  const iv = nodeCrypto.randomFillSync(memberOf(layout, 0, 1, 1, 1).content);
  const key = nodeCrypto.pbkdf2Sync(secret, salt, rounds, keyLengthOf(cipher), 'sha256');
  memberOf(layout, 1).content.set(encrypt(plain, cipher, key, iv));
  return layout;
}

/** OpenSSL's `EVP_BytesToKey`, with one round of MD5. */
function olderKey(secret: Buffer, salt: Buffer, length: number): Buffer {
  let key = Buffer.alloc(0);
  while (key.length < length)
    key = Buffer.concat([
      key,
      nodeCrypto.hash('md5', Buffer.concat([key.subarray(-16), secret, salt]), 'buffer'),
    ]);
  return key.subarray(0, length);
}

const keyLengthOf = (cipher: string): number => nodeCrypto.getCipherInfo(cipher)!.keyLength;

function encrypt(plain: Buffer, cipher: string, key: Buffer, iv: Buffer): Buffer {
  const stream = nodeCrypto.createCipheriv(cipher, key, iv);
  return Buffer.concat([stream.update(plain), stream.final()]);
}
