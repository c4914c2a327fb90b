/** Put throughput of a system under the harness's own client loop: 50 clients, as fast as possible. */
import { join } from 'node:path';
import { HistoryWriter } from '../history/writer.ts';
import { GeneratedSource } from '../harness/run/plan/load/generated-source.ts';
import { Load } from '../harness/run/plan/load/load.ts';
import { RealTime } from '../harness/run/plan/real-time.ts';
import { PerSecondStats } from '../harness/run/plan/load/per-second-stats.ts';
import { createRandom } from '../nemesis/random.ts';
import type { ClientEnv, SystemConfig, SystemTraits } from '../systems/contract.ts';
import { loads } from '../workloads/index.ts';

export const CLIENTS = 50;
const WARM_UP_MS = 2000;

/** Acknowledged puts per second over `ms`, after a warm-up. */
export async function putsPerSecond(
  system: SystemTraits,
  config: SystemConfig,
  clientEnv: (process: number) => ClientEnv,
  folder: string,
  ms: number,
): Promise<number> {
  const start = performance.now();
  const history = new HistoryWriter(
    join(folder, `${system.name}-${Math.round(start)}.jsonl`),
    () => Math.round((performance.now() - start) * 1e6),
    (error) => {
      throw error;
    },
  );
  const workload = loads['kv']!;
  const seconds = new PerSecondStats();
  let ok = 0;
  const load = new Load({
    system,
    config,
    workload,
    source: new GeneratedSource(
      workload.generator({ keys: 100, ops: { put: 1 } }, createRandom(1)),
      Infinity,
    ),
    clients: CLIENTS,
    opTimeout: 5000,
    timeline: new RealTime(),
    history,
    clientEnv,
    onCompletion: (completion, latency) => {
      seconds.add(completion, latency);
      if (completion.type === 'ok') ok++;
    },
  });
  load.start();
  await new Promise((resolve) => setTimeout(resolve, WARM_UP_MS));
  const before = ok;
  const from = performance.now();
  await new Promise((resolve) => setTimeout(resolve, ms));
  const rate = (ok - before) / ((performance.now() - from) / 1000);
  await load.drain();
  load.close();
  history.close();
  return rate;
}
