/**
 * Searches real commands, and opens their findings with the other tools.
 *
 * @module-tag deep
 */
import { execFileSync, spawnSync } from 'node:child_process';
import { mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { describe, expect, onTestFinished, test } from 'vitest';
import type { SearchedStates } from '../../campaign/report/searched-states.ts';
import { faultlineIn } from '../../cli/testing/in-process.ts';
import { lockstepAvailability } from '../../hosts/programs/lockstep/support.ts';
import type { CrashExplanation } from '../../store/crash.ts';

const SOURCE = fileURLToPath(new URL('fixtures/store.c', import.meta.url));
const ALL = 'crash,power-loss,disk';
const OLD = 'o'.repeat(8192);
const CHECK =
  'read -r said; read -r text <data; [ ${#text} = 8192 ] && case $said$text in *no*|*on*|savedo*) false;; esac';

interface Result {
  readonly exitCode: number;
  readonly reason?: string;
  readonly states: SearchedStates;
  readonly notes: readonly string[];
  readonly findings: readonly {
    signature: string;
    sharedCause: string;
    folder: string;
    explanation: CrashExplanation;
  }[];
}

function createProject(setup = ':') {
  const folder = mkdtempSync(join(tmpdir(), 'faultline-crashes-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const shell = (script: string): string =>
    execFileSync('sh', ['-ec', script], { cwd: folder, encoding: 'utf8' });
  writeFileSync(join(folder, 'data'), OLD);
  shell(setup);
  const faultline = (...args: readonly string[]) => faultlineIn(folder, ...args);
  async function search(faults: string, script: string, ...options: readonly string[]): Promise<Result> {
    const { exitCode, stdout, stderr } = await faultline(
      'exec',
      '--json',
      '--jobs',
      '2',
      '--faults',
      faults,
      ...options,
      '--',
      'sh',
      '-ec',
      script,
    );
    expect(stdout, stderr).not.toBe('');
    return { ...(JSON.parse(stdout) as Result), exitCode };
  }
  return { folder, shell, faultline, search };
}

const isInstalled = (program: string): boolean =>
  spawnSync('sh', ['-c', `command -v ${program}`]).status === 0;
const createStore = () => createProject(`gcc -g -pthread -o store '${SOURCE}'`);
const signaturesOf = ({ findings }: Result): readonly string[] =>
  findings.map(({ signature }) => signature).sort();

describe.runIf((await lockstepAvailability()).available)('exec --faults', () => {
  test.each([
    ['unsynced', 'power-loss', /^Sync data\.new before call 3 \(rename/],
    ['folder', 'power-loss', /^Sync the folder \.\/ after call 4 \(rename.* before call 5 \(print/],
    ['mapped', 'power-loss', /^Call msync on data/],
    ['short', 'disk', /^Handle the short count of call 2/],
    ['retry', 'power-loss,disk', /^Treat the failure of call 3 \(fsync data\.new\) as fatal/],
  ])('names the missing step of the way "%s", and its line', async (way, faults, step) => {
    const { exitCode, findings } = await createStore().search(faults, `./store ${way}`, '--check', CHECK);
    expect(exitCode).toBe(1);
    expect(findings.map(({ explanation }) => explanation.cause?.missingStep)).toEqual([
      expect.stringMatching(step),
    ]);
    expect(findings[0]!.explanation.calls[0]!.place).toMatch(/store\.c:\d+/);
  });

  test('names the line of a synchronous call in Node.js', async () => {
    const { search, folder } = createProject();
    writeFileSync(join(folder, 'save.cjs'), "const fs = require('fs');\nfs.writeFileSync('data', 'new');");
    const { findings } = await search('crash', `'${process.execPath}' save.cjs`);
    expect(findings[0]?.explanation.calls).toMatchObject([{ place: expect.stringContaining('save.cjs:2') }]);
  });

  test.each(
    [
      [
        'go',
        'main.go',
        'package main\nimport "os"\nfunc main() {\nos.WriteFile("data", []byte("new"), 0o600)\n}',
        'go build -o save main.go',
        './save',
      ],
      [
        'rustc',
        'save.rs',
        '\n\nfn main() {\nstd::fs::write("data", "new").unwrap();\n}',
        'rustc -g save.rs',
        './save',
      ],
      [
        'javac',
        'Save.java',
        'import java.nio.file.*;\nclass Save {\npublic static void main(String[] args) throws Exception {\nFiles.writeString(Path.of("data"), "new");\n}}',
        'javac Save.java',
        'java Save',
      ],
    ].filter(([tool]) => isInstalled(tool!)),
  )('names the line of a call that %s has compiled', async (_, file, source, build, command) => {
    const { search, folder, shell } = createProject();
    writeFileSync(join(folder, file), source);
    shell(build);
    const { findings } = await search('crash', command);
    expect(findings[0]?.explanation.calls).toMatchObject([{ place: expect.stringContaining(`${file}:4`) }]);
  });

  test('names the call that does the harm after an error that a script ignores', async () => {
    const { findings } = await createProject().search('disk', 'seq 5000 >t || :; mv t data');
    expect(findings.length).toBeGreaterThan(0);
    for (const { explanation } of findings)
      expect(explanation.cause?.missingStep).toMatch(
        /^After the failure of call \d \(write t\), stop before call \d \(rename t to data\)/,
      );
  });

  test('a known missing sync does not hide a rewrite in place', async () => {
    const { search } = createProject();
    await search('power-loss', 'echo new >t; mv t data', '--known', 'known.yaml', '--update-known');
    expect((await search('power-loss', 'echo new >data', '--known', 'known.yaml')).exitCode).toBe(1);
  });

  test('a stale process id is no input, and a file in memory is named', async () => {
    const { search } = createProject('echo 4711 >pid');
    expect(
      await search(ALL, 'read -r id <pid; rm pid; seq 9 >out; echo x >/dev/shm/crash-test'),
    ).toMatchObject({
      exitCode: 0,
      notes: expect.arrayContaining([expect.stringContaining('/dev/shm/crash-test')]),
    });
  });

  test('passes a correct program, and changes no file', async () => {
    const { search, shell } = createStore();
    expect(await search(ALL, './store safe', '--check', `: >checked; ${CHECK}`)).toMatchObject({
      exitCode: 0,
      states: { leftOut: 0 },
    });
    expect(shell('ls; cat data')).toBe(`data\nresults\nstore\n${OLD}`);
  });

  test('finds a sync that another thread makes too early in some seeds', async () => {
    const { search, faultline } = createStore();
    const result = await search('power-loss', './store race', '--seeds', '40', '--fail-fast');
    expect(signaturesOf(result)).toEqual(['power-loss: lost file data']);
    // A sync that is listed after the write must say why it does not count.
    const fates = result.findings[0]!.explanation.calls.filter(({ text }) => /^(write|fsync)/.test(text)).map(
      ({ fate }) => fate,
    );
    expect([
      [undefined, 'lost'],
      ['lost', 'began before call 2'],
    ]).toContainEqual(fates);
    expect(await faultline('replay')).toMatchObject({
      exitCode: 1,
      stdout: expect.stringContaining('identical'),
    });
  });

  test('lists one cause for all faults and files, and keeps their contents out of the results', async () => {
    const { search, folder } = createProject('for n in 1 2 3 4 5 6; do echo "old-secret $n" >f$n; done');
    const result = await search('crash,disk', 'for f in f?; do read -r text <$f; echo "$text new" >$f; done');
    expect(result.findings).toHaveLength(12);
    expect(new Set(result.findings.map(({ sharedCause }) => sharedCause)).size).toBe(1);
    const files = readdirSync(join(folder, 'results'), { recursive: true, encoding: 'utf8' }).map((name) =>
      join(folder, 'results', name),
    );
    expect(
      files.filter((file) => statSync(file).isFile() && readFileSync(file).includes('old-secret')),
    ).toEqual([]);
  });

  test('interrupts a recovery that changes files', async () => {
    const { search, faultline } = createProject('echo 1 >value');
    const command = 'cp value undo.new; mv undo.new undo; echo 2 >value; rm undo';
    const checkWith = (steps: string): string =>
      `if [ -e undo ]; then read -r old <undo; ${steps}; fi; test -s value`;
    const careless = await search('crash', command, '--check', checkWith('rm undo; echo $old >value'));
    expect(signaturesOf(careless)).toEqual([expect.stringMatching(/^crash: in the recovery/)]);
    expect((await faultline('replay')).exitCode).toBe(1);
    expect((await search('crash', command, '--check', checkWith('echo $old >value; rm undo'))).exitCode).toBe(
      0,
    );
  });

  test('gives the check the files that a native run has after each call, also outside the project', async () => {
    const setup = 'mkdir -p w/d/e; echo 1 >w/d/e/f; echo 2 >w/g; ln -s g w/l';
    const [outside, native] = [1, 2].map(() => createProject(setup));
    const steps = [
      'mv d m',
      'echo 3 >>m/e/f',
      'ln g h',
      'echo 4 >>h',
      'chmod 600 g',
      'mv l "$(printf "\\377 x")"',
      'mkdir d',
      'mv m/e d',
      'rmdir m',
      'truncate -s 9000 g',
      'mv h d/e/f',
    ];
    const digest =
      '{ find . -printf "%p %y %m %l\\n"; find . -type f -exec cksum {} +; } | LC_ALL=C sort | cksum';
    const states = [':', ...steps].map((step) => native!.shell(`cd w; ${step}; ${digest}`));
    const { search, folder } = createProject();
    writeFileSync(join(folder, 'states'), states.join(''));
    const enter = `cd ${outside!.folder}/w`;
    const result = await search(
      'crash',
      [enter, ...steps].join('; '),
      '--check',
      `grep -qx "$(${enter}; ${digest})" states`,
    );
    expect(result).toMatchObject({ exitCode: 0, states: { tried: { crash: states.length } } });
  });

  test.each([
    ['cat data', [], /changes no file/],
    ['rm data', [], /only --check can judge/],
    ['echo x >/dev/shm/crash-test', [], /dev\/shm\/crash-test is in memory/],
    ['echo x >>data', [], /edits data in place/],
    ['echo x >data; exit 3', [], /fails without a fault/],
    ['echo x >data', ['--check', 'false'], /without any fault/],
    ['echo x >new', ['--check', 'test -e new'], /from before the command/],
  ])('is unknown for "%s" with %j', async (script, options, reason) => {
    expect(await createProject().search(ALL, script, ...options)).toMatchObject({
      exitCode: 2,
      reason: expect.stringMatching(reason),
    });
  });

  test('judges each input by its own output', async () => {
    const { search } = createProject('seq 3000 >f; seq 4000 >g');
    expect(signaturesOf(await search('power-loss', 'gzip --synchronous f; gzip g'))).toEqual([
      'power-loss: lost input g',
    ]);
  });

  test('passes a crash that hits only new files if their source stays, and is unknown otherwise', async () => {
    const { search } = createProject();
    for (const script of ['gzip --keep data', 'cp data copy'])
      expect((await search('crash', script)).exitCode).toBe(0);
    expect(await search('crash', 'seq 5000 >new')).toMatchObject({
      exitCode: 2,
      reason: expect.stringContaining('where no data was before'),
    });
  });

  test('fails a check that hangs, but not one that finds a stale process id or cannot run twice', async () => {
    const { search } = createProject();
    expect(
      signaturesOf(await search('crash', 'echo x >data', '--check', 'test -s data || sleep 9999')),
    ).toEqual(['crash: the check hangs']);
    const result = await search(
      'crash',
      'echo $$ >lock; rm lock',
      '--check',
      'mkdir once && ! kill -0 "$(cat lock)"',
    );
    expect(result).toMatchObject({
      exitCode: 0,
      notes: expect.arrayContaining([expect.stringContaining('runs twice')]),
    });
  });

  test('a finding can be replayed, shrunk, explained, traced and listed as known', async () => {
    const { search, faultline, shell } = createProject('echo "echo new >t; mv t data; echo saved" >save.sh');
    const [found] = (
      await search('power-loss', 'sh save.sh', '--no-shrink', '--known', 'known.yaml', '--update-known')
    ).findings;
    const { folder, explanation } = found!;
    expect(explanation.cause).toBeUndefined();
    expect((await search('power-loss', 'sh save.sh', '--known', 'known.yaml')).exitCode).toBe(0);
    for (const tool of ['why', 'shrink'])
      expect(await faultline(tool, folder)).toMatchObject({
        exitCode: 0,
        stdout: expect.stringContaining('Sync t before call 3'),
      });
    expect((await faultline('trace')).stdout).toMatch(/The power fails after call 3 \(rename t to data\)\.$/);
    shell('echo edited >data');
    expect((await faultline('replay', folder)).exitCode).toBe(1);
    shell('echo "echo new >t; sync t; mv t data" >save.sh');
    expect(await faultline('replay', folder)).toMatchObject({
      exitCode: 2,
      stdout: expect.stringMatching(/did not take place, because call 3 was rename\w* t and is now fsync/),
    });
  });

  test('a disk error does not move to a file that a changed script writes first', async () => {
    const { shell, search, faultline } = createProject(
      `printf '#!/bin/sh\\nseq 2000 >t; mv t data\\n' >save; chmod +x save`,
    );
    const { findings } = await search('disk', './save', '--check', '[ $(wc -c <data) -ge 8192 ]');
    shell(`sed -i '2i seq 2000 >other || exit 1' save`);
    expect(await faultline('replay', findings[0]!.folder)).toMatchObject({
      exitCode: 2,
      stdout: expect.stringMatching(
        /file save: sha256[^]*call 1 was \w+ t and is now \w+ other[^]*search again/,
      ),
    });
  });

  test('a finding replays in a folder at another depth', async () => {
    const { folder, shell, search } = createProject();
    const { findings } = await search(
      'power-loss',
      'echo a >t; echo b >u; sync u; mv t data',
      '--check',
      'test -s data',
    );
    const deeper = join(folder, 'a/b');
    shell('mkdir -p a/b; cp -r data results a/b');
    expect(await faultlineIn(deeper, 'replay', findings[0]!.folder)).toMatchObject({
      exitCode: 1,
      stdout: expect.stringContaining('identical, byte for byte'),
    });
  });

  test('shards divide the states, and their merged report has the cause', async () => {
    const { search, faultline, shell } = createStore();
    const counts: number[] = [];
    for (const options of [[], ['--shard', '1/2', '--out', 'a'], ['--shard', '2/2', '--out', 'b']])
      counts.push((await search('power-loss', './store unsynced', ...options)).states.tried['power-loss']);
    expect(counts[1]! + counts[2]!).toBe(counts[0]);
    expect(await faultline('merge', 'a', 'b', '--reporter', 'junit=junit.xml')).toMatchObject({
      exitCode: 1,
      stdout: expect.stringMatching(`missing step: +Sync data.new[^]* of ${counts[0]! + 1} states`),
    });
    expect(shell('cat junit.xml')).toContain('Sync data.new before call 3');
  });
});
