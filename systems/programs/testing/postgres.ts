/** A mock PostgreSQL server. */
import type { Socket } from 'node:net';
import { mockServer, type Mock } from './mock.ts';

function encodeMessage(type: string, body: string | Buffer = ''): Buffer {
  const bytes = Buffer.from(body);
  const length = Buffer.alloc(4);
  length.writeUInt32BE(bytes.length + 4);
  return Buffer.concat([Buffer.from(type), length, bytes]);
}

const READY_FOR_QUERY = encodeMessage('Z', 'I');
export const GREETING = Buffer.concat([encodeMessage('R', Buffer.alloc(4)), READY_FOR_QUERY]);
/** The reply to a statement that changed one row and returned none. */
export const ROW_CHANGED_REPLY = Buffer.concat([encodeMessage('C', 'INSERT 0 1\0'), READY_FOR_QUERY]);

export function pgError(severity: string, state: string): Buffer {
  return Buffer.concat([pgFatalError(severity, state), READY_FOR_QUERY]);
}

/** An error after which the server accepts no further statement. */
export function pgFatalError(severity: string, state: string): Buffer {
  return encodeMessage('E', `S${severity}\0C${state}\0Mit went wrong\0\0`);
}

export function recoveryRow(isStandby: boolean): Buffer {
  const column = Buffer.concat([Buffer.from([0, 1]), Buffer.from('standby\0'), Buffer.alloc(18)]);
  column.writeUInt32BE(16, column.length - 12); // the type boolean
  const row = Buffer.concat([Buffer.from([0, 1, 0, 0, 0, 1]), Buffer.from(isStandby ? 't' : 'f')]);
  return Buffer.concat([
    encodeMessage('T', column),
    encodeMessage('D', row),
    encodeMessage('C', 'SELECT 1\0'),
    READY_FOR_QUERY,
  ]);
}

interface MockBehaviour {
  readonly isStandby?: boolean;
  /** Called for each startup message. */
  readonly greet?: (socket: Socket) => void;
  /** Called for each statement of an operation. */
  readonly answer?: (socket: Socket) => void;
}

export function postgresServer({
  isStandby = false,
  greet = (socket) => socket.write(GREETING),
  answer = (socket) => socket.write(ROW_CHANGED_REPLY),
}: MockBehaviour = {}): Promise<Mock> {
  return mockServer((text, socket) => {
    if (text.includes('pg_is_in_recovery')) socket.write(recoveryRow(isStandby));
    else if (text.includes('user\0faultline')) greet(socket);
    else if (/insert|select|begin|commit/.test(text)) answer(socket);
  });
}
