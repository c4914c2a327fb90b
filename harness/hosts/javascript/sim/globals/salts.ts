/** Gives a caveat to the results for which OpenSSL draws a nonce or a salt that no caller can supply. */
import nodeCrypto, { KeyObject } from 'node:crypto';
import type { RunningNode } from '../guard.ts';
import { replace } from './replace.ts';

const UNSALTED_KEY_TYPES = ['rsa', 'ed25519', 'ed448'];

export function unseeded<Result>(node: RunningNode, source: string, result: Result): Result {
  node.escapes.add(`unsimulated the randomness of ${source}`);
  return result;
}

export function replaceSaltedCalls(): void {
  replace(nodeCrypto.Sign.prototype, 'sign', (node, [key], original) => {
    const signature = original();
    noteSalt(node, 'sign', [null, null, key]);
    return signature;
  });
}

/** Call after the function `name` of `node:crypto` has succeeded with these arguments. */
export function noteSalt(node: RunningNode, name: string, args: readonly unknown[]): void {
  if (name !== 'sign') return;

  const { key = args[2], padding, saltLength } = Object(args[2]) as { readonly [option: string]: unknown };
  const { asymmetricKeyType: type = '' } =
    key instanceof KeyObject
      ? key
      : key instanceof CryptoKey
        ? KeyObject.from(key)
        : nodeCrypto.createPrivateKey(args[2] as string);
  if (padding === nodeCrypto.constants.RSA_PKCS1_PSS_PADDING && saltLength !== 0)
    unseeded(node, 'RSA-PSS', undefined);
  else if (!UNSALTED_KEY_TYPES.includes(type))
    unseeded(node, type === 'ec' ? 'ECDSA' : type.toUpperCase(), undefined);
}
