/** The dashboard's table of nodes: state, role, term, commit position and known leader. */
import { formatWithCommas } from '../../../../platform/text/text.ts';
import { cell, numberCell, span, type Line, type Span, type Style } from '../spans.ts';
import type { NodeView, DashboardState } from './state.ts';
import { connectivityOf, type Connectivity } from './connectivity.ts';

type Status = NonNullable<NodeView['status']>;

interface StatusColumn {
  readonly title: string;
  readonly render: (text: string, style: Style) => Span;
  /** Returns undefined if the node does not report this value. */
  readonly textOf: (status: Status, node: NodeView) => string | undefined;
}

const STATUS_COLUMNS: readonly StatusColumn[] = [
  {
    title: 'role',
    render: (text, style) => cell(text, 11, style),
    textOf: ({ role }, { isResponsive }) => `${role}${isResponsive ? '' : '?'}`,
  },
  {
    title: 'term',
    render: (text, style) => numberCell(text, 6, style),
    textOf: ({ term }) => formatNumber(term),
  },
  {
    title: 'commit',
    render: (text, style) => numberCell(text, 9, style),
    textOf: ({ commit }) => formatNumber(commit),
  },
  {
    title: 'follows',
    render: (text, style) => cell(`  ${text}`, 10, style),
    textOf: ({ leader }, node) => leaderLabel(node, leader),
  },
];

/** Returns the header and one line per node. Columns for which no node has a value are omitted. */
export function nodeTable({ nodes, links, phase }: DashboardState): readonly Line[] {
  const names = nodes.map(({ node }) => node);
  const columns = STATUS_COLUMNS.filter(({ textOf }) =>
    nodes.some((node) => node.status !== undefined && textOf(node.status, node) !== undefined),
  );
  const header = [span('  '), cell('node', 5, 'title'), cell('state', 12, 'title')];
  const rows = nodes.map((node): Line => {
    const { sign, word, style } =
      phase === 'starting'
        ? STARTING_STATE
        : describeNodeState(node, connectivityOf(node.node, names, links));
    // The last status of an unresponsive node is dimmed, because it may be out of date.
    const statusStyle: Style = node.isResponsive ? 'plain' : 'dim';
    return [
      span(`${sign} `, style),
      cell(node.node, 5, 'bold'),
      cell(word, 12, style),
      ...columns.map(({ render, textOf }) =>
        render((node.status && textOf(node.status, node)) ?? '', statusStyle),
      ),
    ];
  });
  return [[...header, ...columns.map(({ title, render }) => render(title, 'title'))], ...rows];
}

const STARTING_STATE = { sign: '·', word: 'starting', style: 'dim' } as const;

function formatNumber(value: number | undefined): string | undefined {
  return value === undefined ? undefined : formatWithCommas(value);
}

function leaderLabel({ node }: NodeView, leader: string | null): string {
  if (leader === null) return 'none';
  return leader === node ? 'itself' : leader;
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
