/** The dashboard's table of the nodes' statuses, and the label of each node's band. */
import { columnsOf } from '../../page/cluster/states.ts';
import { logLines } from '../cluster/state-lines.ts';
import { cell, span, widthOf, type Line, type Style } from '../spans.ts';
import type { NodeView, DashboardState } from './state.ts';
import { connectivityOf, type Connectivity } from './connectivity.ts';

const MAX_COLUMN_WIDTH = 20;
/** Fits `pre-candidate`, so that an election does not move the columns. */
const ROLE_WIDTH = 13;
const STARTING_STATE = { sign: '·', word: 'starting', style: 'dim' } as const;

/** Returns the header and one line per node, with as many fields and log entries as fit. */
export function nodeTable({ nodes }: DashboardState, width: number): readonly Line[] {
  const statuses = nodes.map(({ fields }) => fields);
  const textOf = ({ fields, isResponsive }: NodeView, name: string): string =>
    name in fields ? `${fields[name]}${name === 'role' && !isResponsive ? '?' : ''}` : '';
  const nameWidth = Math.max(4, ...nodes.map(({ node }) => span(node).width)) + 3;
  let room = width - nameWidth;
  const columns = columnsOf(statuses)
    // Only a leader has it, so it would move the logs at every election.
    .filter((name) => name !== 'nextIndex')
    .map((name) => {
      const widths = [name, ...nodes.map((node) => textOf(node, name))].map((text) => span(text).width);
      return {
        name,
        size: Math.min(MAX_COLUMN_WIDTH, Math.max(name === 'role' ? ROLE_WIDTH : 0, ...widths)) + 2,
      };
    })
    .filter(({ size }) => (room -= size) >= 0);
  const header = [
    cell(' node', nameWidth, 'title'),
    ...columns.map(({ name, size }) => cell(name, size, 'title')),
  ];
  const rows = nodes.map((node): Line => {
    // The last status of an unresponsive node is dimmed, because it may be out of date.
    const style = !node.isResponsive ? 'dim' : node.band.at(-1)?.tone === 'leader' ? 'bold' : 'plain';
    return [
      cell(` ${node.node}`, nameWidth, 'bold'),
      ...columns.map(({ name, size }) => cell(textOf(node, name), size, style)),
    ];
  });
  const logs = room < MAX_COLUMN_WIDTH ? [] : logLines(statuses, width - widthOf(header));
  return [header, ...rows].map((line, at) => [...line, ...(logs[at] ?? [])]);
}

export function nodeLabel(node: NodeView, { nodes, links, phase }: DashboardState): Line {
  const connectivity = connectivityOf(
    node.node,
    nodes.map((one) => one.node),
    links,
  );
  const { sign, word, style } = phase === 'starting' ? STARTING_STATE : describeNodeState(node, connectivity);
  return [span(` ${sign} `, style), span(node.node, 'bold'), span(` ${word}`, style)];
}

function describeNodeState(
  { state, isResponsive, status }: NodeView,
  connectivity: Connectivity,
): { readonly sign: string; readonly word: string; readonly style: Style } {
  if (state === 'paused') return { sign: '‖', word: 'paused', style: 'fault' };
  if (state === 'down') return { sign: '✗', word: 'down', style: 'fault' };
  if (state !== 'up') return { sign: '✗', word: state, style: 'bad' };
  if (connectivity !== 'whole' && connectivity !== 'partly')
    return { sign: '○', word: connectivity, style: 'fault' };
  if (!isResponsive && status !== undefined) return { sign: '●', word: 'no answer', style: 'unsure' };
  return { sign: connectivity === 'partly' ? '◐' : '●', word: 'up', style: 'good' };
}
