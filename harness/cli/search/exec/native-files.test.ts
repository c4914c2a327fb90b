/**
 * Runs random scripts of real tools under `exec`, and natively as the judge. Other programs edit, lock and hold the same
 * files meanwhile, a disk may be full, and the command may be killed. `exec` must leave the files as the native run does,
 * or else untouched and with an exit code other than 0.
 */
import { execa, execaSync } from 'execa';
import { once } from 'node:events';
import { existsSync, mkdirSync, mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { describe, expect, test } from 'vitest';
import { createRandom } from '../../../../nemesis/random.ts';
import { isInstalled } from '../../../../tracer/client/holds/testing/compile.ts';
import { lockstepAvailability } from '../../../hosts/programs/lockstep/support.ts';

const { available } = await lockstepAvailability();
const CLI = fileURLToPath(new URL('../../../../dist/harness/cli/main.js', import.meta.url));
const FIRST_SEED = Number(process.env['SEED'] ?? 1);
const CASES = Number(process.env['SCRIPTS'] ?? 10);
const TROUBLES = ['none', 'SIGKILL', 'full disk', 'SIGTERM', 'full TMPDIR'] as const;
const COMMIT = 'git add -A; git -c user.name=t -c user.email=t@example.org commit -qm next';
const SETUP = `git init -q; echo 'db*' >.gitignore; mkdir d; echo 1 >a; echo 2 >b; ${COMMIT}; git branch old
  sqlite3 db 'pragma journal_mode = wal; create table notes(text)'`;
const STATE = `git log -g --format=%T; git branch; sqlite3 db 'pragma integrity_check; select * from notes'
  for f in a b c d/* big "$0/spare" "$1"; do [ -e $f ] && stat -c '%h %a %s' $f && head -c 100 $f; echo; done`;

const PHASES = ['real', 'seed'] as const;

function drawCase(seed: number) {
  const random = createRandom(seed);
  const pick = <Item>(items: readonly Item[]): Item => items[random.int(items.length)]!;
  const name = () => pick(['a', 'b', 'c', 'd/e', '"$0/spare"', '"$1"']);
  const step = () =>
    pick([
      () => `mv ${name()} ${name()}`,
      () => `ln -f ${name()} ${name()}`,
      () => `echo ${random.int(100)} >>${name()}`,
      () => `flock -n a -c 'echo locked >>b'`,
      () => `sqlite3 db "insert into notes values(${random.int(100)})"`,
      () => 'tar c a b | tar x -C d',
      () => COMMIT,
      () => 'git gc -q',
      () => 'git pack-refs --all',
    ])();
  const steps = (count: number): string => Array.from({ length: count }, step).join('; ');
  const trouble = TROUBLES[seed % TROUBLES.length]!;
  const filling = trouble.startsWith('full')
    ? `head -c 5000000 /dev/zero >big || ${pick(['rm big', ':'])};`
    : '';
  return {
    trouble,
    before: steps(5),
    after: `${filling} ${steps(5)}; echo end >>c`,
    /** Whether the script pauses for the other programs during the isolated seed or during the run on the real files. */
    pausesIn: trouble.startsWith('full')
      ? 'seed'
      : PHASES[Math.floor(seed / TROUBLES.length) % PHASES.length],
    edit: `${pick(['git branch -D old', COMMIT, 'echo edited >b', ':'])}; ${steps(1)}`,
    locks: pick([true, false]),
  };
}

/** Returns the files after the script has run under `exec`, natively, or not at all. */
async function play(drawn: ReturnType<typeof drawCase>, mode: 'exec' | 'native' | 'untouched') {
  const { trouble, before, after, pausesIn, edit, locks } = drawn;
  const root = realpathSync(mkdtempSync(join(tmpdir(), 'faultline-native-')));
  const cwd = join(root, 'project');
  const temporary = join(root, 'tmp');
  // New entries directly in `/tmp` are private to a seed, unlike those in its folders.
  const args = [root, `/tmp/${root.split('/').at(-1)}-spare`];
  const shell = (script: string): string =>
    execaSync('sh', ['-c', script, ...args], { cwd, reject: false }).stdout;
  const small = { 'full disk': cwd, 'full TMPDIR': temporary }[trouble as string];
  const others = [];
  for (const folder of [cwd, temporary]) mkdirSync(folder);
  if (small !== undefined) execaSync('mount', ['-t', 'tmpfs', '-o', 'size=3m', 'none', small]);
  try {
    shell(SETUP);
    const database = execa('sqlite3', ['db'], { cwd, reject: false });
    const logger = execa('sh', [], { cwd, reject: false });
    others.push(database, logger);
    const tell = async (sql: string, script: string): Promise<void> => {
      database.stdin.write(`${sql};\nselect 1;\n`);
      logger.stdin.write(`${script}; echo\n`);
      await Promise.all([once(database.stdout, 'data'), once(logger.stdout, 'data')]);
    };
    await tell(
      `insert into notes values('first')${locks ? '; begin immediate' : ''}`,
      `exec 3>>a${locks ? '; flock 3' : ''}`,
    );
    const interfere = async (): Promise<void> => {
      shell(edit);
      await tell("insert into notes values('meanwhile')", 'echo meanwhile >&3');
    };

    // Only the seed has the date of `--date`.
    const isPausing = `[ $(date +%Y) ${pausesIn === 'seed' ? '=' : '!='} 2001 ]`;
    const wait = 'echo PAUSED; : >"$0/paused"; while read -r x <"$0/flag" && [ $x = no ]; do :; done';
    const script = ['sh', '-c', `${before}; if ${isPausing}; then ${wait}; fi; ${after}`, ...args];
    const isKilled = trouble.startsWith('SIG');
    const interferesFirst = mode === 'untouched' || (mode === 'native' && pausesIn === 'seed');
    writeFileSync(join(root, 'flag'), 'no\n');
    if (interferesFirst) await interfere();
    let result;
    if (mode !== 'untouched') {
      const options = ['--date', '2001-02-03', '--out', join(root, 'results')];
      const [program, ...words] =
        mode === 'exec' ? [process.execPath, CLI, 'exec', ...options, '--', ...script] : script;
      const env = { TMPDIR: temporary, XDG_CACHE_HOME: join(root, 'cache') };
      const running = execa(program!, words, {
        cwd,
        env,
        reject: false,
        all: true,
        stdin: 'ignore',
        forceKillAfterDelay: false,
      });
      let output = '';
      running.stdout.on('data', (chunk) => (output += chunk));
      if (!interferesFirst) {
        await expect.poll(() => output.includes('PAUSED') || existsSync(join(root, 'paused'))).toBe(true);
        await interfere();
        if (isKilled) running.kill(trouble as NodeJS.Signals);
        else writeFileSync(join(root, 'flag'), 'go\n', { flag: 'r+' });
      }
      result = await running;
    }
    await tell(`${locks ? 'commit; ' : ''}insert into notes values('last')`, 'echo last >&3');
    return { files: shell(STATE), exitCode: result?.exitCode, output: result?.all };
  } finally {
    for (const other of others) other.stdin.end();
    await Promise.all(others);
    if (small !== undefined) execaSync('umount', ['--lazy', small]);
    for (const path of args) rmSync(path, { recursive: true, force: true, maxRetries: 5 });
  }
}

const canMount =
  available && process.getuid?.() === 0 && !execaSync('unshare', ['-m', 'true'], { reject: false }).failed;

describe.runIf(available && isInstalled('sqlite3'))('exec beside other programs', { tags: ['deep'] }, () => {
  const cases = Array.from({ length: CASES }, (_, index) => ({
    seed: FIRST_SEED + index,
    ...drawCase(FIRST_SEED + index),
  }));

  test.for(cases)('seed $seed, with trouble $trouble in phase $pausesIn', async (drawn, { skip }) => {
    const { trouble, pausesIn } = drawn;
    skip(trouble.startsWith('full') && !canMount);
    const { files, exitCode, output } = await play(drawn, 'exec');
    const context = `${JSON.stringify(drawn)}\n${output}`;
    const reachesRealFiles = trouble === 'none' || pausesIn === 'real';
    expect(exitCode === 0, context).toBe(trouble === 'none');
    expect(files, context).toBe((await play(drawn, reachesRealFiles ? 'native' : 'untouched')).files);
    if (trouble === 'full TMPDIR') expect(output).toMatch(/no space left in .*set TMPDIR/);
  });
});
