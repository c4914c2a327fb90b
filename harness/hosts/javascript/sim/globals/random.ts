/** Draws a node's random numbers and bytes from its seed. */
import nodeCrypto from 'node:crypto';
import type { RunningNode } from '../guard.ts';
import { replace, type InNode } from './replace.ts';
import { assertAsynchronous, startTimer } from './timers.ts';

type Bytes = ArrayBufferView | ArrayBuffer;

/** Each function first calls the original, which validates the arguments and creates the result, and then overwrites it. */
export function replaceRandomness(): void {
  replaceMathRandom(globalThis);
  replace(crypto, 'getRandomValues', (node, _, original) => fill(node, original() as Bytes));
  replace(crypto, 'randomUUID', (node) => uuidOf(node, 4));
  replace(nodeCrypto, 'randomUUID', (node) => uuidOf(node, 4));
  replace(nodeCrypto, 'randomUUIDv7', (node) => uuidOf(node, 7));

  const fillRange: InNode = (node, [bytes, offset = 0, size]) => {
    const unit = (bytes as { BYTES_PER_ELEMENT?: number }).BYTES_PER_ELEMENT ?? 1;
    nodeCryptoFillSync(bytes, offset, size);
    fill(
      node,
      viewOf(bytes).subarray(offset * unit, size === undefined ? undefined : (offset + size) * unit),
    );
    return bytes;
  };
  replace(nodeCrypto, 'randomFillSync', fillRange);
  replace(nodeCrypto, 'randomFill', withCallback(fillRange));
  replace(
    nodeCrypto,
    'randomBytes',
    withCallback((node, args, original) => fill(node, original(args) as Bytes)),
  );
  // Reading one of these old names would print a warning with `--pending-deprecation`.
  for (const alias of ['pseudoRandomBytes', 'prng', 'rng'])
    Reflect.defineProperty(nodeCrypto, alias, {
      value: nodeCrypto.randomBytes,
      writable: true,
      configurable: true,
    });
  replace(
    nodeCrypto,
    'randomInt',
    withCallback((node, args, original) => {
      original(args);
      const [min, max] = args[1] === undefined ? [0, args[0]] : args;
      return min + Math.floor(fractionOf(node) * (max - min));
    }),
  );
}

export function replaceMathRandom({ Math }: typeof globalThis): void {
  replace(Math, 'random', fractionOf);
}

const nodeCryptoFillSync = nodeCrypto.randomFillSync;

/** Passes the result to the last argument, in a later event, if that argument is a function. */
function withCallback(compute: InNode): InNode {
  return (node, args, original, self) => {
    const callback = args.at(-1);
    if (typeof callback !== 'function') return compute(node, args, original, self);

    assertAsynchronous(node, 'a callback of node:crypto');
    const result = compute(node, args.slice(0, -1), original, self);
    startTimer(node, 0, () => callback(null, result));
    return undefined;
  };
}

/** Uses all 53 bits, because programs make IDs from `Math.random()`, and 32 bits would collide within one run. */
function fractionOf(node: RunningNode): number {
  return (Math.floor(node.random() * 2 ** 21) + node.random()) / 2 ** 21;
}

function viewOf(bytes: Bytes): Uint8Array {
  return ArrayBuffer.isView(bytes)
    ? new Uint8Array(bytes.buffer, bytes.byteOffset, bytes.byteLength)
    : new Uint8Array(bytes);
}

function fill<T extends Bytes>(node: RunningNode, bytes: T): T {
  const view = viewOf(bytes);
  let word = 0;
  for (let at = 0; at < view.length; at++) {
    word = at % 4 === 0 ? node.random() * 2 ** 32 : word >>> 8;
    view[at] = word;
  }
  return bytes;
}

/** See RFC 9562. Version 7 begins with the time. */
function uuidOf(node: RunningNode, version: 4 | 7): string {
  const bytes = fill(node, Buffer.alloc(16));
  if (version === 7) bytes.writeUIntBE(Date.now(), 0, 6);
  bytes[6] = (version << 4) | (bytes[6]! & 0x0f);
  bytes[8] = 0x80 | (bytes[8]! & 0x3f);
  return bytes.toString('hex').replace(/(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-');
}
