/** The page of a seed of `exec` or `go-test`. */
import { stripVTControlCharacters } from 'node:util';
import { formatMilliseconds, formatWithCommas, plural } from '../../../platform/text/text.ts';
import { holdText } from '../../../tracer/index.ts';
import { quotedSignature } from '../../judge/findings/finding.ts';
import { lastLines } from '../../run/command/output-file.ts';
import { shrunkHoldsOf, verdictOfStatus, type StoredSeed } from '../../run/stored-seed.ts';
import { readWhy } from '../../store/why.ts';
import { seedCommands } from '../report/seed-commands.ts';
import { readStackLines } from '../report/stacks.ts';
import {
  callout,
  code,
  codeBlock,
  copyableCommand,
  formatUtc,
  link,
  longTable,
  note,
  numberColumn,
} from './components.ts';
import { readCause } from '../../store/cause.ts';
import { causeLines } from '../terminal/cause-lines.ts';
import { crashLines } from '../terminal/crash-lines.ts';
import { pageHtml, type Section, type Status } from './document.ts';
import { filesSection } from './files-section.ts';
import type { Links } from './links.ts';
import { whyChart, whySection } from './why-section.ts';

const MAX_OUTPUT_LINES = 60;
const MAX_HOLD_ROWS = 10;
const MAX_LISTED_HOLDS = 200;

function seedStatus({ status }: Pick<StoredSeed, 'status'>): Status {
  return { text: status, tone: verdictOfStatus(status) };
}

export function seedPageHtml(seed: StoredSeed, links: Links): string {
  const { folder, findings, reason, outputFile } = seed;
  const status = seedStatus(seed);
  const why = readWhy(folder);
  const stacks = readStackLines(folder);
  const chart = whyChart(why);
  const cause = readCause(folder);
  return pageHtml({
    kind: `${seed.isShrunk ? 'Shrunk seed' : 'Seed'} of ${seed.madeBy}`,
    title: seed.title,
    status,
    home: links.home,
    facts: [
      ['Seed', seed.seed],
      ['Virtual time', formatMilliseconds(seed.virtualMs)],
      ['Steps', formatWithCommas(seed.steps)],
      ['Recorded (UTC)', formatUtc(seed.recordedAt)],
    ],
    introduction:
      findings.length === 0
        ? callout(status.tone, undefined, [reason])
        : findings.map((finding) =>
            callout(status.tone, finding.summary, [
              [
                finding.place !== undefined && ['At ', code(finding.place), '. '],
                'Signature: ',
                code(quotedSignature(finding)),
              ],
            ]),
          ),
    sections: [
      cause && {
        id: cause.kind,
        title: cause.kind === 'race' ? 'Race' : 'Timing',
        body: codeBlock(causeLines({ cause })),
      },
      seed.crash?.explanation && {
        id: 'fault',
        title: 'Fault',
        body: codeBlock(crashLines(seed.crash.explanation, true)),
      },
      why && whySection(why),
      holdsSection(seed),
      stacks.length > 0 ? { id: 'stacks', title: 'Stacks', body: codeBlock(stacks) } : undefined,
      {
        id: 'output',
        title: 'End of the output',
        label: 'Output',
        body: [
          codeBlock(lastLines(outputFile, MAX_OUTPUT_LINES).map(stripVTControlCharacters)),
          note(link(links.file(outputFile), 'The whole output')),
        ],
      },
      {
        id: 'commands',
        title: 'Commands',
        body: seedCommands(seed).map(({ line, purpose }) => copyableCommand(line, purpose)),
      },
      filesSection(folder, links),
    ],
    data: { why: chart ? [chart] : [] },
  });
}

function holdsSection({ folder, held, isShrunk }: StoredSeed): Section | undefined {
  const shrunk = isShrunk ? undefined : shrunkHoldsOf(folder);
  const holds = shrunk ?? held;
  if (held.length === 0 && !isShrunk) return undefined;
  const rows = holds.slice(-MAX_LISTED_HOLDS).map((one) => [formatMilliseconds(one.time), holdText(one)]);
  const isReduced = isShrunk || shrunk !== undefined;
  const summary = isReduced
    ? `${plural(holds.length, 'hold')} remained after shrinking.`
    : `The run has ${plural(holds.length, 'hold')}, which may not ${holds.length > 1 ? 'all ' : ''}matter.`;
  return {
    id: 'holds',
    title: 'Holds',
    body: [note(summary), rows.length > 0 && longTable([numberColumn('Time'), 'Hold'], rows, MAX_HOLD_ROWS)],
  };
}
