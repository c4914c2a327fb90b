/** A client for the stream S, as a queue with the pull consumer C or as a key-value store. It sends one request at a time, and never retries. */
import { createConnection } from 'node:net';
import { createInterface } from 'node:readline';

const NO_MESSAGE = 10037;

export async function connect({ host }) {
  const socket = createConnection(4222, host).setNoDelay();
  const reader = createInterface({ input: socket, crlfDelay: Infinity });
  const connection = { socket, lines: reader[Symbol.asyncIterator](), requests: 0 };
  reader.on('error', () => reader.close());
  reader.on('line', (line) => line === 'PING' && socket.write('PONG\r\n'));
  socket.on('error', () => socket.destroy()).on('close', () => reader.close());
  const info = JSON.parse((await readLine(connection)).slice('INFO '.length));
  socket.write('CONNECT {"verbose":false,"headers":true,"no_responders":true}\r\n');
  return { ...connection, inbox: `in.${info.server_id}.${info.client_id}` };
}

export function disconnect({ socket }) {
  socket.destroy();
}

async function readLine({ lines }) {
  const { done, value } = await lines.next();
  if (done) throw new Error('connection closed');
  return value;
}

/** Resolves with null for status 404. Every body is one line, and only a status has headers. */
async function request({ connection }, subject, body) {
  const id = ++connection.requests;
  const inbox = `${connection.inbox}.${id}`;
  connection.socket.write(
    `UNSUB ${id - 1}\r\nSUB ${inbox} ${id}\r\nPUB ${subject} ${inbox} ${body.length}\r\n${body}\r\n`,
  );
  for (;;) {
    const [verb, , subscription, replyTo] = (await readLine(connection)).split(/ +/);
    if (!verb.endsWith('MSG') || Number(subscription) !== id) continue;
    const line = await readLine(connection);
    if (verb === 'MSG') return { body: line, replyTo };
    if (line.startsWith('NATS/1.0 404')) return null;
    throw new Error(line);
  }
}

export async function enqueue({ key, value }, context) {
  const { body } = await request(context, `s.${key}`, JSON.stringify(value));
  const { error, seq } = JSON.parse(body);
  if (error || !seq) throw new Error(body);
}

export async function receive(_, context) {
  const message = await request(context, '$JS.API.CONSUMER.MSG.NEXT.S.C', '{"batch":1,"no_wait":true}');
  return message && { value: JSON.parse(message.body), receipt: message.replyTo };
}

export async function ack({ value }, context) {
  await request(context, value.receipt, '+ACK');
}

export async function nack({ value }, context) {
  await request(context, value.receipt, '-NAK');
}

export { enqueue as put };

/** Reads the last message of a subject, so that the stream also serves as a key-value store. */
export async function get({ key }, context) {
  const query = JSON.stringify({ last_by_subj: `s.${key}` });
  const { body } = await request(context, '$JS.API.STREAM.MSG.GET.S', query);
  const { error, message } = JSON.parse(body);
  if (error?.err_code === NO_MESSAGE) return null;
  if (error) throw new Error(body);
  return JSON.parse(Buffer.from(message.data, 'base64').toString());
}
