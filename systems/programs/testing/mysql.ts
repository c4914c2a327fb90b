/** A mock MySQL server. */
import type { Socket } from 'node:net';
import { mockServer, type Mock } from './mock.ts';

/** One packet of MySQL's protocol. */
function encodePacket(place: number, ...parts: readonly (string | readonly number[])[]): Buffer {
  const body = Buffer.concat(parts.map((part) => Buffer.from(part as string)));
  return Buffer.concat([Buffer.from([body.length, 0, 0, place]), body]);
}
const zeros = (count: number): readonly number[] => Array.from({ length: count }, () => 0);
const GREETING = encodePacket(
  0,
  '\x0amock\0',
  [1, 0, 0, 0],
  'saltsalt',
  [0, 0xff, 0xf7, 33, 2, 0, 0x0f, 0x80, 21],
  zeros(10),
  'saltsaltsalt\0',
  'mysql_native_password\0',
);
export const okPacket = (rows: number, place = 1): Buffer => encodePacket(place, [0, rows, 0, 2, 0, 0, 0]);
export const mysqlError = (code: number): Buffer =>
  encodePacket(1, [0xff, code & 0xff, code >> 8], '#HY000no');

const EOF_PACKET = [0xfe, 0, 0, 2, 0];
/** A result set with `0` in its one column, `standby`. */
const NOT_STANDBY = Buffer.concat([
  encodePacket(1, [1]),
  encodePacket(2, '\x03def\0\0\0\x07standby\0', [0x0c, 33, 0, 1, 0, 0, 0, 0x08], zeros(5)),
  encodePacket(3, EOF_PACKET),
  encodePacket(4, '\x010'),
  encodePacket(5, EOF_PACKET),
]);

/** Starts a server that passes every statement except session settings to `answer`, and lists them. */
export async function mysqlServer(
  answer: (socket: Socket, statement: string) => void,
): Promise<Mock & { readonly statements: readonly string[] }> {
  const statements: string[] = [];
  const server = await mockServer((text, socket) => {
    const isLogin = text.charCodeAt(3) === 1;
    const statement = text.slice(5);
    if (isLogin) socket.write(okPacket(0, 2));
    else if (statement.startsWith('set session')) socket.write(okPacket(0));
    else if (statement.includes('read_only')) socket.write(NOT_STANDBY);
    else {
      statements.push(statement);
      answer(socket, statement);
    }
  }, GREETING);
  return { ...server, statements };
}
