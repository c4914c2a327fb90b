/** Test fixture: three real raft-kv nodes and a client, recreated for each test. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect } from 'vitest';
import type { Client, Completion, Invocation } from '../../../../../systems/contract.ts';
import { system } from '../../../../../systems/raft-kv/index.ts';
import { defaultOptions } from '../../../../plan/index.ts';
import type { Host, HostEvent } from '../../../host.ts';
import { startProcessHost } from '../index.ts';

export interface RaftTrio {
  readonly host: Host;
  /** Contains one data folder per node. */
  readonly directory: string;
  /** Nodes that ended by themselves, so far. */
  readonly events: readonly HostEvent[];
  invoke(invocation: Invocation): Promise<Completion>;
  /** Writes `count` values, each under its own key. */
  write(count: number): Promise<void>;
  /** Resolves when every node has applied `count` entries. A write needs only a majority. */
  waitForReplication(count: number): Promise<void>;
}

/** Call once per test file. The members of the result refer to the currently running test. */
export function useRaftTrio(): RaftTrio {
  const config = { bugs: [], options: defaultOptions(system) };
  let directory: string;
  let events: HostEvent[];
  let host: Host;
  let client: Client;

  beforeEach(async () => {
    directory = mkdtempSync(join(tmpdir(), 'faultline-trio-'));
    events = [];
    host = await startProcessHost({
      system: 'raft-kv',
      ...config,
      nodes: ['n1', 'n2', 'n3'],
      directory,
      seed: 1,
      onEvent: (event) => events.push(event),
    });
    client = system.createClient(host.clientEnv(1), config);
  });
  afterEach(async () => {
    client.close();
    await host.stop();
    rmSync(directory, { recursive: true });
  });

  const invoke = (invocation: Invocation): Promise<Completion> =>
    new Promise((resolve) => client.invoke(invocation, 120_000, resolve));
  return {
    get host() {
      return host;
    },
    get directory() {
      return directory;
    },
    get events() {
      return events;
    },
    invoke,
    async waitForReplication(count) {
      for (const node of host.nodes)
        await expect.poll(async () => (await host.status(node))?.applied).toBeGreaterThanOrEqual(count);
    },
    async write(count) {
      for (let n = 0; n < count; n++) {
        const put = { f: 'put', key: `k${n}`, value: 'x'.repeat(50) };
        expect(await invoke(put)).toMatchObject({ type: 'ok' });
      }
    },
  };
}
