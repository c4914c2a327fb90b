/** Opens a TCP or TLS connection. */
import { connect, type Socket } from 'node:net';
import { createRequire } from 'node:module';
import type { Address } from '../../program.ts';

/** `onOpen` is called when data can be sent: for TLS, after the server's certificate was verified. */
export function openSocket({ tls, login: _, ...address }: Address, onOpen: () => void): Socket {
  if (tls === undefined) return connect({ ...address, noDelay: true }, onOpen);
  // Loaded only now, because most runs use no TLS and the module takes a while to load.
  const secure = createRequire(import.meta.url)('node:tls') as typeof import('node:tls');
  return secure.connect({ ...address, ...tls }, onOpen).setNoDelay(true);
}
