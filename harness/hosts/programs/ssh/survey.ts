/** Determines the addresses of the machines, and refuses layouts in which faults would hit the wrong traffic. */
import { isIPv4 } from 'node:net';
import type { NodeId } from '../../../../systems/contract.ts';
import type { Agent } from './agent.ts';
import type { MachineSettings } from '../../settings/machines.ts';

export interface ConnectedMachine {
  readonly node: NodeId;
  readonly agent: Agent;
  readonly settings: MachineSettings;
}

interface MachineFacts extends ConnectedMachine {
  /** The address on which the node listens. */
  readonly address: string;
  /** Where the SSH connection comes from: the harness, or a jump host. */
  readonly client: string;
  readonly sshPort: number;
  readonly isRoot: boolean;
  readonly path: string;
  /** Equal for two logins that share one network stack. */
  readonly identity: string;
}

export interface Machine extends MachineFacts {
  /** Every address from which the machine sends to the other machines. */
  readonly sourceAddresses: readonly string[];
  /** The network devices that lead to the other machines and to the harness. */
  readonly devices: readonly string[];
}

export async function surveyMachines(
  connectedMachines: readonly ConnectedMachine[],
): Promise<readonly Machine[]> {
  const all = await Promise.all(connectedMachines.map(fetchMachineFacts));
  for (const [index, machine] of all.entries()) {
    const { name } = machine.agent;
    for (const other of all.slice(0, index)) {
      if (other.identity === machine.identity)
        throw new Error(`${other.agent.name} and ${name} are the same machine; each node needs its own`);
      if (other.address === machine.address)
        throw new Error(
          `${other.agent.name} and ${name} both have the address ${machine.address}; set \`ip\` to the addresses at which they reach each other`,
        );
    }
  }
  const machines = await Promise.all(all.map((machine) => surveyRoutes(machine, all)));
  for (const { agent, client } of machines) {
    const origin = machines.find(({ sourceAddresses }) => sourceAddresses.includes(client));
    if (origin !== undefined)
      throw new Error(
        `the SSH connection to ${agent.name} comes from ${origin.agent.name} (${client}); run Faultline and any jump host on a machine that is not a node`,
      );
  }
  return machines;
}

async function fetchMachineFacts(connectedMachine: ConnectedMachine): Promise<MachineFacts> {
  const { agent, settings } = connectedMachine;
  const lines = await agent.requestOutput(
    'printf "%s\\n" "$SSH_CONNECTION" "$(id -u)" "$PATH" "$(cat /proc/sys/kernel/random/boot_id) $network"; ip -4 -o address',
  );
  const [connection = '', uid, path = '', identity = '', ...addresses] = lines.split('\n');
  const [client = '', , server = '', port] = connection.replaceAll('::ffff:', '').split(' ');
  if (port === undefined)
    throw new Error(`the SSH server of ${agent.name} does not set SSH_CONNECTION, so its port is unknown`);
  const address = settings.ip ?? server;
  if (!isIPv4(address) || address.startsWith('127.'))
    throw new Error(
      `${agent.name} is reached at ${address}; set \`ip\` to the IPv4 address at which the other machines reach it`,
    );
  if (!addresses.some((line) => new RegExp(` inet ${address.replaceAll('.', '\\.')}[/ ]`).test(line)))
    throw new Error(
      `${agent.name} does not have the address ${address}; for an address behind NAT, use \`at\``,
    );
  return { ...connectedMachine, address, client, sshPort: Number(port), isRoot: uid === '0', path, identity };
}

async function surveyRoutes(machine: MachineFacts, machineFacts: readonly MachineFacts[]): Promise<Machine> {
  const { agent, address, client } = machine;
  const peers = machineFacts.filter((other) => other !== machine).map((other) => other.address);
  const routes = await agent
    .requestOutput(`for to in ${peers.join(' ')}; do ip route get $to || exit 1; done`)
    .catch((error: Error) => {
      throw new Error(`no route between the machines: ${error.message}`);
    });
  const returnRoute = isIPv4(client) ? (await agent.request(`ip route get ${client}`)).stdout : '';
  const valuesOf = (word: string, text: string): string[] =>
    [...text.matchAll(new RegExp(` ${word} (\\S+)`, 'g'))].map(([, value]) => value!);
  return {
    ...machine,
    sourceAddresses: [...new Set([address, ...valuesOf('src', routes)])],
    devices: [...new Set(valuesOf('dev', `${routes}\n${returnRoute}`))].filter((device) => device !== 'lo'),
  };
}
