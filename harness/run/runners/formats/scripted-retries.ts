/**
 * Jest, Vitest and Mocha print nothing about a test that passes when it is retried. If a script such as `npm test` starts them,
 * their arguments cannot be changed from outside. Node.js therefore loads a script that changes them, and that lists such tests in
 * the report file, one JSON array of the runner, the test, the error and the file on each line.
 */
import { existsSync } from 'node:fs';
import { stripVTControlCharacters } from 'node:util';
import { z } from 'zod';
import { tryParseJson } from '../../../../history/json.ts';
import { readSource } from '../project-files.ts';
import type { TestReport } from '../runner.ts';
import { programName, withFile } from './command-line.ts';
import { stackPlaces } from './stack-frames.ts';
import { CONFIGURATION_FILES, LISTS_TESTS, RETRY_OPTION, SETS_REPORTERS, WRITES_REPORT } from './vitest.ts';

const SCRIPT_RUNNER = /^(?:npm|g?make|just|c8|nyc|cross-env|turbo|lerna|.*\.sh)$/;
/** A line of the report file. Mocha prints nothing if a test ends the process. */
export const EARLY_EXIT = '["Mocha"]';
const retrySchema = z.tuple([z.string(), z.string(), z.string(), z.string()]);

/** The script is also a plugin of Mocha, whose parallel workers load only plugins. */
export const retryScript = (file: string): string => String.raw`
const fs = require('fs');
const path = require('path');
const list = (...retry) => fs.appendFileSync(${JSON.stringify(file)}, JSON.stringify(retry) + '\n');
const read = (name) => (fs.existsSync(name) ? fs.readFileSync(name, 'utf8') : '');
const runner = /^_?(jest|vitest|mocha)(?:\.m?js)?$/.exec(path.basename(process.argv[1] || ''))?.[1];
const words = process.argv.slice(2).join(' ');
const json = ${JSON.stringify(file)} + '.' + process.pid;

function listAtExit(name, isRetried, titleOf) {
  process.on('exit', () => {
    for (const { name: file, assertionResults } of JSON.parse(read(json) || '{"testResults":[]}').testResults)
      for (const test of assertionResults.filter((one) => one.status === 'passed' && isRetried(one)))
        list(name, titleOf([...test.ancestorTitles, test.title], file), test.failureMessages?.[0] || '', file);
  });
}

if (runner) {
  process.env.NODE_OPTIONS = (process.env.NODE_OPTIONS || '').replace('--require=' + __filename, '').trim();
  if (process.env.NODE_OPTIONS === '') delete process.env.NODE_OPTIONS;
}
if (runner === 'mocha') process.argv.splice(2, 0, '--require=' + __filename);
if (runner === 'jest' && !/--(?:json|outputFile|listTests|showConfig)/.test(words)) {
  process.argv.splice(2, 0, '--json', '--outputFile=' + json);
  listAtExit('Jest', (test) => test.invocations > 1, (titles) => titles.join(' \u203a '));
}
if (runner === 'vitest' && !${LISTS_TESTS}.test(words)) {
  const hasReporter = words.includes('--reporter');
  const settings = [...process.argv.slice(2), ...${JSON.stringify(CONFIGURATION_FILES)}.map(read)];
  if (!${WRITES_REPORT}.test(words) && (hasReporter || !settings.some((text) => ${SETS_REPORTERS}.test(text)))) {
    process.argv.push(...(hasReporter ? [] : ['--reporter=default']), '--reporter=json', '--outputFile.json=' + json);
    listAtExit('Vitest', (test) => test.failureMessages?.length, (titles, file) => [path.basename(file), ...titles].join(' > '));
  } else process.argv = [...process.argv.filter((word, at, all) => !${RETRY_OPTION}.test(all[at - 1] + ' ' + word)), '--retry=0'];
}
const reportExit = () => list(...${EARLY_EXIT});
exports.mochaHooks = { beforeAll() { process.on('exit', reportExit); }, afterAll() { process.off('exit', reportExit); }, afterEach() {
  const test = this.currentTest;
  if (test && test.state === 'passed' && test.currentRetry() > 0) list('Mocha', test.titlePath().join(' > '), '', '');
} };`;

/** Changes a command that may start one of these runners. Other programs should not get `NODE_OPTIONS`. */
export function withRetryListing(argv: readonly string[], file: string): readonly string[] {
  const isScript =
    SCRIPT_RUNNER.test(programName(argv)) ||
    argv.some((word) => word === 'pnpm' || word === 'yarn') ||
    (/^(?:ba)?sh$/.test(programName(argv)) &&
      /\b(?:npm|npx|pnpm|yarn|jest|vitest|mocha)\b|\.sh\b/.test(argv.join(' ')));
  const mayUseRunner = (): boolean =>
    /\b(?:jest|vitest|mocha)\b|"workspaces"/.test(readSource('package.json') ?? '') ||
    existsSync('pnpm-workspace.yaml');
  return isScript && mayUseRunner()
    ? withFile(
        argv,
        `${file}.cjs`,
        retryScript(file),
        'NODE_OPTIONS="--require=$0${NODE_OPTIONS:+ $NODE_OPTIONS}"',
      )
    : argv;
}

/** Returns the retries in a report file, with the names of their runners. */
export function listedRetries(
  text: string,
): readonly { readonly runner: string; addTo(report: TestReport): void }[] {
  return text.split('\n').flatMap((line) => {
    const [runner, test, error = '', file = ''] = retrySchema.safeParse(tryParseJson(line)).data ?? [];
    if (runner === undefined || test === undefined) return [];
    const lines = stripVTControlCharacters(error).split('\n');
    const places = error === '' && file !== '' ? [{ file }] : stackPlaces(lines);
    return { runner, addTo: (report: TestReport) => report.retry(test, lines[0], places) };
  });
}
