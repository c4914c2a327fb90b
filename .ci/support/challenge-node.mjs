#!/usr/bin/env node
// The usual solution of each Gossip Glomers challenge. The argument is the challenge's number.
import { createInterface } from 'node:readline';

const challenge = process.argv[2];
const GOSSIP_MS = 100;
const RETRY_MS = 500;
let self;
let nodes = [];
let lastId = 0;
const waiting = new Map();

const send = (dest, body) => console.log(JSON.stringify({ src: self, dest, body }));
const call = (dest, body) =>
  new Promise((resolve) => {
    waiting.set(++lastId, resolve);
    send(dest, { ...body, msg_id: lastId });
  });

/** Sends items to peers in batches, and repeats a batch until it is acknowledged. */
function gossip(interval) {
  const queues = new Map();
  setInterval(() => {
    for (const [peer, items] of queues) {
      const retry = setTimeout(() => queues.getOrInsert(peer, []).push(...items), RETRY_MS);
      void call(peer, { type: 'gossip', items }).then(() => clearTimeout(retry));
    }
    queues.clear();
  }, interval);
  return (peers, item) => peers.forEach((peer) => queues.getOrInsert(peer, []).push(item));
}
const othersThan = (...names) => nodes.filter((node) => !names.includes(node));

/** A star, so that a message needs two hops. */
function broadcast() {
  const messages = new Set();
  const spread = gossip(challenge === '3d' ? GOSSIP_MS / 2 : GOSSIP_MS);
  const add = (message, from) => {
    if (messages.has(message)) return;
    messages.add(message);
    spread(self === nodes[0] ? othersThan(self, from) : from === nodes[0] ? [] : [nodes[0]], message);
  };
  return {
    topology: () => ({}),
    broadcast: ({ message }) => add(message),
    gossip: ({ items }, from) => items.forEach((message) => add(message, from)),
    read: () => ({ messages: [...messages] }),
  };
}

/** The nodes talk only to `seq-kv`. A `cas` that changes nothing proves that a read is current. */
function counter() {
  async function add(delta) {
    for (;;) {
      const { value = 0 } = await call('seq-kv', { type: 'read', key: 'sum' });
      const cas = { type: 'cas', key: 'sum', from: value, to: value + delta, create_if_not_exists: true };
      if ((await call('seq-kv', cas)).type === 'cas_ok') return value;
    }
  }
  return {
    add: async ({ delta }) => void (await add(delta)),
    read: async () => ({ value: await add(0) }),
  };
}

/** The first node holds the logs. */
function kafka() {
  const logs = new Map();
  const committed = {};
  const mapValues = (object, change) =>
    Object.fromEntries(Object.entries(object).map(([key, value]) => [key, change(value, key)]));
  const own = {
    send: ({ key, msg }) => ({ offset: logs.getOrInsert(key, []).push(msg) - 1 }),
    poll: ({ offsets }) => ({
      msgs: mapValues(offsets, (from, key) =>
        (logs.get(key) ?? []).slice(from).map((msg, at) => [from + at, msg]),
      ),
    }),
    commit_offsets: ({ offsets }) =>
      void Object.assign(
        committed,
        mapValues(offsets, (offset, key) => Math.max(offset, committed[key] ?? 0)),
      ),
    list_committed_offsets: ({ keys }) => ({
      offsets: Object.fromEntries(keys.map((key) => [key, committed[key]])),
    }),
  };
  return mapValues(own, (handle) => (body) => (self === nodes[0] ? handle(body) : call(nodes[0], body)));
}

/** Each node commits by itself, and the write with the later Lamport time wins. */
function transactions() {
  const store = new Map();
  const spread = gossip(GOSSIP_MS);
  let clock = 0;
  const apply = ({ time, writes }) => {
    clock = Math.max(clock, Math.ceil(time));
    for (const [key, value] of writes)
      if (time >= (store.get(key)?.time ?? 0)) store.set(key, { time, value });
  };
  return {
    gossip: ({ items }) => items.forEach(apply),
    txn({ txn }) {
      const writes = new Map();
      const steps = txn.map(([f, key, value]) => {
        if (f === 'w') writes.set(key, value);
        return [f, key, writes.get(key) ?? store.get(key)?.value ?? null];
      });
      const commit = { time: clock + 1 + nodes.indexOf(self) / nodes.length, writes: [...writes] };
      apply(commit);
      spread(othersThan(self), commit);
      return { txn: steps };
    },
  };
}

const SOLUTIONS = {
  1: () => ({ echo: ({ echo }) => ({ echo }) }),
  2: () => ({ generate: () => ({ id: `${self}-${++lastId}` }) }),
  3: broadcast,
  4: counter,
  5: kafka,
  6: transactions,
};
const handlers = {
  ...SOLUTIONS[parseInt(challenge)](),
  init: (body) => void ({ node_id: self, node_ids: nodes } = body),
};

async function receive({ src, body }) {
  const { type, msg_id, in_reply_to } = body;
  if (in_reply_to !== undefined) {
    waiting.get(in_reply_to)?.(body);
    waiting.delete(in_reply_to);
    return;
  }
  const result = await handlers[type](body, src);
  send(src, { ...result, type: `${type}_ok`, in_reply_to: msg_id });
}

for await (const line of createInterface({ input: process.stdin })) void receive(JSON.parse(line));
process.exit();
