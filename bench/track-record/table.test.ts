import { expect, test } from 'vitest';
import { formatDetectionTimes, upsertTableRow } from './table.ts';

const SAMPLE_TIMING_TABLE = '| row | time | control |\n| - | - | - |\n| `a` | 9 s | none |\n';
const SAMPLE_PAGE = `## One\n\n${SAMPLE_TIMING_TABLE}\n| row | no holds |\n| - | - |\n\n## Two\n\n${SAMPLE_TIMING_TABLE}`;

test('a new measurement replaces only the measured cells of its row in the bug-finding results table, and only in its section', () => {
  const page = upsertTableRow(SAMPLE_PAGE, 'One', { name: 'a', cells: { time: '5 s' }, hasPassed: true });
  expect(page).toBe(SAMPLE_PAGE.replace('9 s', '5 s'));
});

test('a new bug-finding measurement is appended as a row to each results table that has one of its columns', () => {
  const page = upsertTableRow(SAMPLE_PAGE, 'One', {
    name: 'b',
    cells: { time: '5 s', 'no holds': '7 s' },
    hasPassed: true,
  });
  expect(page).toContain('| `b` | 5 s | not run |\n\n| row | no holds |\n| - | - |\n| `b` | 7 s |\n\n## Two');
});

test('a campaign that missed the bug is shown as a lower bound on the CPU time', () => {
  const symptom = /lost/;
  const campaigns = [new Map([[symptom, 12.4]]), new Map<RegExp, number>()];
  expect(
    formatDetectionTimes(
      campaigns.map((cpuSecondsBySymptom) => ({ cpuSecondsBySymptom, cpuSeconds: 60, seeds: 9 })),
      symptom,
    ),
  ).toBe('12 s, > 60 s');
});
