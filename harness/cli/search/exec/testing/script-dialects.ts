/** The runners of interpreted languages, and one that Faultline does not know. */
import { FAILURE_TEXT, type Dialect } from './dialect.ts';

export const UNKNOWN_RUNNER: Dialect = {
  name: 'an unknown runner',
  probe: 'true',
  hasTitles: true,
  tests: {
    pass: 'echo "PASS NAME"',
    skip: 'echo "SKIP NAME"',
    fail: 'echo "FAIL NAME"; failed=$((failed + 1))',
    error: 'echo "NAME ... error"; failed=$((failed + 1))',
  },
  files: (tests) => ({
    'run.sh': `failed=0\n${tests}[ $failed = 0 ] || { printf "$1\\n" $failed; exit 1; }\n`,
  }),
  command: ['sh', 'run.sh'],
  variants: [['%s tests failed'], ['Result: FAIL'], ['Failures: %s']],
};

const python = (body: string, decorator = '', parameter = ''): string =>
  `${decorator}\ndef test_NAME(${parameter}): ${body}`;
const PARAMETERS = '@pytest.mark.parametrize("s", ["a - b", "a::b[1]"])';

const PYTEST: Dialect = {
  name: 'pytest',
  probe: 'python3 -c "import pytest"',
  tests: {
    pass: python('pass'),
    skip: python('pytest.skip()'),
    'expected failure': python('assert 0', '@pytest.mark.xfail'),
    parameters: python('pass', '@pytest.mark.parametrize("s", [os.urandom(4).hex(), "a"])', 's'),
    'prints failure': python(`print("${FAILURE_TEXT}")`),
    fail: python('assert 1 == 2'),
    error: python('pass', '', 'missing_fixture'),
    crash: python('os.abort()'),
    exit: python('os._exit(1)'),
    hang: python('threading.Event().wait()'),
    // Without pytest-rerunfailures, this just fails.
    retry: python('runs.append(1); assert len(runs) > 1', '@pytest.mark.flaky(reruns=1)', 'runs=[]'),
    'unexpected success': python('pass', '@pytest.mark.xfail(strict=True)'),
    'failing parameter': python('assert s == "a - b"', PARAMETERS, 's'),
  },
  files: (tests) => ({ 'test_shop.py': `import os, pytest, threading\n${tests}` }),
  command: ['python3', '-m', 'pytest'],
  variants: [['-x'], ['-qq'], ['-s', '-v']],
  id: 'test_shop.py::test_NAME',
  canSkip: true,
};

const { id: _, canSkip: __, ...UNDIVIDED_PYTEST } = PYTEST;
const PYTEST_IN_SCRIPT: Dialect = {
  ...UNDIVIDED_PYTEST,
  name: 'pytest in a script',
  command: ['sh', '-c', 'python3 -m pytest -q || exit'],
  variants: [],
};

const method = (body: string, decorator = ''): string =>
  python(body, decorator, 'self').replaceAll(/^/gm, '  ');

const UNITTEST: Dialect = {
  name: 'unittest',
  probe: 'python3 -V',
  tests: {
    pass: method('pass'),
    skip: method('self.skipTest("no")'),
    'expected failure': method('assert 0', '@unittest.expectedFailure'),
    'prints failure': method(`print("${FAILURE_TEXT}")`),
    fail: method('self.assertEqual(1, 2)'),
    error: method('{}[1]'),
    crash: method('os.abort()'),
    exit: method('os._exit(1)'),
    hang: method('threading.Event().wait()'),
    'unexpected success': method('pass', '@unittest.expectedFailure'),
    'failing parameter': method('\n  for i in 1, 2:\n    with self.subTest(i): assert i == 1'),
  },
  files: (tests) => ({
    'test_shop.py': `import os, threading, unittest\nclass Shop(unittest.TestCase):\n${tests}`,
  }),
  command: ['python3', '-m', 'unittest'],
  variants: [['-v'], ['-f']],
};

const JAVASCRIPT_TESTS = {
  pass: 'it("NAME", () => {});',
  skip: 'it.skip("NAME", () => {});',
  'prints failure': `it("NAME", () => console.log("${FAILURE_TEXT}"));`,
  fail: 'it("NAME", () => { throw new Error("lost"); });',
  error: 'it("NAME", () => Promise.reject(new TypeError("lost")));',
  exit: 'it("NAME", () => process.exit(1));',
};
const RETRIED = '{ let runs = 0; it("NAME", () => { if (runs++ === 0) throw new Error("lost"); }); }';

const NODE: Dialect = {
  name: 'node --test',
  probe: 'true',
  hasTitles: true,
  tests: {
    ...JAVASCRIPT_TESTS,
    'expected failure': 'it.todo("NAME", () => { throw new Error("lost"); });',
    hang: 'it("NAME", () => new Promise((end) => setTimeout(end, 1e9)));',
    'failing parameter': 'it("NAME", (t) => t.test("of NAME", () => { throw new Error("lost"); }));',
  },
  files: (tests) => ({ '[id]/shop.test.mjs': `import { it } from 'node:test';\n${tests}` }),
  command: ['node', '--test'],
  variants: [['--test-reporter=dot']],
  id: '[id]/shop.test.mjs:NAME',
};

const JEST: Dialect = {
  name: 'Jest',
  probe: 'command -v jest',
  hasTitles: true,
  tests: { ...JAVASCRIPT_TESTS, retry: RETRIED, 'unexpected success': 'it.failing("NAME", () => {});' },
  files: (tests) => ({
    'package.json': '{ "jest": { "transform": {} } }',
    'shop.test.js': `jest.retryTimes(1);\n${tests}`,
  }),
  command: ['jest'],
};

const VITEST: Dialect = {
  name: 'Vitest',
  probe: 'command -v vitest',
  hasTitles: true,
  tests: {
    ...JAVASCRIPT_TESTS,
    retry: RETRIED,
    'expected failure': 'it.fails("NAME", () => { throw new Error("lost"); });',
    'unexpected success': 'it.fails("NAME", () => {});',
  },
  files: (tests) => ({ 'shop.test.js': tests }),
  command: ['vitest', 'run', '--globals', '--retry=1'],
};

const VITEST_WITH_REPORTERS: Dialect = {
  ...VITEST,
  name: 'Vitest with reporters',
  files: (tests) => ({
    ...VITEST.files(tests),
    'vitest.config.mjs': "export default { test: { retry: 2, reporters: ['default', 'junit'] } };",
  }),
};

const MOCHA: Dialect = {
  name: 'Mocha',
  probe: 'command -v mocha',
  hasTitles: true,
  tests: {
    ...JAVASCRIPT_TESTS,
    retry: RETRIED,
    hang: 'it("NAME", (done) => {});',
    'failing hook':
      'describe("NAME", () => { it("a", () => {}); after(() => { throw new Error("lost"); }); });',
  },
  files: (tests) => ({ 'test/shop.js': `describe('shop', () => {\n${tests}});\n` }),
  command: ['mocha', '--retries=1'],
  variants: [['--bail'], ['--reporter=dot']],
};

/** The same runner, started by a script of its package. */
function behindNpm(dialect: Dialect): Dialect {
  const manifest = { scripts: { test: `true && ${dialect.command.join(' ')}` }, jest: { transform: {} } };
  return {
    ...dialect,
    name: `${dialect.name} behind npm test`,
    files: (tests) => ({ ...dialect.files(tests), 'package.json': JSON.stringify(manifest) }),
    command: ['npm', 'test', '--'],
  };
}

const PROVE: Dialect = {
  name: 'prove',
  probe: 'command -v prove',
  hasTitles: true,
  tests: {
    pass: 'ok(1, "NAME");',
    skip: 'SKIP: { skip "NAME", 1 }',
    'expected failure': 'TODO: { local $TODO = "later"; ok(0, "NAME") }',
    fail: 'is(1, 2, "NAME");',
    error: 'ok(0); # NAME',
    crash: 'die "NAME";',
    exit: 'BAIL_OUT("NAME");',
    'failing parameter': 'subtest "NAME" => sub { ok($_, "case") for 1, 0; done_testing };',
  },
  files: (tests) => ({ 't/shop.t': `use Test::More;\n${tests}done_testing;\n` }),
  command: ['prove'],
  variants: [['-v'], ['-Q']],
};

const BATS: Dialect = {
  name: 'Bats',
  probe: 'command -v bats',
  hasTitles: true,
  tests: {
    pass: '@test "NAME" {\n true\n}',
    skip: '@test "NAME" {\n skip\n}',
    fail: '@test "NAME" {\n false\n}',
    hang: '@test "NAME" {\n sleep 9999\n}',
  },
  files: (tests) => ({ 'shop.bats': tests }),
  command: ['bats', 'shop.bats'],
};

const RUBY_TESTS = {
  pass: 'it("NAME") {}',
  skip: 'it("NAME") { skip }',
  'prints failure': `it("NAME") { puts "${FAILURE_TEXT}" }`,
  error: 'it("NAME") { raise "lost" }',
  exit: 'it("NAME") { exit!(1) }',
  hang: 'it("NAME") { sleep 9999 }',
};

const MINITEST: Dialect = {
  name: 'minitest',
  probe: 'ruby -rminitest -e 1',
  hasTitles: true,
  tests: { ...RUBY_TESTS, fail: 'it("NAME") { assert_equal 1, 2 }' },
  files: (tests) => ({ 'shop.rb': `require 'minitest/autorun'\ndescribe 'Shop' do\n${tests}end\n` }),
  command: ['ruby', 'shop.rb'],
  variants: [['-v']],
};

const RSPEC: Dialect = {
  name: 'RSpec',
  probe: 'command -v rspec',
  hasTitles: true,
  tests: {
    ...RUBY_TESTS,
    'expected failure': 'it("NAME") { pending; raise "lost" }',
    fail: 'it("NAME") { expect(1).to eq 2 }',
    'unexpected success': 'it("NAME") { pending }',
    'failing parameter': 'it("NAME", :aggregate_failures) { [1, 2].each { |n| expect(n).to eq 0 } }',
  },
  files: (tests) => ({ 'spec/shop_spec.rb': `describe 'Shop' do\n${tests}end\n` }),
  command: ['rspec'],
  variants: [['-fd'], ['--fail-fast']],
};

const EXUNIT: Dialect = {
  name: 'ExUnit',
  probe: 'command -v elixir',
  hasTitles: true,
  tests: {
    pass: 'test "NAME" do end',
    skip: '@tag :skip\ntest "NAME" do end',
    fail: 'test "NAME" do assert 1 == 2 end',
    error: 'test "NAME" do raise "lost" end',
    crash: 'test "NAME" do Process.exit(self(), :kill) end',
  },
  files: (tests) => ({ 'shop.exs': `ExUnit.start()\ndefmodule ShopTest do\nuse ExUnit.Case\n${tests}end\n` }),
  command: ['elixir', 'shop.exs'],
};

const php = (body: string): string => `function test_NAME($n = 0) { ${body} }`;
const DATA_SETS = '/**\n * @testWith [1]\n * [2]\n */\n';

const PHPUNIT: Dialect = {
  name: 'PHPUnit',
  probe: 'command -v phpunit',
  tests: {
    pass: php('$this->assertTrue(true);'),
    skip: php('$this->markTestSkipped();'),
    parameters: DATA_SETS + php('$this->assertTrue($n > 0);'),
    fail: php('$this->assertSame(1, 2);'),
    error: php('throw new Exception("lost");'),
    exit: php('exit(1);'),
    'unexpected success': php(''),
    'failing parameter': DATA_SETS + php('$this->assertSame(1, $n);'),
  },
  files: (tests) => ({
    'ShopTest.php': `<?php class ShopTest extends PHPUnit\\Framework\\TestCase {\n${tests}}\n`,
  }),
  command: ['phpunit', '--fail-on-risky', 'ShopTest.php'],
  variants: [['--stop-on-failure']],
};

export const SCRIPT_DIALECTS = [
  PYTEST,
  PYTEST_IN_SCRIPT,
  UNITTEST,
  NODE,
  JEST,
  VITEST,
  VITEST_WITH_REPORTERS,
  MOCHA,
  ...[JEST, VITEST, VITEST_WITH_REPORTERS, MOCHA].map(behindNpm),
  PROVE,
  BATS,
  MINITEST,
  RSPEC,
  EXUNIT,
  PHPUNIT,
];
