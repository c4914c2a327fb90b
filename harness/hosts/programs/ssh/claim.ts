/** Keeps a run away from other runs and other servers on its machines. */
import { setTimeout as sleep } from 'node:timers/promises';
import { LEASE_SECONDS } from './agent-script.ts';
import type { Agent } from './agent.ts';

/** How long to wait for another run to end, in ms. A run that has lost its harness ends within the lease. */
const WAIT_TIMEOUT_MS = (LEASE_SECONDS + 2) * 1000;
const POLL_INTERVAL_MS = 500;

export interface OtherRun {
  readonly run: string;
  /** Empty if the run has claimed the whole machine. */
  readonly ports: readonly number[];
}

/** Returns the other live runs on the machine. Also removes what dead runs have left there. */
export async function findOtherRuns(agent: Agent): Promise<readonly OtherRun[]> {
  const lines = (await agent.requestOutput('neighbours')).split('\n').filter((line) => line !== '');
  return lines.map((line) => {
    const [run = '', ...ports] = line.trim().split(' ');
    // Any user of the machine can write a claim.
    return {
      run,
      ports: ports.map(Number).filter((port) => Number.isInteger(port) && port > 0 && port < 65_536),
    };
  });
}

/** Resolves when no other run has claimed any of `ports`. An empty list stands for the whole machine. */
export async function waitForFreePorts(agent: Agent, ports: readonly number[]): Promise<void> {
  const startTime = performance.now();
  const conflicts = (other: OtherRun): boolean =>
    ports.length === 0 || other.ports.length === 0 || other.ports.some((port) => ports.includes(port));
  for (;;) {
    const rival = (await findOtherRuns(agent)).find(conflicts);
    if (rival === undefined) return;
    // If two runs start at once and wait for each other, the one with the lower ID waits longer and gets the machine.
    if (performance.now() - startTime > WAIT_TIMEOUT_MS * (agent.run < rival.run ? 1.5 : 1))
      throw new Error(
        `${agent.name} is in use by another Faultline run; runs can share a machine only if their ports differ and neither has a delay fault`,
      );
    await sleep(POLL_INTERVAL_MS);
  }
}

/** Rejects if a server already listens where the node would. Clients would otherwise write to that server. */
export async function checkPortsUnused(
  agent: Agent,
  address: string,
  ports: readonly number[],
): Promise<void> {
  const sockets = (await agent.requestOutput('ss -Hltn')).split('\n').map((line) => line.split(/\s+/)[3]);
  const hosts = [address, `[::ffff:${address}]`, '0.0.0.0', '*'];
  const used = ports.find((port) => hosts.some((host) => sockets.includes(`${host}:${port}`)));
  if (used !== undefined)
    throw new Error(
      `a server already listens on port ${used} of ${agent.name}; stop it, or test it as it is with system.at`,
    );
}
