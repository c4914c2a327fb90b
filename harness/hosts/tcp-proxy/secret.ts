/**
 * Per-run secret that connections to a node or the link proxy must present, so that other local programs cannot
 * interfere. Passed to nodes in the environment, because command-line arguments are readable by everyone.
 */
import { createHash, randomBytes, timingSafeEqual } from 'node:crypto';

const SECRET_VARIABLE = 'FAULTLINE_RUN_SECRET';

export function newSecret(): string {
  return randomBytes(32).toString('base64url');
}

/** Returns the environment variables that pass the secret to a node's process. */
export function secretAsEnvironment(secret: string): { readonly [SECRET_VARIABLE]: string } {
  return { [SECRET_VARIABLE]: secret };
}

/** Reads the secret and removes it from the environment, so that child processes do not inherit it. Call once. */
export function takeSecret(): string {
  const secret = process.env[SECRET_VARIABLE];
  Reflect.deleteProperty(process.env, SECRET_VARIABLE);
  if (secret === undefined) throw new Error('the secret of the run is missing');
  return secret;
}

/** Compares a guess with the secret in constant time. */
export function matchesSecret(guess: string, secret: string): boolean {
  return timingSafeEqual(digest(guess), digest(secret));
}

function digest(text: string): Buffer {
  return createHash('sha256').update(text).digest();
}
