/** Opens the dashboard on this process's terminal. */
import { loadInk } from '../load-ink.ts';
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
export async function openDashboard(
  options: DashboardOptions,
  onBroken: (error: unknown) => void,
): Promise<OpenDashboard> {
  const { showDashboard } = await loadInk();
  const dashboard = new Dashboard(options);
  const closeScreen = showDashboard(dashboard, (error) => {
    dashboard.close();
    onBroken(error);
  });
  return {
    dashboard,
    close() {
      dashboard.close();
      closeScreen();
    },
  };
}
