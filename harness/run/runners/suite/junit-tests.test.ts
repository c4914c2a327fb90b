import { expect, test } from 'vitest';
import { withTestReport } from '../runners.ts';
import { listTests, selectTests, suiteOf } from './suite.ts';

const CONSOLE = 'java -jar junit-platform-console-standalone-1.9.1.jar';
const activity = { threads: 0, processes: 1, waits: 0, cpus: 1 };
const source = (method: string, types = ''): string =>
  `|  source: MethodSource [className = 'a.T', methodName = '${method}', methodParameterTypes = '${types}']`;

test.each([
  [
    `${CONSOLE} --scan-classpath out -cp out`,
    [source('one'), source('two', 'int'), source('two', 'int')],
    ['a.T#one', 'a.T#two(int)'],
    `${CONSOLE} -cp out --select-method=a.T#one`,
  ],
  ['java org.junit.runner.JUnitCore a.T a.U', [], ['a.T', 'a.U'], 'java org.junit.runner.JUnitCore a.T'],
  [
    'mvn test -Dtest=T',
    [
      '[INFO] Tests run: 2, Failures: 0, Time elapsed: 0.1 s - in a.T',
      '[INFO] one(a.T)  Time elapsed: 0 s',
      '[INFO] a.T.two(int)[1] -- Time elapsed: 0 s',
    ],
    ['a.T#one', 'a.T#two'],
    'mvn test -Dtest=a.T#one,a.T#one[*] -Dsurefire.failIfNoSpecifiedTests=false',
  ],
])('the tests of `%s` are listed, and one can be selected', async (command, lines, names, selected) => {
  const suite = suiteOf(command.split(' '), '.')!;
  const tests = await listTests(suite, () =>
    Promise.resolve({ hasPassed: true, hasExited: true, lines, report: '', activity }),
  );
  expect(tests.map(({ name }) => name)).toEqual(names);
  expect(selectTests(suite, { only: names[0] }).join(' ')).toBe(selected);
});

test("Gradle's tests are listed from its report, and a class with a described test stays whole", async () => {
  const suite = suiteOf(withTestReport(['./gradlew', ':app:test']), '.')!;
  const report =
    'SUCCESS a.T one[0]\nFAILURE a.T is two()\nSKIPPED a.T no\nSUCCESS a.U adds 1 + 1\nSUCCESS a.U three\n';
  const tests = await listTests(suite, () =>
    Promise.resolve({ hasPassed: false, hasExited: true, lines: [], report, activity }),
  );
  expect(tests.flatMap((one) => one.parts ?? one).map(({ name }) => name)).toEqual([
    'a.T#one',
    'a.T#is two',
    'a.U',
  ]);
  expect(selectTests(suite, { only: 'a.T#one' }).at(-1)).toBe('-Dfaultline.only=a.T.one');
});

test.each(['gradle run', 'gradle build -x test', 'gradle cleanTest'])(
  '`%s` asks for no test, and runs unchanged',
  (command) => {
    expect(withTestReport(command.split(' ')).join(' ')).toBe(command);
  },
);

test.each(['mvn package', 'mvn test verify', `${CONSOLE} --select-file a`])(
  '`%s` runs tests that cannot be selected, so none is listed',
  async (command) => {
    expect(
      await listTests(suiteOf(command.split(' '), '.')!, () => Promise.reject(new Error('it ran'))),
    ).toEqual([]);
  },
);

test('JUnitCore keeps its filters, and other programs of Java are no suites', () => {
  const command = 'java org.junit.runner.JUnitCore --filter f a.T';
  expect(selectTests(suiteOf(`${command} a.U`.split(' '), '.'), { only: 'a.T' }).join(' ')).toBe(command);
  expect(suiteOf(['java', 'Main'], '.')).toBeUndefined();
});
