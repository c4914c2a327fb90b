/**
 * Finds the lost updates of a counter that nodes store in a service: two nodes read the same value, and the second write
 * overwrote the first.
 */
import { isObject } from '../../../../history/json.ts';
import type { Json } from '../../../../history/op.ts';
import type { Access, Fact } from '../../story/facts.ts';
import { isService, findMessageLog, readMessages } from '../messages/recorded.ts';

const MAX_TOLD_UPDATES = 3;

/** `history` is the history file, next to the message log. */
export async function findLostUpdates(history: string): Promise<readonly Fact[]> {
  const file = findMessageLog(history);
  const lost: { read: Access; write: Access; replaced: Access }[] = [];
  const lastReads = new Map<string, Access>();
  const lastWrites = new Map<string, Access>();
  for (const { isWrite, access } of file === undefined ? [] : await readServiceAccesses(file)) {
    const place = `${access.service} ${JSON.stringify(access.key)}`;
    if (!isWrite) {
      lastReads.set(`${access.node} ${place}`, access);
      continue;
    }
    const read = lastReads.get(`${access.node} ${place}`);
    const replaced = lastWrites.get(place);
    lastWrites.set(place, access);
    if (read?.value !== undefined && replaced && replaced.node !== access.node && replaced.time >= read.time)
      lost.push({ read, write: access, replaced });
  }
  return lost.slice(0, MAX_TOLD_UPDATES).map((update, at) => ({
    kind: 'lost update',
    ...update,
    isFirst: at === 0,
    further: at === MAX_TOLD_UPDATES - 1 ? lost.length - MAX_TOLD_UPDATES : 0,
  }));
}

/** Returns the nodes' reads and writes of services, in the order in which the services received them. */
async function readServiceAccesses(file: string): Promise<readonly { isWrite: boolean; access: Access }[]> {
  const accesses = [];
  const answers = new Map<string, Json>();
  const reads = new Map<string, Access>();
  for await (const { fate, at: time, message } of readMessages(file)) {
    const { src, dest, body } = message;
    if (fate !== 'ok' || !isObject(body)) continue;
    const { type, key = null, value = null, msg_id: id = null, in_reply_to: asked = null } = body;
    if (isService(src) && type === 'read_ok') answers.set(`${dest} ${src} ${String(asked)}`, value);
    if (!isService(dest) || (type !== 'read' && type !== 'write')) continue;
    const isWrite = type === 'write';
    const access = { node: src, service: dest, key, time, value: isWrite ? value : undefined };
    accesses.push({ isWrite, access });
    if (!isWrite) reads.set(`${src} ${dest} ${String(id)}`, access);
  }
  for (const [id, read] of reads) read.value = answers.get(id);
  return accesses;
}
