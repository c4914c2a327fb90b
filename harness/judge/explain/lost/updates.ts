/**
 * Explains lost updates of a counter that nodes store in a service: two nodes read the same value, and the second write
 * overwrote the first.
 */
import { isObject } from '../../../../history/json.ts';
import type { Json } from '../../../../history/op.ts';
import { isService, findMessageLog, readMessages } from '../messages/recorded.ts';
import { formatNsAsSeconds, type ViolationText } from '../phrases.ts';
import { displayValue } from '../value.ts';

/** Maximum number of lost updates to describe. */
const MAX_DESCRIBED_UPDATES = 3;

interface ServiceAccess {
  readonly node: string;
  readonly service: string;
  readonly key: Json;
  readonly isWrite: boolean;
  readonly at: number;
  /** The value read or written. Undefined for a read without a response. */
  value: Json | undefined;
}

/** `history` is the history file, next to the message log. Returns undefined if no service lost an update. */
export async function explainLostUpdates(history: string): Promise<ViolationText | undefined> {
  const file = findMessageLog(history);
  const lost = file === undefined ? [] : findLostUpdates(await readServiceAccesses(file));
  if (lost.length === 0) return undefined;
  const omittedCount = lost.length - MAX_DESCRIBED_UPDATES;
  const more = `${omittedCount} more ${omittedCount === 1 ? 'was' : 'were'} lost in the same way.`;
  return {
    pattern: 'lost update',
    sentences: [...lost.slice(0, MAX_DESCRIBED_UPDATES), ...(omittedCount > 0 ? [more] : [])],
  };
}

/** State of a key in a service: each node's last read, and the last write. */
interface KeyAccesses {
  readonly reads: Map<string, ServiceAccess>;
  lastAccess: ServiceAccess | undefined;
}

/** Returns the nodes' reads and writes of services, in the order in which the services received them. */
async function readServiceAccesses(file: string): Promise<readonly ServiceAccess[]> {
  const accesses: ServiceAccess[] = [];
  const answers = new Map<string, Json>();
  const reads = new Map<string, ServiceAccess>();
  for await (const { fate, at, message } of readMessages(file)) {
    const { src, dest, body } = message;
    if (fate !== 'ok' || !isObject(body)) continue;
    const { type, key = null, value = null, msg_id: id = null, in_reply_to: asked = null } = body;
    if (isService(src) && type === 'read_ok') answers.set(`${dest} ${src} ${String(asked)}`, value);
    if (!isService(dest) || (type !== 'read' && type !== 'write')) continue;
    const isWrite = type === 'write';
    const access = { node: src, service: dest, key, isWrite, at, value: isWrite ? value : undefined };
    accesses.push(access);
    if (!isWrite) reads.set(`${src} ${dest} ${String(id)}`, access);
  }
  for (const [id, read] of reads) read.value = answers.get(id);
  return accesses;
}

function findLostUpdates(accesses: readonly ServiceAccess[]): readonly string[] {
  const lost: string[] = [];
  const places = new Map<string, KeyAccesses>();
  for (const access of accesses) {
    const { node, service, key, isWrite, at, value } = access;
    const name = `${service} ${JSON.stringify(key)}`;
    const keyAccesses: KeyAccesses = places.get(name) ?? { reads: new Map(), lastAccess: undefined };
    places.set(name, keyAccesses);
    if (!isWrite) {
      keyAccesses.reads.set(node, access);
      continue;
    }
    const read = keyAccesses.reads.get(node);
    const { lastAccess } = keyAccesses;
    keyAccesses.lastAccess = access;
    if (
      read?.value === undefined ||
      lastAccess === undefined ||
      lastAccess.node === node ||
      lastAccess.at < read.at
    )
      continue;
    lost.push(
      `${node} read ${displayValue(read.value)} from ${displayValue(key)} in ${service} at ${formatNsAsSeconds(read.at)} and wrote ${displayValue(value ?? null)} there at ${formatNsAsSeconds(at)}: that replaced the ${displayValue(lastAccess.value ?? null)} that ${lastAccess.node} had written at ${formatNsAsSeconds(lastAccess.at)}.`,
    );
  }
  return lost;
}
