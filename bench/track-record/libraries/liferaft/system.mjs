/** A key-value store on @markwylde/liferaft, with its log in memory. Reads go through the log too. */
import LifeRaft from '@markwylde/liferaft';
import Log from '@markwylde/liferaft/log.js';
import memdown from 'memdown';
import { defineSystem, Refused } from 'faultline';

export default defineSystem(({ id, peers, call }) => {
  const raft = new LifeRaft(id, { Log, adapter: memdown });
  const values = new Map();
  const waiting = new Map();
  const receive = (packet) => new Promise((resolve) => raft.emit('data', packet, resolve));
  for (const peer of peers)
    raft.join(
      peer,
      (packet, done) =>
        void call(peer, receive, packet).then(
          (answer) => done(undefined, answer),
          () => {},
        ),
    );
  raft.on('error', () => {});
  raft.on('commit', ({ request, key, value }) => {
    if (value !== undefined) values.set(key, value);
    waiting.get(request)?.(values.get(key));
  });
  async function submit(key, value) {
    if (raft.state !== LifeRaft.LEADER) throw new Refused('not the leader');
    const request = crypto.randomUUID();
    const committed = new Promise((resolve) => waiting.set(request, resolve));
    await raft.command({ request, key, value });
    return committed;
  }
  return {
    calls: { receive },
    operations: { get: ({ key }) => submit(key), put: ({ key, value }) => submit(key, value) },
    status: () => ({ role: LifeRaft.states[raft.state].toLowerCase(), term: raft.term }),
  };
});
