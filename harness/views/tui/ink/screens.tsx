/** The entry to everything that imports Ink. Each function returns one that restores the terminal. */
import type { Dashboard } from '../dashboard/dashboard.ts';
import type { LineView, Size } from '../screen.ts';
import { Lines } from './components.tsx';
import { DashboardScreen } from './dashboard-screen.tsx';
import { openFullScreen, type OnBroken } from './full-screen.tsx';

export function showLines(view: LineView, onBroken: OnBroken): () => void {
  const draw = (size: Size) => <Lines lines={view.frame(size)} width={size.columns} height={size.rows} />;
  return openFullScreen({ view, draw }, onBroken);
}

export function showDashboard(view: Dashboard, onBroken: OnBroken): () => void {
  const draw = (size: Size) => <DashboardScreen input={view.frameInput()} size={size} />;
  return openFullScreen({ view, draw }, onBroken);
}
