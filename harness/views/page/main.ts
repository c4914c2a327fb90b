/** The script of every page. It draws what the embedded data describes. */
import { operationToSelection } from './bars.ts';
import { growthChart, performanceCharts, whyChart } from './charts.ts';
import { CounterexampleView } from './counterexample-view.ts';
import type { RunData, ScriptData } from './data.ts';
import { queryAll, byId } from './dom.ts';
import { filterResults } from './filter.ts';
import { HistoryView } from './history-view.ts';
import { LogView, type SelectionListener } from './log-view.ts';
import { ClusterView } from './cluster-view.ts';
import type { ClusterData } from './cluster/data.ts';

/** How long a button confirms that it has copied, in ms. */
const CONFIRMATION_MS = 1500;

function showRun(run: RunData, cluster: ScriptData['cluster']): void {
  const { counterexample, history, faults, logs } = run;
  const focus = [...(history?.involved ?? []), ...(history?.operations ?? [])].find(
    ({ id }) => id === history?.focus,
  );
  const logView = logs && new LogView(logs, faults, focus && operationToSelection(focus));
  let clusterView: ClusterView | undefined;
  void whenClusterArrives(cluster).then((data) => {
    clusterView = data && new ClusterView(data, (time) => logView?.follow(time));
  });
  const onSelect: SelectionListener = (selection) => {
    logView?.select(selection);
    if (selection !== undefined) clusterView?.moveToTime(selection.until ?? selection.from, selection.name);
  };
  if (counterexample !== null) new CounterexampleView(counterexample, faults, onSelect).show();
  if (history !== null) new HistoryView(run, history, onSelect).show();
  performanceCharts(run, onSelect);
}

/** `serve` sends the verdict and the proof first, and the cluster view when it has been built. */
async function whenClusterArrives(cluster: ScriptData['cluster']): Promise<ClusterData | undefined> {
  if (cluster !== 'later') return cluster;
  if (document.readyState === 'loading')
    await new Promise((resolve) => document.addEventListener('DOMContentLoaded', resolve));

  const late = document.getElementById('late-cluster');
  const data =
    late === null ? undefined : (JSON.parse(late.textContent) as { cluster?: ClusterData }).cluster;
  if (data === undefined)
    byId('cluster-pending').textContent =
      late === null
        ? 'This page ended before the events had been collected.'
        : 'This run has no events to show.';
  return data;
}

/** Copies the text before the button. A page from plain HTTP has no clipboard, so the text is selected instead. */
async function copyToClipboard(button: HTMLElement): Promise<void> {
  const source = button.previousElementSibling!;
  try {
    await navigator.clipboard.writeText(source.textContent);
    button.textContent = 'Copied';
    setTimeout(() => (button.textContent = 'Copy'), CONFIRMATION_MS);
  } catch {
    getSelection()?.selectAllChildren(source);
  }
}

/** After Back, a browser restores the controls without an event, and after the views have read them. */
function followRestoredControls(): void {
  for (const control of queryAll<HTMLInputElement | HTMLSelectElement>('input, select')) {
    const isDefault =
      control instanceof HTMLSelectElement
        ? control.selectedIndex ===
          Math.max(
            0,
            [...control.options].findIndex((option) => option.defaultSelected),
          )
        : control.checked === control.defaultChecked &&
          (control.type === 'checkbox' || control.value === control.defaultValue);
    for (const type of isDefault ? [] : ['input', 'change']) control.dispatchEvent(new Event(type));
  }
}

const { run, cluster, why = [], growth = [] } = JSON.parse(byId('data').textContent) as ScriptData;
if (run !== undefined) showRun(run, cluster);
for (const chart of why) whyChart(chart, run);
for (const chart of growth) growthChart(chart);
filterResults();
addEventListener('pageshow', ({ persisted }) => persisted || setTimeout(followRestoredControls));
for (const button of queryAll('[data-copy]'))
  button.addEventListener('click', () => void copyToClipboard(button));
