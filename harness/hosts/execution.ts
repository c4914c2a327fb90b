/**
 * How a plan is executed. That follows from its host, except that Maelstrom nodes with `network.lockstep` run like
 * programs on host `lockstep`. Other code asks this module, and a lint rule keeps it from reading that field.
 */
import type { HostDefinition } from './definition.ts';
import { hosts, type HostName } from './registry.ts';

export interface ExecutionMode extends Pick<HostDefinition, 'isVirtual' | 'isDeterministic' | 'start'> {
  /** Whether the nodes run under the tracer. Maelstrom nodes do without it on a machine that has none. */
  readonly isTraced: boolean;
  /** Whether Maelstrom messages are delivered in lockstep, so that two runs can be compared message by message. */
  readonly ordersMessages: boolean;
  /** What one run needs: only a thread, or processes. */
  readonly cost: 'thread' | 'processes';
}

/** The fields of a plan that decide its execution. */
export interface ExecutionFields {
  readonly host: HostName;
  readonly network?: { readonly lockstep?: boolean | undefined } | undefined;
}

export function resolveExecutionMode({ host, network }: ExecutionFields): ExecutionMode {
  const ordersMessages = network?.lockstep === true;
  const definition = ordersMessages ? hosts.lockstep : hosts[host];
  const { isVirtual, isDeterministic, start } = definition;
  const cost = start.kind === 'simulation' ? 'thread' : 'processes';
  return { isVirtual, isDeterministic, start, isTraced: definition === hosts.lockstep, ordersMessages, cost };
}
