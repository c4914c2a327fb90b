/** A mock MongoDB server. */
import type { Socket } from 'node:net';
import { BSON } from 'mongodb';
import { mockServer, type Mock } from './mock.ts';

const OP_REPLY = 1;
const OP_QUERY = 2004;
const OP_MSG = 2013;
const HELLO_REPLY = {
  ok: 1,
  ismaster: true,
  isWritablePrimary: true,
  minWireVersion: 0,
  maxWireVersion: 17,
  // The client library retries writes only on a replica set with sessions.
  setName: 'rs',
  logicalSessionTimeoutMinutes: 30,
  maxBsonObjectSize: 2 ** 24,
};

export function mongoAnswer(document: object, operation = OP_MSG): Buffer {
  const header = Buffer.alloc(operation === OP_MSG ? 21 : 36);
  const body = BSON.serialize(document);
  header.writeInt32LE(header.length + body.length, 0);
  header.writeInt32LE(operation, 12);
  if (operation === OP_REPLY) header.writeInt32LE(1, 32); // the number of documents
  return Buffer.concat([header, body]);
}

/** Answers the client library's handshakes and heartbeats, and passes reads and writes to `answer`. */
export function mongoServer(answer: (socket: Socket) => void): Promise<Mock> {
  return mockServer((text, socket, _, bytes) => {
    if (bytes.readInt32LE(12) === OP_QUERY) socket.write(mongoAnswer(HELLO_REPLY, OP_REPLY));
    else if (text.includes('documents')) answer(socket);
    else socket.write(mongoAnswer(HELLO_REPLY));
  });
}
