/** The HTML page that lists runs and campaigns. */

export interface RunRow {
  /** The run folder, relative to the results folder. */
  readonly name: string;
  readonly started: Date;
  /** `valid`, `invalid`, `unknown`, or why the run has no verdict. */
  readonly verdict: string;
  /** Whether the plan expected this violation. */
  readonly isExpected?: boolean;
  readonly operations: number | undefined;
  readonly finding: string | undefined;
  /** The nodes that have a log. */
  readonly logs: readonly string[];
}

export interface CampaignRow {
  readonly name: string;
  readonly report: {
    readonly tally: { readonly seeds: number; readonly invalid: number; readonly unknown: number };
    readonly failures: readonly { readonly checker: string; readonly summary: string }[];
  };
}

const STYLE = `
:root { color-scheme: light dark; font: 15px system-ui, sans-serif }
body { max-width: 70rem; margin: 2rem auto; padding: 0 1rem }
table { border-collapse: collapse; width: 100% }
th, td { text-align: left; padding: .4rem .8rem .4rem 0; border-bottom: 1px solid #8884; vertical-align: top }
.valid { color: #1a9850 } .invalid { color: #e0443e; font-weight: bold } .unknown { color: #b8860b }`;

export const logUrl = (run: string, node: string): string =>
  `/runs/${encodeURIComponent(run)}/${encodeURIComponent(node)}.log`;

/** Renders the page. Each run links to its report at `/runs/NAME`. */
export function runsPage(folder: string, runs: readonly RunRow[], campaigns: readonly CampaignRow[]): string {
  return [
    '<!doctype html><html lang="en"><meta charset="utf-8"><meta name="viewport" content="width=device-width">',
    `<title>Faultline runs</title><style>${STYLE}</style><h1>Runs in ${escape(folder)}</h1>`,
    runs.length === 0
      ? '<p>No runs yet. Run a test and reload this page.</p>'
      : table(['Run', 'Started (UTC)', 'Verdict', 'Operations', 'Finding', 'Node logs'], runs.map(runCells)),
    campaigns.length === 0
      ? ''
      : `<h2>Campaigns</h2>${table(['Campaign', 'Seeds', 'Violations', 'Unknown', 'Failures'], campaigns.map(campaignCells))}`,
    '</html>',
  ].join('\n');
}

function runCells({
  name,
  started,
  verdict,
  isExpected,
  operations,
  finding = '',
  logs,
}: RunRow): readonly string[] {
  return [
    `<a href="/runs/${encodeURIComponent(name)}">${escape(name)}</a>`,
    started.toISOString().slice(0, 19).replace('T', ' '),
    isExpected === true
      ? `${escape(verdict)}, as expected`
      : `<span class="${escape(verdict)}">${escape(verdict)}</span>`,
    String(operations ?? ''),
    escape(finding),
    logs.map((node) => `<a href="${logUrl(name, node)}">${escape(node)}</a>`).join(' '),
  ];
}

function campaignCells({ name, report: { tally, failures } }: CampaignRow): readonly string[] {
  const summaries = failures.map(({ checker, summary }) => escape(`${checker}: ${summary}`));
  return [
    escape(name),
    String(tally.seeds),
    String(tally.invalid),
    String(tally.unknown),
    summaries.join('<br>'),
  ];
}

function table(headers: readonly string[], rows: readonly (readonly string[])[]): string {
  const row = (tag: string, cells: readonly string[]): string =>
    `<tr>${cells.map((cell) => `<${tag}>${cell}</${tag}>`).join('')}</tr>`;
  return `<table>${row('th', headers)}${rows.map((cells) => row('td', cells)).join('\n')}</table>`;
}

function escape(text: string): string {
  return text.replace(/[&<>"']/g, (character) => `&#${character.charCodeAt(0)};`);
}
