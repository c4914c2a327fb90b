/** Spreads simultaneous runs over the processors. Each run stays on one, where a switch between threads costs least. */
import { readFileSync } from 'node:fs';
import { createServer, type Server } from 'node:net';

/** How many runs may share a processor. When all processors have this many, the process id selects one. */
const MAX_RUNS_PER_PROCESSOR = 8;

export interface ProcessorClaim {
  readonly cpu: number;
  release(): void;
}

export async function claimProcessor(): Promise<ProcessorClaim> {
  const allowed = allowedProcessors();
  for (let round = 0; round < MAX_RUNS_PER_PROCESSOR; round++) {
    for (const cpu of allowed) {
      const server = await tryLockProcessor(`faultline-processor-${cpu}-${round}`);
      if (server !== undefined) return { cpu, release: () => void server.close() };
    }
  }
  return { cpu: allowed[process.pid % allowed.length]!, release: () => undefined };
}

function allowedProcessors(): readonly number[] {
  const list = /^Cpus_allowed_list:\s*(\S+)/m.exec(readFileSync('/proc/self/status', 'utf8'))?.[1] ?? '0';
  return list.split(',').flatMap((range) => {
    const [first = 0, last = first] = range.split('-').map(Number);
    return Array.from({ length: last - first + 1 }, (_, index) => first + index);
  });
}

/** An abstract socket serves as a lock, which the kernel releases if the harness is killed. */
function tryLockProcessor(name: string): Promise<Server | undefined> {
  return new Promise((resolve) => {
    const server = createServer((socket) => socket.destroy()).unref();
    server.once('error', () => resolve(undefined));
    server.listen({ path: `\0${name}`, exclusive: true }, () => resolve(server));
  });
}
