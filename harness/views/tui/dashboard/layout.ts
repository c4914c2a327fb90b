/** Divides the terminal's height among the dashboard's panels. The role bands are the last to give way. */
import type { DashboardState } from './state.ts';
import type { UiState } from './ui.ts';

/** Numbers of lines. */
export interface Layout {
  /** Whether the panels have titles. */
  readonly hasTitles: boolean;
  readonly table: number;
  readonly faults: number;
  /** The number of bands, and whether a blank line separates them. */
  readonly bands: number;
  readonly isSpaced: boolean;
  /** The number of charts, and the height of each. */
  readonly charts: number;
  readonly chartHeight: number;
  readonly bottom: number;
}

/** The header, one line of faults, the time axis, the checks, the tabs and the keys. */
const FIXED_LINES = 7;

export function layoutOf({ nodes, plan }: DashboardState, { overlay, tab }: UiState, rows: number): Layout {
  let free = rows - FIXED_LINES;
  const take = (lines: number): number => {
    const taken = Math.max(0, Math.min(free, lines));
    free -= taken;
    return taken;
  };
  const takeAll = (lines: number): number => (free >= lines ? take(lines) : 0);
  let bottom = take(3);
  const bands = take(nodes.length);
  if (overlay.kind === 'menu' || tab === 'violation') bottom += take(6);
  const table = takeAll(nodes.length + 2);
  const charts = take(3);
  bottom += take(6 - bottom);
  const hasTitles = takeAll(3) > 0;
  const faults = 1 + take(Math.min(2, plan?.nemesis.length ?? 0));
  const isSpaced = takeAll(nodes.length - 1) > 0;
  const chartHeight = 1 + take(3 * Math.min(2, Math.floor(free / 6))) / 3;
  return { hasTitles, table, faults, bands, isSpaced, charts, chartHeight, bottom: bottom + take(Infinity) };
}
