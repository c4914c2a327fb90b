/**
 * JUnit XML reporter. A finding or an inconclusive result is a failure, and a run that has no verdict or never ran is an
 * error, so neither counts as passed.
 */
import { failureLines, type TestCase } from './test-case.ts';

/** `started` is the start time of the first run. */
export function junitXml(cases: readonly TestCase[], started: Date): string {
  const suites = [...new Set(cases.map(({ file }) => file))].map((file) =>
    testsuiteLines(
      cases.filter((one) => one.file === file),
      started,
    ),
  );
  return [
    '<?xml version="1.0" encoding="UTF-8"?>',
    `<testsuites name="faultline" ${countAttributes(cases)}>`,
    ...suites.flat(),
    '</testsuites>',
    '',
  ].join('\n');
}

function testsuiteLines(cases: readonly TestCase[], started: Date): readonly string[] {
  const timestamp = started.toISOString().slice(0, 19);
  return [
    `  <testsuite name="${escapeAttribute(cases[0]!.suite)}" ${countAttributes(cases)} timestamp="${timestamp}">`,
    ...cases.flatMap(testcaseLines),
    '  </testsuite>',
  ];
}

function testcaseLines({
  file,
  name,
  status,
  headline,
  failure,
  seconds,
  caveats = [],
}: TestCase): readonly string[] {
  const head = `    <testcase name="${escapeAttribute(name)}" classname="${escapeAttribute(className(file))}" time="${seconds.toFixed(3)}"`;
  const output = caveats.length === 0 ? '' : `<system-out>${escapeText(caveats.join('\n'))}</system-out>`;
  if (status === 'met') return [output === '' ? `${head}/>` : `${head}>${output}</testcase>`];
  if (status === 'left out' || status === 'allowed')
    return [`${head}><skipped message="${escapeAttribute(headline)}"/>${output}</testcase>`];
  const element = status === 'violated' || status === 'unknown' ? 'failure' : 'error';
  return [
    `${head}>`,
    `      <${element} type="${status}" message="${escapeAttribute(headline)}">${escapeText(failureLines(failure).join('\n'))}</${element}>`,
    `    ${output}</testcase>`,
  ];
}

/** Removes a plan's extension and replaces other dots, since CI servers treat a dot as the separator between package and class. */
function className(file: string): string {
  return file.replace(/\.ya?ml$/i, '').replaceAll('.', '_');
}

function countAttributes(cases: readonly TestCase[]): string {
  const standings = cases.map(({ status }) => status);
  const failures = standings.filter((one) => one === 'violated' || one === 'unknown').length;
  const errors = standings.filter((one) => one === 'failed' || one === 'not run').length;
  const time = cases.reduce((sum, { seconds }) => sum + seconds, 0);
  const skipped = standings.filter((one) => one === 'left out' || one === 'allowed').length;
  return `tests="${cases.length}" failures="${failures}" errors="${errors}" skipped="${skipped}" time="${time.toFixed(3)}"`;
}

function escapeText(value: string): string {
  return sanitizeXml(value).replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('>', '&gt;');
}

function escapeAttribute(value: string): string {
  return escapeText(value).replaceAll('"', '&quot;').replaceAll('\n', '&#10;').replaceAll('\t', '&#9;');
}

/** Replaces what XML cannot represent: most control characters and lone surrogates (XML 1.0, §2.2). */
function sanitizeXml(value: string): string {
  return value.replace(/[^\t\n\u0020-\ud7ff\ue000-\ufffd\u{10000}-\u{10ffff}]/gu, '\ufffd');
}
