/** Opens the dashboard on this process's terminal. */
import { openFullScreen, type FullScreen } from '../full-screen.ts';
import { Dashboard, type DashboardOptions } from './dashboard.ts';

export interface OpenDashboard {
  readonly dashboard: Dashboard;
  /** Restores the terminal. */
  close(): void;
}

/**
 * Opens the dashboard. After a rendering error, restores the terminal and calls `onBroken`; the run continues without
 * the dashboard.
 */
export function openDashboard(options: DashboardOptions, onBroken: (error: unknown) => void): OpenDashboard {
  const dashboard = new Dashboard(options);
  let isClosed = false;
  // `screen` is still unset if the first frame throws.
  const shown: { screen?: FullScreen } = {};
  const close = (): void => {
    if (isClosed) return;
    isClosed = true;
    dashboard.close();
    shown.screen?.close();
  };
  shown.screen = openFullScreen(dashboard, (error) => {
    if (isClosed) return;
    close();
    onBroken(error);
  });
  if (isClosed) shown.screen.close();
  return { dashboard, close };
}
