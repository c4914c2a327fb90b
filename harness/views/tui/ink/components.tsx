/** The components from which the screens are built. */
import { Box, Transform } from 'ink';
import type { ReactNode } from 'react';
import { fitToWidth, span, widthOf, type Line } from '../spans.ts';
import { toAnsi } from '../theme.ts';

interface LinesProps {
  readonly lines: readonly Line[];
  readonly width: number;
  /** Defaults to the number of lines. */
  readonly height?: number;
}

/** Spans know their width. Passed as children, their text would be measured again, and cached by Ink for ever. */
export function Lines({ lines, width, height = lines.length }: LinesProps): ReactNode {
  const shown = lines
    .slice(0, height)
    .map((line) => toAnsi(widthOf(line) > width ? fitToWidth(line, width) : line).trimEnd());
  return (
    <Box width={width} height={height} flexShrink={0}>
      {width > 0 && shown.length > 0 && (
        <Transform transform={(_, row) => shown[row] ?? ''}>{shown.map(() => ' ').join('\n')}</Transform>
      )}
    </Box>
  );
}

interface PanelProps {
  /** Undefined if there is no room for one. */
  readonly title: Line | undefined;
  readonly width: number;
  readonly children: ReactNode;
}

/** A section under a rule with its title. */
export function Panel({ title, width, children }: PanelProps): ReactNode {
  const rule = title && [
    span('─ ', 'dim'),
    ...title,
    span(` ${'─'.repeat(Math.max(0, width - widthOf(title) - 3))}`, 'dim'),
  ];
  return (
    <Box flexDirection="column" width={width} flexShrink={0}>
      {rule && <Lines lines={[rule]} width={width} />}
      {children}
    </Box>
  );
}
