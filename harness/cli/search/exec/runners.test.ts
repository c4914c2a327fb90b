/** From the command line to the findings, with a runner that writes a structured report inside a seed. */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { isInstalled } from '../../../../tracer/client/holds/testing/compile.ts';
import { faultlineIn } from '../../testing/in-process.ts';
import { lockstepAvailability } from '../../../hosts/programs/lockstep/support.ts';

const canRun = (await lockstepAvailability()).available;

test.runIf(canRun)(
  'a known failure does not hide another assertion with the same message',
  { tags: ['deep'] },
  async () => {
    const cwd = mkdtempSync(join(tmpdir(), 'faultline-runners-'));
    onTestFinished(() => rmSync(cwd, { recursive: true }));
    const execWith = (body: string, ...options: string[]) => {
      const imports = "import assert from 'node:assert';\nimport test from 'node:test';";
      writeFileSync(join(cwd, 'shop.mjs'), `${imports}\ntest('total', () => {\n${body}\n});\n`);
      // This reporter's output is not read, because it goes to a file.
      const command = [
        'node',
        '--test',
        '--test-reporter=dot',
        '--test-reporter-destination=/dev/null',
        'shop.mjs',
      ];
      return faultlineIn(cwd, 'exec', '--no-holds', '--known', 'known.yaml', ...options, '--', ...command);
    };
    const listed = await execWith('assert.strictEqual(1, 2);', '--update-known');
    expect(listed.stdout).toContain('shop.mjs:4: total failed: Expected values to be strictly equal');
    expect((await execWith('assert.strictEqual(3, 4);\nassert.strictEqual(1, 2);')).exitCode).toBe(1);
  },
);

type Files = Readonly<Record<string, string>>;

function project(files: Files) {
  const cwd = mkdtempSync(join(tmpdir(), 'faultline-runners-'));
  onTestFinished(() => rmSync(cwd, { recursive: true }));
  return (changed: Files, ...args: string[]) => {
    for (const [name, text] of Object.entries({ ...files, ...changed })) {
      mkdirSync(dirname(join(cwd, name)), { recursive: true });
      writeFileSync(join(cwd, name), text);
    }
    return faultlineIn(cwd, 'exec', '--no-holds', '--no-shrink', '--timeout', '1m', ...args);
  };
}

const RUST_TEST =
  '#[test] fn loads() -> Result<(), String> { if include_str!("../bad").contains(module_path!()) { Err("lost".into()) } else { Ok(()) } }';
const PERL_TEST = 'print "1..1\\n"; sleep if `cat bad` eq $0; print "ok\\n";';

/** The file `bad` says which of two defects is present. Their failures have one test name, message and innermost line. */
const LOOK_ALIKES: { name: string; command: string; defects: string[]; files: Files }[] = [
  {
    name: 'calls of one helper',
    command: 'python3 -m unittest',
    defects: ['cart', 'bill'],
    files: {
      'test_shop.py': [
        'import unittest',
        'def check(part): assert open("bad").read() != part',
        'class Shop(unittest.TestCase):',
        '  def test_total(self):',
        '    check("cart")',
        '    check("bill")',
      ].join('\n'),
    },
  },
  {
    name: 'uses of one shared example',
    command: 'rspec',
    defects: ['cart', 'bill'],
    files: {
      'spec/shop_spec.rb': [
        'shared_examples("a part") { |part| it("loads") { expect(File.read("bad") != part).to be(true) } }',
        'describe "shop" do',
        '  it_behaves_like "a part", "cart"',
        '  it_behaves_like "a part", "bill"',
        'end',
      ].join('\n'),
    },
  },
  {
    name: 'tests of one name in two programs',
    command: 'cargo test',
    defects: ['cart', 'bill'],
    files: {
      'Cargo.toml': '[package]\nname = "shop"\nversion = "0.1.0"\nedition = "2021"',
      'tests/cart.rs': RUST_TEST,
      'tests/bill.rs': RUST_TEST,
    },
  },
  {
    name: 'stalls of two scripts',
    command: 'prove',
    defects: ['t/cart.t', 't/bill.t'],
    files: { 't/cart.t': PERL_TEST, 't/bill.t': PERL_TEST },
  },
];

for (const { name, command, defects, files } of LOOK_ALIKES)
  test.runIf(canRun && isInstalled(command.split(' ')[0]!))(
    `a known finding covers one of two ${name}`,
    { tags: ['deep'] },
    async () => {
      const exec = project(files);
      const withDefect = (bad: string, ...options: string[]) =>
        exec({ bad }, '--known', 'known.yaml', ...options, '--', ...command.split(' '));
      await withDefect(defects[0]!, '--update-known');
      const same = await withDefect(defects[0]!);
      expect(same.exitCode, same.stdout).not.toBe(1);
      const other = await withDefect(defects[1]!);
      expect(other.exitCode, other.stdout).toBe(1);
    },
  );

test.runIf(canRun && isInstalled('go'))(
  'Go tests that read -v also run without it',
  { tags: ['deep'] },
  async () => {
    const exec = project({
      'go.mod': 'module shop\ngo 1.20\n',
      'shop_test.go':
        'package shop\nimport "testing"\nfunc TestCart(t *testing.T) {}\nfunc TestLog(t *testing.T) { if !testing.Verbose() { t.Error("lost") } }',
    });
    const command = ['--', 'go', 'test', '-vet=off'];
    const failed = await exec({}, '--seeds', '2', ...command);
    expect(failed.exitCode, failed.stdout).toBe(1);
    expect(failed.stdout).toContain('seed 1 without -v');
    expect((await exec({}, '--only', 'TestLog', ...command)).exitCode).toBe(1);
    expect((await exec({}, '--only', 'TestCart', ...command)).exitCode).toBe(0);
    expect((await exec({}, '--skip', 'TestLog', ...command)).exitCode).toBe(0);
    expect((await exec({}, ...command, '-v')).exitCode).toBe(0);
  },
);

test.runIf(canRun).each([
  ['', 0, 'passed'],
  ['if (runs++ === 0) throw new Error("lost");', 1, 'loads failed'],
  ['});\nit("saves", { retry: 1 }, () => {', 2, 'shop.test.js retries a test'],
])("Vitest's own reporters hide no retry: %s", { tags: ['deep'] }, async (body, exitCode, text) => {
  const exec = project({
    'vitest.config.mjs': "export default { test: { globals: true, retry: 2, reporters: ['dot'] } };",
    'shop.test.js': `let runs = 0;\nit("loads", () => { ${body} });`,
  });
  const vitest = join(import.meta.dirname, '../../../../node_modules/.bin/vitest');
  const result = await exec({}, '--discard-changes', '--', vitest, 'run', '--retry', '1');
  expect([result.exitCode, result.stdout]).toEqual([exitCode, expect.stringContaining(text)]);
});

test.runIf(canRun && isInstalled('python3')).each([
  ['os._exit(1)', 2],
  ['os.abort()', 2],
  ['threading.Event().wait()', 2],
  ['assert 0', 0],
])(
  'after a known %s of a runner in a script, the exit code is %i',
  { tags: ['deep'] },
  async (body, exitCode) => {
    const exec = project({
      'test_shop.py': `import os, threading, unittest\nclass Shop(unittest.TestCase):\n  def test_a(self): ${body}\n  def test_b(self): pass`,
    });
    const args = [
      '--known',
      'known.yaml',
      '--discard-changes',
      '--',
      'sh',
      '-c',
      'python3 -m unittest || exit',
    ];
    await exec({}, '--update-known', ...args);
    const result = await exec({}, ...args);
    expect(result.exitCode, result.stdout).toBe(exitCode);
  },
);

test.runIf(canRun && isInstalled('gcc')).each([
  ['a call through a null pointer', 'handler()', ''],
  ['such a call with a handler that raises the signal again', 'handler()', 'signal(SIGSEGV, again);'],
  ['a trap', 'raise(SIGTRAP)', ''],
])('the signature of %s names its function', { tags: ['deep'] }, async (_, crash, setUp) => {
  const exec = project({
    'a.c': `#include <signal.h>
      void (*volatile handler)(void); volatile int count;
      void again(int number) { signal(number, SIG_DFL); raise(number); }
      __attribute__((noinline)) void flush(void) { ${crash}; count++; }
      int main(void) { ${setUp} flush(); return 0; }`,
  });
  const { stdout } = await exec({}, '--', 'sh', '-c', 'gcc -O2 a.c && exec ./a.out');
  expect(stdout).toMatch(/signature: 'exit: killed by SIG\w+ \(in flush\)'/);
});
