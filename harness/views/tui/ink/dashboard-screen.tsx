/** The dashboard: the nodes, their roles over time, the clients' results, and the tabs below. */
import { Box } from 'ink';
import type { ReactNode } from 'react';
import { axisLine, bandLine, faultLines, type Scale } from '../cluster/band-lines.ts';
import { CHARTS, chartLines, LABEL_WIDTH, timeScale } from '../dashboard/charts.ts';
import { checksLine } from '../dashboard/checks-panel.ts';
import type { FrameInput } from '../dashboard/dashboard.ts';
import { bandFaults } from '../dashboard/fault-views.ts';
import { headerLines } from '../dashboard/header.ts';
import { helpLines } from '../dashboard/help.ts';
import { currentKeyHints } from '../dashboard/key-hints.ts';
import { layoutOf, type Layout } from '../dashboard/layout.ts';
import { linkMatrix } from '../dashboard/link-matrix.ts';
import { nodeLabel, nodeTable } from '../dashboard/nodes-panel.ts';
import { keyBar } from '../key-bar.ts';
import type { Size } from '../screen.ts';
import { line, widthOf } from '../spans.ts';
import { Lines, Panel } from './components.tsx';
import { Scrolled, Tabs } from './dashboard-tabs.tsx';
import { isList } from '../dashboard/state.ts';
import { scenarioPanel } from '../dashboard/scenarios-panel.ts';

interface PanelProps {
  readonly input: FrameInput;
  readonly layout: Layout;
  readonly width: number;
}

/** The width of a table with the usual fields. The matrix of links gets narrower to leave it. */
const TABLE_WIDTH = 56;

export function DashboardScreen({
  input,
  size,
}: {
  readonly input: FrameInput;
  readonly size: Size;
}): ReactNode {
  const { state, ui, now, onScrollable } = input;
  const width = size.columns;
  const layout = layoutOf(state, ui, size.rows);
  const scale = timeScale(state, now, width);
  const props = { input, layout, width };
  return (
    <>
      <Lines lines={headerLines(state, input, width)} width={width} />
      {ui.overlay.kind === 'help' ? (
        <Scrolled
          items={helpLines(state)}
          scroll={ui.overlay.scroll}
          width={width}
          height={Math.max(0, size.rows - 3)}
          onScrollable={onScrollable}
        />
      ) : isList(state) ? (
        <Trials input={input} size={size} />
      ) : (
        <>
          {layout.table > 0 && <Nodes {...props} />}
          <Roles {...props} scale={scale} />
          <Clients {...props} scale={scale} />
          <Lines lines={[checksLine(state)]} width={width} />
          <Tabs input={input} width={width} height={layout.bottom} />
        </>
      )}
      <Lines lines={[keyBar(currentKeyHints(state, ui), width)]} width={width} />
    </>
  );
}

/** The header, the titles of both panels, and the keys. */
const FIXED_LIST_LINES = 5;

/** A list has its scenarios in place of roles and charts. The table of a race gets most of the room. */
function Trials({ input, size }: { readonly input: FrameInput; readonly size: Size }): ReactNode {
  const { state, ui } = input;
  const width = size.columns;
  const free = Math.max(0, size.rows - FIXED_LIST_LINES);
  if (ui.tab === 'scenarios') return <Tabs input={input} width={width} height={free + 1} />;

  const lines = scenarioPanel(
    state.scenarios,
    width,
    Math.ceil(free * (ui.tab === 'violation' ? 0.3 : 0.65)),
  );
  return (
    <>
      <Panel title={line('trials', 'bold')} width={width}>
        <Lines lines={lines} width={width} />
      </Panel>
      <Tabs input={input} width={width} height={Math.max(0, free - lines.length)} />
    </>
  );
}

function Nodes({ input: { state }, layout, width }: PanelProps): ReactNode {
  const matrix = linkMatrix(state, width - TABLE_WIDTH) ?? [];
  const matrixWidth = widthOf(matrix[0] ?? []);
  const tableWidth = width - matrixWidth - 1;
  return (
    <Box gap={1} flexShrink={0}>
      <Panel title={layout.hasTitles ? line('nodes', 'bold') : undefined} width={tableWidth}>
        <Lines lines={nodeTable(state, tableWidth)} width={tableWidth} height={layout.table} />
      </Panel>
      <Panel title={layout.hasTitles ? line('links', 'bold') : undefined} width={matrixWidth}>
        <Lines lines={matrix} width={matrixWidth} />
      </Panel>
    </Box>
  );
}

function Roles({
  input: { state, now },
  layout,
  width,
  scale,
}: PanelProps & { readonly scale: Scale }): ReactNode {
  const faults = bandFaults(state.faults, now);
  const hidden = state.nodes.length - layout.bands;
  return (
    <Panel title={layout.hasTitles ? line('roles', 'bold') : undefined} width={width}>
      <Box>
        <Lines lines={[line(' faults', 'title')]} width={LABEL_WIDTH} />
        <Lines lines={faultLines(faults, scale, layout.faults)} width={scale.width} />
      </Box>
      <Box flexDirection="column" gap={Number(layout.isSpaced)}>
        {state.nodes.slice(0, layout.bands).map((node) => (
          <Box key={node.node}>
            <Lines lines={[nodeLabel(node, state)]} width={LABEL_WIDTH} />
            <Lines
              lines={[
                bandLine(
                  node.band,
                  faults.filter(({ nodes }) => nodes.includes(node.node)),
                  scale,
                  now,
                ),
              ]}
              width={scale.width}
            />
          </Box>
        ))}
      </Box>
      <Box>
        <Lines lines={[line(hidden > 0 ? ` … ${hidden} more` : '', 'dim')]} width={LABEL_WIDTH} />
        <Lines lines={[axisLine(scale)]} width={scale.width} />
      </Box>
    </Panel>
  );
}

function Clients({
  input: { state },
  layout,
  width,
  scale,
}: PanelProps & { readonly scale: Scale }): ReactNode {
  return (
    <Panel title={layout.hasTitles ? line('clients', 'bold') : undefined} width={width}>
      {CHARTS.slice(0, layout.charts).map((chart) => (
        <Lines key={chart.name} lines={chartLines(chart, state, scale, layout.chartHeight)} width={width} />
      ))}
    </Panel>
  );
}
