/** Registers on ZooKeeper's wire protocol, with one znode for each key. */
import { createConnection } from 'node:net';

const OPCODES = { create: 1, getData: 4, setData: 5, multi: 14 };
const ERRORS = { noNode: -101, nodeExists: -110 };
const SESSION_TIMEOUT_MS = 60_000;
const ANY_VERSION = int(-1);
const FALSE = Buffer.of(0);
const TRUE = Buffer.of(1);
/** One entry, which gives all permissions to everyone. */
const OPEN_ACL = [int(1), int(31), text('world'), text('anyone')];

export async function connect({ host }) {
  const socket = createConnection({ host, port: 2181, noDelay: true });
  const connection = { socket, frames: readFrames(socket), xid: 0 };
  // The protocol's version, the last transaction seen, the timeout, the session and its password.
  const none = Buffer.alloc(8);
  await exchange(connection, [int(0), none, int(SESSION_TIMEOUT_MS), none, text('\0'.repeat(16))]);
  return connection;
}

export function disconnect({ socket }) {
  socket.destroy();
}

export async function get({ key }, { connection }) {
  // A read may be stale, even after `sync`. An empty transaction passes through a quorum first.
  await request(connection, 'multi', [int(-1), TRUE, int(-1)]);
  const body = await request(connection, 'getData', [text(`/${key}`), FALSE], ERRORS.noNode);
  return body && JSON.parse(body.toString('utf8', 4, 4 + body.readInt32BE()));
}

export async function put({ key, value }, { connection }) {
  const znode = [text(`/${key}`), text(JSON.stringify(value))];
  for (;;) {
    if (await request(connection, 'setData', [...znode, ANY_VERSION], ERRORS.noNode)) return;
    if (await request(connection, 'create', [...znode, ...OPEN_ACL, int(0)], ERRORS.nodeExists)) return;
  }
}

/** Returns the body of the reply, or null for `expectedError`. */
async function request(connection, name, fields, expectedError) {
  const reply = await exchange(connection, [int(++connection.xid), int(OPCODES[name]), ...fields]);
  const error = reply.readInt32BE(12);
  if (error === expectedError) return null;
  if (error !== 0) throw new Error(`${name}: error ${error}`);
  return reply.subarray(16);
}

async function exchange({ socket, frames }, fields) {
  socket.write(withLength(Buffer.concat(fields)));
  const { done, value } = await frames.next();
  if (done) throw new Error('connection closed');
  return value;
}

async function* readFrames(socket) {
  let bytes = Buffer.alloc(0);
  for await (const chunk of socket) {
    bytes = Buffer.concat([bytes, chunk]);
    while (bytes.length >= 4 && bytes.length >= 4 + bytes.readInt32BE()) {
      const end = 4 + bytes.readInt32BE();
      yield bytes.subarray(4, end);
      bytes = bytes.subarray(end);
    }
  }
}

function int(value) {
  const bytes = Buffer.alloc(4);
  bytes.writeInt32BE(value);
  return bytes;
}

function text(value) {
  return withLength(Buffer.from(value));
}

function withLength(bytes) {
  return Buffer.concat([int(bytes.length), bytes]);
}
