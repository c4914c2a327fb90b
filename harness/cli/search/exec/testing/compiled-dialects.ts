/** The runners of Go, Rust, C++ and Java. Those of Java use Debian's libraries, so they need no network. */
import { FAILURE_TEXT, type Dialect } from './dialect.ts';

const go = (body: string): string => `func Test_NAME(t *testing.T) { ${body} }`;
const goCases = (bad: string): string =>
  go(
    `for _, s := range []string{"a b", "a[1]"} { t.Run(s, func(t *testing.T) { if s == "${bad}" { t.Error("lost") } }) }`,
  );

const GO_MAIN = `var leaks []string
func TestMain(m *testing.M) {
  code := m.Run()
  for _, name := range leaks { println("error: test_" + name, "has leaked"); code = 1 }
  os.Exit(code)
}`;

const GO: Dialect = {
  name: 'go test',
  probe: 'go version',
  tests: {
    pass: go(''),
    skip: go('t.Skip()'),
    parameters: goCases(''),
    'prints failure': go(`println("${FAILURE_TEXT}")`),
    fail: go('t.Fatal("lost")'),
    crash: go('panic("lost")'),
    exit: go('os.Exit(1)'),
    hang: go('time.Sleep(time.Hour)'),
    'failing parameter': goCases('a[1]'),
    'fails unless verbose': go('if !testing.Verbose() { t.Error("lost") }'),
    'failing hook': go('leaks = append(leaks, "NAME")'),
  },
  files: (tests) => ({
    'go.mod': 'module shop\ngo 1.20\n',
    'shop_test.go': `package shop\nimport ("os"; "testing"; "time")\nvar _ = time.Sleep\n${GO_MAIN}\n${tests}`,
  }),
  command: ['go', 'test', '-vet=off'],
  variants: [['-failfast'], ['-count=2']],
  id: 'Test_NAME',
  canSkip: true,
};

const CARGO: Dialect = {
  name: 'cargo test',
  probe: 'cargo --version',
  tests: {
    pass: '#[test] fn t_NAME() {}',
    skip: '#[test] #[ignore] fn t_NAME() {}',
    'expected failure': '#[test] #[should_panic] fn t_NAME() { panic!("lost") }',
    fail: '#[test] fn t_NAME() { assert_eq!(1, 2) }',
    error: '#[test] fn t_NAME() -> Result<(), u8> { Err(1) }',
    crash: '#[test] fn t_NAME() { std::process::abort() }',
    exit: '#[test] fn t_NAME() { std::process::exit(101) }',
    hang: '#[test] fn t_NAME() { loop { std::thread::park() } }',
    'unexpected success': '#[test] #[should_panic] fn t_NAME() {}',
  },
  files: (tests) => ({
    'Cargo.toml': '[package]\nname = "shop"\nversion = "0.1.0"\nedition = "2021"\n',
    'src/lib.rs': tests,
  }),
  command: ['cargo', 'test', '--offline', '--lib'],
  variants: [['t_'], ['-q'], ['--', '--test-threads=1']],
  id: 't_NAME',
  canSkip: true,
};

const NEXTEST: Dialect = {
  ...CARGO,
  name: 'nextest',
  probe: 'cargo nextest --version',
  command: ['cargo', 'nextest', 'run', '--offline'],
  variants: [],
  id: 'shop t_NAME',
};

const GOOGLETEST: Dialect = {
  name: 'GoogleTest',
  probe: 'test -e /usr/include/gtest',
  tests: {
    pass: 'TEST(Shop, NAME) {}',
    skip: 'TEST(Shop, NAME) { GTEST_SKIP(); }',
    'prints failure': `TEST(Shop, NAME) { puts("${FAILURE_TEXT}"); }`,
    fail: 'TEST(Shop, NAME) { EXPECT_EQ(1, 2); }',
    error: 'TEST(Shop, NAME) { throw 1; }',
    crash: 'TEST(Shop, NAME) { abort(); }',
    exit: 'TEST(Shop, NAME) { exit(1); }',
    hang: 'TEST(Shop, NAME) { pause(); }',
  },
  files: (tests) => ({ 'shop.cc': `#include <gtest/gtest.h>\n${tests}` }),
  build: 'g++ shop.cc -o shop -lgtest -lgtest_main -pthread',
  command: ['./shop'],
  variants: [['--gtest_brief=1'], ['--gtest_fail_fast']],
  id: 'Shop.NAME',
  canSkip: true,
};

const ctest = (script: string, property = 'LABELS shop'): string =>
  `add_test([=[NAME]=] sh -c [=[${script}]=])\nset_tests_properties([=[NAME]=] PROPERTIES ${property})`;

const CTEST: Dialect = {
  name: 'ctest',
  probe: 'ctest --version',
  hasTitles: true,
  tests: {
    pass: ctest('true'),
    skip: ctest('exit 77', 'SKIP_RETURN_CODE 77'),
    'expected failure': ctest('echo "not ok 1 - a"; echo 1..1; false', 'WILL_FAIL ON'),
    fail: ctest('echo error: lost; false'),
    crash: ctest('kill -SEGV $$'),
    hang: ctest('sleep 9999'),
    retry: ctest('rm "/tmp/NAME.tried" 2>&- || ! touch "/tmp/NAME.tried"'),
    'unexpected success': ctest('true', 'WILL_FAIL ON'),
  },
  files: (tests) => ({ 'CTestTestfile.cmake': tests }),
  command: ['ctest', '--repeat', 'until-pass:2'],
  variants: [['-V'], ['-j2'], ['--stop-on-failure']],
  id: 'NAME',
  canSkip: true,
};

const jars = (...names: string[]): string[] => names.map((name) => `/usr/share/java/${name}.jar`);
const JUNIT_JARS = jars('junit4', 'hamcrest');
const CONSOLE_JARS = jars(
  ...['commons', 'console', 'engine', 'launcher', 'reporting'].map((name) => `junit-platform-${name}`),
  ...[
    'junit-vintage-engine',
    'picocli',
    'opentest4j',
    'opentest4j-reporting-events',
    'opentest4j-reporting-schema',
  ],
);
const JAVA_FILE = 'src/test/java/ShopTest.java';
const JAVA_TESTS = {
  pass: '@Test public void NAME() {}',
  skip: '@Test @Ignore public void NAME() {}',
  'expected failure': '@Test(expected = Error.class) public void NAME() { throw new Error(); }',
  fail: '@Test public void NAME() { Assert.assertEquals(1, 2); }',
  error: '@Test public void NAME() { throw new IllegalStateException("lost"); }',
  exit: '@Test public void NAME() { System.exit(1); }',
  'unexpected success': '@Test(expected = Error.class) public void NAME() {}',
};
const javaFiles = (tests: string) => ({
  [JAVA_FILE]: `import org.junit.*;\npublic class ShopTest {\n${tests}}\n`,
});

const JUNIT: Dialect = {
  name: 'JUnitCore',
  probe: `ls ${JUNIT_JARS.join(' ')}`,
  tests: { ...JAVA_TESTS, hang: '@Test public synchronized void NAME() throws Exception { wait(); }' },
  files: javaFiles,
  build: `javac -d . -cp ${JUNIT_JARS.join(':')} ${JAVA_FILE}`,
  command: ['java', '-cp', ['.', ...JUNIT_JARS].join(':'), 'org.junit.runner.JUnitCore', 'ShopTest'],
};

const JUNIT_CONSOLE: Dialect = {
  ...JUNIT,
  name: 'JUnit Platform',
  probe: `ls ${CONSOLE_JARS.join(' ')}`,
  command: [
    'java',
    '-cp',
    ['.', ...JUNIT_JARS, ...CONSOLE_JARS].join(':'),
    'org.junit.platform.console.ConsoleLauncher',
    '-c',
    'ShopTest',
  ],
};

const MAVEN_PLUGINS = '/usr/share/maven-repo/org/apache/maven/plugins';

const MAVEN: Dialect = {
  name: 'Maven',
  probe: `command -v mvn && ls ${MAVEN_PLUGINS}/maven-surefire-plugin/2.22.3`,
  tests: {
    ...JAVA_TESTS,
    retry: 'static int NAME; @Test public void NAME() { Assert.assertTrue(NAME++ > 0); }',
  },
  files: (tests) => ({
    ...javaFiles(tests),
    'pom.xml': `<project><modelVersion>4.0.0</modelVersion><groupId>shop</groupId><artifactId>shop</artifactId><version>1</version>
      <dependencies><dependency><groupId>junit</groupId><artifactId>junit</artifactId><version>4.x</version></dependency></dependencies>
      <build><plugins><plugin><artifactId>maven-surefire-plugin</artifactId><version>2.22.3</version></plugin></plugins></build></project>`,
  }),
  build: `javac -d target/test-classes -cp ${JUNIT_JARS.join(':')} ${JAVA_FILE}`,
  command: [
    'mvn',
    '-o',
    '-Dmaven.repo.local=/usr/share/maven-repo',
    '-Dsurefire.rerunFailingTestsCount=1',
    'surefire:test',
  ],
  variants: [['-q']],
};

const GRADLE: Dialect = {
  name: 'Gradle',
  probe: `command -v gradle && ${JUNIT.probe}`,
  tests: JAVA_TESTS,
  files: (tests) => ({
    ...javaFiles(tests),
    'settings.gradle': '',
    'build.gradle': `apply plugin: 'java'\ndependencies { testImplementation files(${JSON.stringify(JUNIT_JARS)}) }\n`,
  }),
  command: ['gradle', '--offline', '--no-daemon', 'test'],
};

export const COMPILED_DIALECTS = [GO, CARGO, NEXTEST, GOOGLETEST, CTEST, JUNIT, JUNIT_CONSOLE, MAVEN, GRADLE];
