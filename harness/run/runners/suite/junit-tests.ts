/** Selects the tests of JUnit under Maven, Gradle, the console launcher and `JUnitCore`. A test is named `CLASS#METHOD`. */
import { basename } from 'node:path';
import { hasInitScript, ONLY_PROPERTY, reportedTests } from '../formats/gradle.ts';
import { takeOption, type ListedTest, type TestSelector, type Words } from './test-selector.ts';

const JUNIT_CORE = 'org.junit.runner.JUnitCore';
const CONSOLE =
  /^org\.junit\.platform\.console\.ConsoleLauncher$|junit-platform-console-standalone[^/:]*\.jar$/;
const CLASS_PATH_OPTION = /^--?(?:cp|class-?path)$/;
const CONSOLE_SELECTOR = /^(?:-[cmp]|--select-(?:class|method|package))$/;
const CONSOLE_SCAN = /^--scan-class-?path(?:=|$)/;
const OTHER_CONSOLE_SELECTION =
  /^(?:@|-[udfori]$|--select-(?!class|method|package)|--scan-modules|discover$|engines$)/;
const METHOD_SOURCE =
  /source: MethodSource \[className = '(.+?)', methodName = '(.+?)', methodParameterTypes = (?:'(.*?)'|null)\]/;
/** Surefire 2 writes `method(Class)` for JUnit 4, and Surefire 3 `Class.method`. Either may add parameters. */
const SUREFIRE_TEST =
  /^(?:\[\w+\] )?(?!Tests run: )(?:[\w$.]+\.)?([\w$]+)(?:[[({].*)?(?: --| ) Time elapsed: /;
const SUREFIRE_CLASS = /Tests run: .* in ([\w$.]+)$/;
/** Kotlin's methods may have spaces. Other names are descriptions, by which Gradle cannot select. */
const GRADLE_METHOD = /^[\w$]+(?=\[|$)|^[\w$ ]*[\w$](?=\()/;

/** The console launcher runs all tests to list them, because older versions cannot do otherwise. */
const CONSOLE_TESTS: TestSelector = {
  startsSlowly: true,
  async list(args, run) {
    if (args.some((arg) => OTHER_CONSOLE_SELECTION.test(arg))) return [];
    const { hasExited, lines } = await run([...takeOption(args, /^--details$/).rest, '--details=verbose']);
    const found = hasExited
      ? lines.map((line) => METHOD_SOURCE.exec(line)).filter((match) => match !== null)
      : [];
    return byClass(
      found.map(
        ([, type, method, parameters]) => `${type!}#${method!}${parameters ? `(${parameters})` : ''}`,
      ),
    );
  },
  only(args, name) {
    const { rest } = takeOption(args, CONSOLE_SELECTOR);
    const isScanned = (arg: string, at: number): boolean =>
      !arg.startsWith('-') && CONSOLE_SCAN.test(rest[at - 1] ?? '');
    return [
      ...rest.filter((arg, at) => !CONSOLE_SCAN.test(arg) && !isScanned(arg, at)),
      `--select-${name.includes('#') ? 'method' : 'class'}=${name}`,
    ];
  },
};

/** `JUnitCore` can select only classes. */
const CORE_TESTS: TestSelector = {
  startsSlowly: true,
  list: (args) =>
    Promise.resolve(
      takeOption(args, /^--filter$/).rest.map((name) => ({ ...listed(name), isIndivisible: true })),
    ),
  only: (args, name) => [
    ...args.filter((arg, at) => arg.startsWith('--filter') || args[at - 1] === '--filter'),
    name,
  ],
};

const MAVEN_TESTS: TestSelector = {
  startMs: 30_000,
  startsSlowly: true,
  async list(args, run) {
    // Later phases run other tests too, which `-Dtest` does not select.
    if (
      !args.some((arg) => /^(?:surefire:)?test$/.test(arg)) ||
      args.some((arg) => /^(?:verify|install|deploy|integration-test)$/.test(arg))
    )
      return [];
    const { hasExited, lines } = await run([
      ...args,
      '-B',
      '-Dsurefire.reportFormat=plain',
      '-Dsurefire.useFile=false',
      '-Dmaven.test.failure.ignore',
    ]);
    const names: string[] = [];
    let type: string | undefined;
    for (const line of hasExited ? lines : []) {
      type = SUREFIRE_CLASS.exec(line)?.[1] ?? type;
      const method = SUREFIRE_TEST.exec(line)?.[1];
      if (type !== undefined && method !== undefined) names.push(`${type}#${method}`);
    }
    return byClass(names);
  },
  // The second pattern matches the runs of a parameterized test. Other modules of the project lack the test.
  only: (args, name) => [
    ...args.filter((arg) => !arg.startsWith('-Dtest=')),
    `-Dtest=${name.includes('#') ? `${name},${name}[*]` : name}`,
    '-Dsurefire.failIfNoSpecifiedTests=false',
  ],
};

const GRADLE_TESTS: TestSelector = {
  startMs: 90_000,
  startsSlowly: true,
  async list(args, run) {
    const { hasExited, report } = await run([...args, '--continue']);
    const tests = reportedTests(hasExited ? report : '').map(({ type, name }) => ({
      type,
      method: GRADLE_METHOD.exec(name)?.[0],
    }));
    const undivided = new Set(tests.filter(({ method }) => method === undefined).map(({ type }) => type));
    return byClass(tests.map(({ type, method }) => (undivided.has(type) ? type : `${type}#${method!}`)));
  },
  only: (args, name) => [...args, `-D${ONLY_PROPERTY}=${name.replace('#', '.')}`],
};

/** Returns undefined unless `argv[program]` starts one of these runners. */
export function junitSuite(
  argv: Words,
  program: number,
): { head: Words; args: Words; selector: TestSelector } | undefined {
  const name = basename(argv[program] ?? '');
  const main = argv.findIndex(
    (arg, at) => arg === JUNIT_CORE || (CONSOLE.test(arg) && !CLASS_PATH_OPTION.test(argv[at - 1] ?? '')),
  );
  const split = (last: number, selector: TestSelector) => ({
    head: argv.slice(0, last + 1),
    args: argv.slice(last + 1),
    selector,
  });
  if (hasInitScript(argv)) return split(argv.length - 1, GRADLE_TESTS);
  if (name === 'mvn' || name === 'mvnw') return split(program, MAVEN_TESTS);
  return name === 'java' && main >= 0
    ? split(main, argv[main] === JUNIT_CORE ? CORE_TESTS : CONSOLE_TESTS)
    : undefined;
}

function listed(name: string): ListedTest {
  return { name, isQuiet: ({ javaThreads }) => javaThreads === 0 };
}

/** A JVM starts slowly, so a class is divided only if it is not quiet. A single class may have been selected in part. */
function byClass(names: readonly string[]): ListedTest[] {
  const classes = new Map<string, ListedTest[]>();
  for (const name of new Set(names)) {
    const type = name.split('#', 1)[0]!;
    classes.getOrInsert(type, []).push(listed(name));
  }
  return [...classes].flatMap(([name, parts]) =>
    classes.size === 1 || parts.length === 1 ? parts : { ...listed(name), parts },
  );
}
