/** Keeps tracers between the runs of a campaign. Starting one, and compiling its code, costs more than a short run. */
import { TracerProcess, type TracerSetup } from './tracer-process.ts';

/** A tracer is replaced after this many runs, which bounds the effect of a leak in it or in its driver. */
const MAX_RUNS_PER_TRACER = 500;

const idleLeases = new Set<Lease>();
let activeCampaigns = 0;
const cleanUps: (() => void)[] = [];

/** Keeps tracers until the returned function is called. Outside such a span, each run has a tracer of its own. */
export function enableTracerReuse(): () => Promise<void> {
  activeCampaigns++;
  let isEnded = false;
  return async () => {
    if (isEnded) return;
    isEnded = true;
    if (--activeCampaigns > 0) return;
    const leases = [...idleLeases];
    idleLeases.clear();
    await Promise.all(leases.map(({ tracer }) => tracer.close()));
    for (const cleanUp of cleanUps.splice(0)) afterTracerReuse(cleanUp);
  };
}

/** Calls `cleanUp` as soon as no tracers are kept. */
export function afterTracerReuse(cleanUp: () => void): void {
  if (activeCampaigns > 0) cleanUps.push(cleanUp);
  else cleanUp();
}

/** The use of a tracer by one run. */
export class Lease {
  readonly tracer: TracerProcess;
  readonly #key: string;
  #runs = 0;

  private constructor(tracer: TracerProcess, key: string) {
    this.tracer = tracer;
    this.#key = key;
  }

  static async acquire(setup: TracerSetup): Promise<Lease> {
    const key = JSON.stringify(setup);
    for (const lease of idleLeases) {
      if (lease.#key !== key) continue;
      idleLeases.delete(lease);
      await lease.tracer.processor.moveIfCrowded();
      if (lease.tracer.isReusable) return lease;
    }
    return new Lease(await TracerProcess.start(setup), key);
  }

  /** Call after the run. If the tracer is not kept, resolves when its sandbox has ended. */
  async release(): Promise<void> {
    if (activeCampaigns > 0 && this.tracer.isReusable && ++this.#runs < MAX_RUNS_PER_TRACER)
      idleLeases.add(this);
    else await this.tracer.close();
  }
}
