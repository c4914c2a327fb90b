/** The inspector pane for one run, with tabs for its summary, ops, faults, counterexample and cluster. */
import type { KeyHint } from '../../key-bar.ts';
import type { KeyName } from '../../keys.ts';
import { makeCommandsRunnable } from '../../../../../platform/text/own-name.ts';
import { span, type Line, type Span } from '../../spans.ts';
import { extractTransactionProofs } from '../../../../judge/explain/proofs.ts';
import { CounterexamplePane } from './counterexample-pane.ts';
import { FaultsPane } from './faults-pane.ts';
import { OpsPane } from './ops-pane.ts';
import type { Pane, Size, PaneHost } from './pane.ts';
import type { Run } from '../run.ts';
import { ProofPane } from './proof-pane.ts';
import { summaryLines } from '../summary.ts';
import { TextPane } from './text-pane.ts';
import { verdictSpan } from '../words.ts';
import { ClusterPane, type ClusterOptions } from './cluster-pane.ts';
import { violationDetailsOf } from '../../../../../checkers/details.ts';
import { racesPane } from './races-pane.ts';

const TABS = ['summary', 'ops', 'faults', 'counterexample', 'cluster'] as const;
type Tab = (typeof TABS)[number];

export class RunPane implements Pane {
  readonly #run: Run;
  readonly #host: PaneHost;
  readonly #opsPane: OpsPane;
  readonly #summary: TextPane;
  readonly #faults: FaultsPane;
  #counterexamplePane: Pane | undefined;
  readonly #clusterOptions: ClusterOptions;
  #clusterPane: ClusterPane | undefined;
  #tab: Tab;
  #isJudging = false;

  /** Starts loading the history. If `filter` is given, the pane opens on the filtered ops; with `cluster`, on that view. */
  constructor(run: Run, host: PaneHost, filter = '', cluster?: ClusterOptions) {
    this.#clusterOptions = cluster ?? {};
    this.#run = run;
    this.#host = host;
    this.#opsPane = new OpsPane(run, host, filter);
    this.#summary = new TextPane((width) =>
      summaryLines(run, width, 'Press J to check it, as faultline check does.'),
    );
    this.#faults = new FaultsPane(run, ({ number }) => {
      this.#tab = 'ops';
      this.#opsPane.filterBy(`fault=#${number}`);
    });
    this.#tab = cluster ? 'cluster' : run.verdict === undefined || filter !== '' ? 'ops' : 'summary';
    void this.#load();
  }

  frame({ columns, rows }: Size): readonly Line[] {
    return [this.#titleLine(), this.#tabBar(), ...this.#currentPane.frame({ columns, rows: rows - 2 })];
  }

  key(name: KeyName): boolean {
    const direct = TABS[Number(name) - 1];
    if (direct !== undefined) {
      this.#tab = direct;
      return true;
    }
    if (name === 'tab' || name === 'shift-tab') {
      const step = name === 'tab' ? 1 : TABS.length - 1;
      this.#tab = TABS[(TABS.indexOf(this.#tab) + step) % TABS.length]!;
      return true;
    }
    if (this.#currentPane.key(name)) return true;
    switch (name) {
      case '/':
      case 'v':
      case 'g':
        this.#tab = 'ops';
        return this.#opsPane.key(name);
      case 'c':
        this.#tab = 'counterexample';
        return true;
      case 'J':
        void this.#checkHistory();
        return true;
      case 'y':
        this.#host.copy(makeCommandsRunnable(this.#run.reproduceCommands[0]!));
        return true;
      default:
        return false;
    }
  }

  hints(): readonly KeyHint[] {
    const paneHints = this.#currentPane.hints();
    const shownKeys = new Set(paneHints.map(({ key }) => key));
    const commonHints = [
      { key: 'Tab', description: 'next view' },
      ...(this.#run.findings === undefined ? [{ key: 'J', description: 'judge' }] : []),
      ...(this.#run.violations.length > 0 ? [{ key: 'v', description: 'violation' }] : []),
      { key: '/', description: 'filter' },
      { key: 'y', description: 'copy command' },
    ];
    return [...paneHints, ...commonHints.filter(({ key }) => !shownKeys.has(key))];
  }

  async #load(): Promise<void> {
    await this.#run.history.load(() => {
      this.#opsPane.onHistoryGrown();
      this.#host.changed();
    });
    // Preload the counterexample's model while the user reads the summary.
    if (this.#run.violations.length > 0) this.#ensureCounterexamplePane();
  }

  async #checkHistory(): Promise<void> {
    const run = this.#run;
    if (run.findings !== undefined || this.#isJudging) return;
    this.#isJudging = true;
    this.#host.showMessage('judging …');
    const problem = await run.judge().catch((error: unknown) => String(error));
    this.#isJudging = false;
    this.#counterexamplePane = undefined;
    if (problem !== undefined) this.#host.showMessage(`not checked: ${problem}`, 'bad');
    else this.#host.showMessage('checked: see the summary');
    this.#host.changed();
  }

  close(): void {
    this.#opsPane.close();
    this.#clusterPane?.close();
    this.#run.close();
  }

  get #currentPane(): Pane {
    switch (this.#tab) {
      case 'summary':
        return this.#summary;
      case 'ops':
        return this.#opsPane;
      case 'faults':
        return this.#faults;
      case 'counterexample':
        // The proof of a broken invariant is the nodes' states.
        return this.#run.verdict?.checks.find(({ verdict }) => verdict === 'invalid')?.checker ===
          'invariants'
          ? this.#ensureClusterPane()
          : this.#ensureCounterexamplePane();
      case 'cluster':
        return this.#ensureClusterPane();
    }
  }

  #ensureClusterPane(): Pane {
    return (this.#clusterPane ??= new ClusterPane(this.#run, this.#host, this.#clusterOptions, (ns) => {
      this.#tab = 'ops';
      this.#opsPane.goTo({ kind: 'time', ns });
    }));
  }

  #ensureCounterexamplePane(): Pane {
    if (this.#counterexamplePane !== undefined) return this.#counterexamplePane;
    const jump = (index: number): void => {
      this.#tab = 'ops';
      this.#opsPane.filterBy('');
      this.#opsPane.goTo({ kind: 'op', index });
    };
    const { findings } = this.#run;
    const races = violationDetailsOf(findings?.checks ?? [], 'races')?.proofs;
    if (races !== undefined) return (this.#counterexamplePane = racesPane(races, this.#run.history));

    const proofs = findings?.verdict === 'invalid' ? extractTransactionProofs(findings.checks) : [];
    this.#counterexamplePane =
      proofs.length > 0 ? new ProofPane(proofs, jump) : new CounterexamplePane(this.#run, this.#host, jump);
    return this.#counterexamplePane;
  }

  #titleLine(): Line {
    const { verdict, findings, name, problem } = this.#run;
    return [
      span(' '),
      findings === undefined ? span('?', 'unsure') : verdictSpan(findings.verdict),
      ...(verdict === undefined ? [] : [span(` ${verdict.plan}`, 'bold'), span(` seed ${verdict.seed}`)]),
      span(` ${name}`, 'dim'),
      ...(problem === undefined || findings !== undefined ? [] : [span(` ${problem}`, 'unsure')]),
    ];
  }

  #tabBar(): Line {
    return TABS.flatMap((tab, at): Span[] => {
      const text = `${at + 1}: ${tab}`;
      return tab === this.#tab ? [span(' '), span(`[${text}]`, 'chosen')] : [span(`  ${text} `)];
    });
  }
}
