/**
 * `npm run bench -- stdio`: throughput and CPU cost of routing messages between nodes that use stdin and stdout. The nodes
 * only forward messages, and use the rest of the machine.
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { startStdioHost } from '../harness/hosts/stdio/host.ts';
import { PERFECT_NETWORK } from '../harness/hosts/stdio/settings.ts';
import { LineFile } from '../harness/run/plan/recorders/line-file.ts';
import { messageLine } from '../harness/run/plan/recorders/message-line.ts';

const NODE_COUNT = 25;
/** Messages in flight per node. */
const MESSAGES_IN_FLIGHT = 100;
const WARM_UP_MS = 2000;
const MEASURED_MS = 5000;
const ROUNDS = 3;

const nodeScript = fileURLToPath(new URL('stdio/node.js', import.meta.url));

/** If `isRecorded`, also writes every message to a file, as a run does. */
async function measureThroughput(isRecorded: boolean): Promise<void> {
  const folder = mkdtempSync(join(tmpdir(), 'faultline-bench-stdio-'));
  const file = new LineFile(join(folder, 'messages.jsonl'), 256 * 1024 * 1024, (error) => {
    throw error;
  });
  const host = await startStdioHost({
    command: { argv: [process.execPath, nodeScript], env: {} },
    nodes: Array.from({ length: NODE_COUNT }, (_, number) => `n${number}`),
    network: PERFECT_NETWORK,
    topology: undefined,
    directory: folder,
    seed: 1,
    now: () => performance.now(),
    onEvent: ({ node, reason }) => console.error(`${node} ended: ${reason}`),
    ...(isRecorded && {
      onFate: (fate, sent, at, _message, line) =>
        file.write(messageLine(fate, Math.round(sent * 1e6), Math.round(at * 1e6), line)),
    }),
  });
  try {
    const client = host.clientEnv(1);
    for (const id of host.nodes)
      client.request(id, { type: 'start', balls: MESSAGES_IN_FLIGHT }, 60_000, () => undefined);
    await sleep(WARM_UP_MS);
    const carried = (): number => (host.traffic!() as { readonly messages: number }).messages;
    const before = carried();
    const begin = performance.now();
    const cpu = process.cpuUsage();
    await sleep(MEASURED_MS);
    const { user, system } = process.cpuUsage(cpu);
    const messages = carried() - before;
    const seconds = (performance.now() - begin) / 1000;
    const share = (user + system) / 1e6 / seconds;
    const cpuPerMessage = (user + system) / messages;
    console.log(
      `${isRecorded ? 'carried and recorded' : 'carried'.padEnd(20)}  ${Math.round(messages / seconds).toLocaleString('en')} messages a second with ${(100 * share).toFixed(0)} % of a core: ${cpuPerMessage.toFixed(2)} µs each, ${(cpuPerMessage * 5).toFixed(0)} % at 50,000 a second`,
    );
  } finally {
    await host.stop();
    file.close();
    rmSync(folder, { recursive: true });
  }
}

for (let round = 0; round < ROUNDS; round++) {
  await measureThroughput(false);
  await measureThroughput(true);
}
