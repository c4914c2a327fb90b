/** Shows the finding in real time: a leader that was cut off commits its own entry, where the others have committed another. */
import { setTimeout as sleep } from 'node:timers/promises';
import LifeRaft from '@markwylde/liferaft';
import Log from '@markwylde/liferaft/log.js';
import memdown from 'memdown';

const ids = ['a', 'b', 'c'];
const options = { Log, adapter: memdown, 'election min': 600, 'election max': 1200 };
const nodes = Object.fromEntries(ids.map((id) => [id, new LifeRaft(id, { ...options })]));
const committed = Object.fromEntries(ids.map((id) => [id, []]));
let isolated;

for (const [id, raft] of Object.entries(nodes)) {
  raft.on('error', () => {}).on('commit', (command) => committed[id].push(command));
  for (const peer of ids.filter((other) => other !== id))
    raft.join(peer, (packet, done) => {
      const deliver = () =>
        nodes[peer].emit('data', structuredClone(packet), (answer) => done(undefined, answer));
      if (isolated !== id && isolated !== peer) setImmediate(deliver);
    });
}

async function findLeader() {
  for (; ; await sleep(200)) {
    const leader = ids.find((id) => id !== isolated && nodes[id].state === LifeRaft.LEADER);
    if (leader !== undefined) return sleep(200, leader);
  }
}

isolated = await findLeader();
await nodes[isolated].command('X');
await nodes[await findLeader()].command('Y');
await sleep(300);
isolated = undefined;
await sleep(1500);
console.log(committed);
process.exit();
