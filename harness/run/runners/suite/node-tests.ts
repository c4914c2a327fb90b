/** Selects the tests of `node --test`. A test is named `FILE:TITLE`. */
import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { TEST_REPORT_FILE, TRACER_FOLDER } from '../../../../tracer/index.ts';
import { exactPattern, type ListedTest, type TestSelector } from './test-selector.ts';

const OPTION_WITH_VALUE =
  /^(?:-[rC]|--(?:require|import|(?:experimental-)?loader|conditions|env-file[\w-]*|test-(?:reporter[\w-]*|concurrency|timeout|skip-pattern|global-setup|coverage-\w+)))$/;
const OTHER_SELECTION = /^--(?:test-name-pattern|test-shard|watch|(?:experimental-)?test-isolation)/;

/**
 * Node.js cannot list tests, so this module watches them run. Each test is an asynchronous resource, and it waits for an
 * event if it creates one of a kind that the event loop completes. The module reports a line for its file and each test.
 */
const OBSERVER = `
import { createHook, executionAsyncResource } from 'node:async_hooks';
import { appendFileSync } from 'node:fs';
import { relative } from 'node:path';
import { isMainThread } from 'node:worker_threads';
if (isMainThread && process.env.NODE_TEST_CONTEXT && !process.env.FAULTLINE_LISTING) {
  process.env.FAULTLINE_LISTING = '1';
  const [file, tests, owners, waiting] = [relative('.', process.argv[1]), [], new WeakMap(), new Set()];
  createHook({ init(id, type, trigger, resource) {
    const owner = type === 'Test' ? resource : owners.get(executionAsyncResource());
    owners.set(resource, owner);
    if (type === 'Test') tests.push(resource);
    else if (!/^(PROMISE|TickObject|Microtask)$/.test(type)) for (let test = owner; test; test = test.parent) waiting.add(test);
  } }).enable();
  const isGroup = (test) => !test.parent || test.reportedType === 'suite' || test.constructor.name === 'Suite';
  process.on('exit', () => {
    const found = tests.filter((test) => !isGroup(test) && isGroup(test.parent));
    const line = JSON.stringify([file, found.map((test) => [test.name, waiting.has(test)])]);
    appendFileSync(${JSON.stringify(join(TRACER_FOLDER, TEST_REPORT_FILE))}, line + '\\n');
  });
}`;

export const nodeTests = (node: string, cwd: string): TestSelector => ({
  startsSlowly: true,
  async list(args, run) {
    if (args.some((arg) => OTHER_SELECTION.test(arg))) return [];
    const observed = [
      `--import=data:text/javascript,${encodeURIComponent(OBSERVER)}`,
      ...args.map((arg) => arg.replace(join(TRACER_FOLDER, TEST_REPORT_FILE), '/dev/null')),
    ];
    const whole = await run(observed);
    // If a test is slow or hangs, the tests are only declared, and any of them may wait.
    const { hasExited, report } = whole.hasExited
      ? whole
      : await run(['--test-name-pattern=^$', ...observed]);
    const lines = hasExited ? report.split('\n').filter((line) => line !== '') : [];
    return lines.sort().flatMap((line): readonly ListedTest[] => {
      const [file, tests] = JSON.parse(line) as [string, [string, boolean][]];
      const waiting = new Set(tests.filter(([, waits]) => waits || !whole.hasExited).map(([title]) => title));
      const parts = [...new Set(tests.map(([title]) => title))].map((title) => ({
        name: `${file}:${title}`,
        reportedAs: title,
        isQuiet: () => !waiting.has(title),
      }));
      if (parts.length === 0) return [{ name: file, isQuiet: () => false }];
      return waiting.size > 0 ? parts : [{ name: file, isQuiet: () => true, parts }];
    });
  },
  only(args, name) {
    const [file = name, title] = /^(.*?\.[cm]?[jt]sx?):(.*)/s.exec(name)?.slice(1) ?? [];
    return [
      ...args.filter((arg, at) => arg.startsWith('-') || OPTION_WITH_VALUE.test(args[at - 1] ?? '')),
      ...(title === undefined ? [] : [`--test-name-pattern=${exactPattern([title])}`]),
      literalPath(file, node, cwd),
    ];
  },
});

const FIRST_VERSION_WITH_GLOBS = 21;

/** Node.js's globs have no escape character, and expand braces even between brackets. */
function literalPath(file: string, node: string, cwd: string): string {
  const glob = file.replaceAll(/[[*?(]/g, '[$&]').replaceAll(/[{}\\]/g, '?');
  if (glob === file) return file;
  const version = spawnSync(node, ['--version'], { cwd, encoding: 'utf8' }).stdout;
  return Number(/\d+/.exec(version)?.[0]) >= FIRST_VERSION_WITH_GLOBS ? glob : file;
}
