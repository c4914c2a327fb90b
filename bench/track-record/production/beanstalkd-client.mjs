/** A client for beanstalkd's text protocol. Each key is a tube, and each body is one line. */
import { once } from 'node:events';
import { createConnection } from 'node:net';
import { createInterface } from 'node:readline';

const SECONDS_UNTIL_REDELIVERY = 5;

export async function connect({ host }) {
  const socket = createConnection(11300, host).setNoDelay();
  await once(socket, 'connect');
  const reader = createInterface({ input: socket, crlfDelay: Infinity });
  reader.on('error', () => reader.close());
  socket.on('error', () => socket.destroy()).on('close', () => reader.close());
  return { socket, lines: reader[Symbol.asyncIterator](), watched: 'default', reserved: new Set() };
}

export function disconnect({ socket }) {
  socket.destroy();
}

async function readLine({ lines }) {
  const { done, value } = await lines.next();
  if (done) throw new Error('connection closed');
  return value;
}

/** Returns the word after the status, such as the ID of a job. */
async function request(connection, command, ...statuses) {
  connection.socket.write(`${command}\r\n`);
  const [status, word] = (await readLine(connection)).split(' ');
  if (statuses.includes(status)) return word;
  throw Object.assign(new Error(status), { definite: status === 'NOT_FOUND' });
}

export async function enqueue({ key, value }, { connection }) {
  const body = JSON.stringify(value);
  await request(connection, `use ${key}`, 'USING');
  await request(connection, `put 0 0 ${SECONDS_UNTIL_REDELIVERY} ${body.length}\r\n${body}`, 'INSERTED');
}

export async function receive({ key }, { connection }) {
  if (connection.watched !== key) {
    await request(connection, `watch ${key}`, 'WATCHING');
    await request(connection, `ignore ${connection.watched}`, 'WATCHING');
    connection.watched = key;
  }
  const id = await request(connection, 'reserve-with-timeout 0', 'RESERVED', 'TIMED_OUT');
  if (id === undefined) return null;
  connection.reserved.add(id);
  return { value: JSON.parse(await readLine(connection)), receipt: id };
}

export async function ack({ value: { receipt } }, { connection }) {
  // After a restart, the ID may belong to another job.
  if (!connection.reserved.delete(receipt))
    throw Object.assign(new Error('reserved on an earlier connection'), { definite: true });
  await request(connection, `delete ${receipt}`, 'DELETED');
}
