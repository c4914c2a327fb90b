/**
 * Queue worker: polls for campaigns and runs batches from those that it can serve. Each campaign has its own queue, so
 * a worker never holds seeds of a campaign that it cannot serve.
 */
import { randomUUID } from 'node:crypto';
import { setMaxListeners } from 'node:events';
import { rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { abortAfterGrace, unlessAborted } from '../../../../platform/node/grace.ts';
import { whyIneligible } from './eligibility.ts';
import type { QueueUnusable } from './redis.ts';
import {
  serveCampaign,
  type ServedCampaign,
  type WorkerContext,
  type WorkerSettings,
} from './serve-campaign.ts';
import type { CampaignNotice, WorkerNotice } from './wire.ts';
import { WorkerRegistry, sleepUnlessAborted } from './worker-registry.ts';

export interface WorkerOptions extends WorkerSettings {
  /** The worker exits after this many ms without a job. */
  readonly idle: number;
  readonly signal: AbortSignal;
  readonly onEvent: (event: WorkerEvent) => void;
}

export type WorkerEvent =
  | { readonly kind: 'joined' | 'left'; readonly campaign: CampaignNotice }
  | { readonly kind: 'refused'; readonly campaign: CampaignNotice; readonly why: string }
  | { readonly kind: 'done'; readonly seeds: number };

/** Resolves when idle for too long or aborted. Rejects with `QueueUnusable` if the server is lost. */
export async function runWorker(options: WorkerOptions): Promise<void> {
  const { server, name, abilities, threads, idle, onEvent } = options;
  const signal = AbortSignal.any([options.signal, server.lostSignal]);
  const giveUp = AbortSignal.any([abortAfterGrace(options.signal), server.lostSignal]);
  setMaxListeners(0, giveUp, signal);
  const campaigns = new WorkerRegistry<CampaignNotice>(server.client, 'campaigns');
  const notices = new WorkerRegistry<WorkerNotice>(server.client, 'workers');
  const servedCampaigns = new Map<string, ServedCampaign>();
  const refuses: Record<string, string> = {};
  const localController = new AbortController();
  const notice = (): WorkerNotice => ({ name, cores: threads, serves: [...servedCampaigns.keys()], refuses });
  const posted = notices.keepRenewing(name, notice, localController.signal);
  const activity = { jobs: 0, lastAt: performance.now() };
  const resultsFolder = join(tmpdir(), `faultline-worker-${randomUUID()}`);
  const context: WorkerContext = {
    ...options,
    shutdown: options.signal,
    signal,
    giveUp,
    resultsFolder,
    activity,
    onDone: (seeds) => onEvent({ kind: 'done', seeds }),
  };

  while (!signal.aborted && (activity.jobs > 0 || performance.now() - activity.lastAt < idle)) {
    const campaignNotices = await unlessAborted(campaigns.read(), signal).catch(() => undefined);
    for (const [id, campaign] of campaignNotices ?? []) {
      if (servedCampaigns.has(id) || refuses[id] !== undefined) continue;
      const reason = (await whyIneligible(campaign, abilities)) ?? (await startServing(campaign));
      if (reason !== undefined) refuses[id] = reason;
      onEvent(
        reason === undefined ? { kind: 'joined', campaign } : { kind: 'refused', campaign, why: reason },
      );
      await unlessAborted(notices.publish(name, notice()), signal).catch(() => undefined);
    }
    for (const [id, one] of servedCampaigns) {
      if (campaignNotices === undefined || campaignNotices.has(id)) continue;
      servedCampaigns.delete(id);
      onEvent({ kind: 'left', campaign: one.campaign });
      void leave(one);
    }
    await sleepUnlessAborted(500, signal);
  }
  // Finish the batches in progress and return their results.
  await Promise.all([...servedCampaigns.values()].map(leave));
  rmSync(resultsFolder, { recursive: true, force: true });
  localController.abort();
  await unlessAborted(posted, server.lostSignal);
  if (server.lostSignal.aborted) throw server.lostSignal.reason as QueueUnusable;

  /** Prepares this worker to take jobs of `campaign`. Returns undefined on success, and otherwise the reason for declining. */
  async function startServing(campaign: CampaignNotice): Promise<string | undefined> {
    const served = await serveCampaign(context, campaign);
    return typeof served === 'string' ? served : void servedCampaigns.set(campaign.id, served);
  }

  async function leave({ worker, close }: ServedCampaign): Promise<void> {
    await unlessAborted(worker.close(server.lostSignal.aborted), server.lostSignal).catch(() => undefined);
    await close();
  }
}
