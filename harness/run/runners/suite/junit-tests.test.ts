import { expect, test } from 'vitest';
import { listTests, selectTests, suiteOf } from './suite.ts';

const CONSOLE = 'java -jar junit-platform-console-standalone-1.9.1.jar';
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
  const activity = { threads: 0, processes: 1, waits: 0, cpus: 1 };
  const tests = await listTests(suite, () =>
    Promise.resolve({ hasPassed: true, hasExited: true, lines, report: '', activity }),
  );
  expect(tests.map(({ name }) => name)).toEqual(names);
  expect(selectTests(suite, { only: names[0] }).join(' ')).toBe(selected);
});
