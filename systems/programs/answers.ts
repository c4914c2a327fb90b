/** Asks a database whether it serves, without a client library. Its log is no guide, because settings and languages change it. */
import type { Address } from '../program.ts';
import { openSocket } from './wire/socket.ts';

const TIMEOUT_MS = 2000;

export interface Greeting {
  readonly port: number;
  /** What to send, in Latin-1. */
  readonly request: string;
  /** Matches the end of the answer, if the server does not close the connection after it. */
  readonly end?: RegExp;
  /** Matches the answer of a server that is still starting. Any other shows that it serves, even a refused login. */
  readonly starting?: RegExp;
}

export const GREETINGS = {
  // A login and a goodbye. 57P03 is the SQLSTATE `cannot_connect_now`.
  postgres: {
    port: 5432,
    request: '\0\0\0\x17\0\x03\0\0user\0postgres\0\0X\0\0\0\x04',
    starting: /\0C57P03\0/,
  },
  // The server speaks first, once it has recovered and run its init file.
  mysql: { port: 3306, request: '', end: /\0/ },
  redis: { port: 6379, request: 'PING\r\n', end: /\n/, starting: /^-LOADING/ },
} as const satisfies Record<string, Greeting>;

/** Rejects with the reason if the server does not serve. */
export function checkAnswers(address: Address, { request, end, starting }: Greeting): Promise<true> {
  return new Promise((resolve, reject) => {
    let answer = '';
    let failure = new Error('the server did not answer');
    const socket = openSocket(address, () => socket.write(request, 'latin1')).setEncoding('latin1');

    socket.setTimeout(TIMEOUT_MS, () => socket.destroy());
    socket.on('error', (error) => (failure = error));
    socket.on('data', (chunk: string) => {
      answer += chunk;
      if (end?.test(answer)) socket.destroy();
    });
    socket.on('close', () => {
      if (answer === '') reject(failure);
      else if (starting?.test(answer)) reject(new Error('the server is still starting'));
      else resolve(true);
    });
  });
}
