#!/usr/bin/env node
/**
 * Runs every `faultline` command in the given pages, in a folder with the shipped plans, a recorded violation and sample
 * histories. Long commands are shortened. Any verdict is accepted; a usage error or a crash is not.
 *
 *   node .ci/pages.mjs docs/guides/*.md docs/reference/*.md
 */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { gzipSync } from 'node:zlib';
import { faultlineOnPath } from './support/faultline-on-path.mjs';

const root = fileURLToPath(new URL('../', import.meta.url));
const scratch = mkdtempSync(join(tmpdir(), 'faultline-pages-'));
process.on('exit', () => rmSync(scratch, { recursive: true, force: true }));
const env = { ...faultlineOnPath(scratch), CI: 'true' };

/** Replacements that shorten a command to a few seconds. */
const SHORTER = [
  [/--for \S+/, '--for 3s'],
  [/--time-limit \d+/, '--time-limit 2 --settle 1'],
  [/--seeds \d+/, '--seeds 10'],
  [/--time \d+s\b/, '--time 2s'],
  [/--at \d+s\b/, '--at 1s'],
  [/--challenge 3\w/, '$& --node-count 5 --time-limit 2 --settle 1'],
  [/--reach/, '$& --time 3s --jobs 1'],
  // The folder of another run.
  [/results\/\S*\d{4}-\d\d-\d\dT[\w-]+/, 'results/latest'],
];
/** Matches commands with placeholders, such as `faultline run PLAN...`. */
const PLACEHOLDER = /\b[A-Z]{3,}\b(?!=)|…|\.\.\.|<\(/;

const edn = (...ops) => ops.map((op) => `${op}\n`).join('');
const register = edn(
  '{:process 0, :type :invoke, :f :write, :value 1, :index 0}',
  '{:process 0, :type :ok, :f :write, :value 1, :index 1}',
  '{:process 1, :type :invoke, :f :read, :value nil, :index 2}',
  '{:process 1, :type :ok, :f :read, :value 1, :index 3}',
);
const samples = {
  'history.edn': register,
  'history.edn.gz': gzipSync(register),
  'queue.edn': register.replaceAll(':write', ':enqueue').replaceAll(':read', ':dequeue'),
  'set.edn': register.replaceAll(':write', ':add').replace(/1, :index 3/, '#{1}, :index 3'),
  'txn.edn': register.replaceAll(/:f :\w+, :value \w+/g, ':f :txn, :value [[:r 1 nil]]'),
  'ops.json': JSON.stringify(
    [1, 2, 0].map((f, i) => ({
      process: 0,
      f,
      key: 'k',
      value: f === 0 ? 'aa' : 'a',
      start: 2 * i,
      end: 2 * i + 1,
    })),
  ),
  'ops.csv': 'process,f,value,start,end,status\n0,write,1,0,1,ok\n0,write,2,2,3,409\n0,write,3,4,5,504\n',
  'flags.csv': 'process,f,value,start,end,dropped\n0,write,1,0,1,false\n0,write,2,2,3,true\n',
  'jepsen.log': 'INFO  jepsen.util - 0\t:invoke\t:write\t1\nINFO  jepsen.util - 0\t:ok\t:write\t1\n',
  'c10-ok.txt':
    '{:process 0, :type :invoke, :f :put, :key "0", :value "x"}\n{:process 0, :type :ok, :f :put, :key "0", :value "x"}\n',
  'mine.jsonl':
    '{"process":0,"type":"invoke","f":"write","value":1}\n{"process":0,"type":"ok","f":"write","value":1}\n',
};
samples['ops.jsonl'] =
  '{"process":0,"type":"invoke","f":"read","t_ns":1}\n{"process":0,"type":"ok","f":"read","t_ns":2,"output":null}\n';
samples['c10-bad.txt'] = samples['c10-ok.txt'];
for (const [name, text] of Object.entries(samples)) writeFileSync(join(scratch, name), text);
symlinkSync(join(root, 'plans'), join(scratch, 'plans'));
/** A single-node broadcast server for the commands that run `./node`. */
const node = `#!/usr/bin/env node
const messages = [];
require('readline').createInterface({ input: process.stdin }).on('line', (line) => {
  const { src, dest, body: { type, msg_id: in_reply_to, message } } = JSON.parse(line);
  if (type === 'broadcast') messages.push(message);
  console.log(JSON.stringify({ src: dest, dest: src, body: { type: type + '_ok', in_reply_to, messages } }));
});
`;
writeFileSync(join(scratch, 'node'), node, { mode: 0o755 });
writeFileSync(join(scratch, 'my-tests'), '#!/bin/sh\nsleep 60\n', { mode: 0o755 });

let problems = 0;
let run = 0;
const at = (folder, command, place) => {
  const short = SHORTER.reduce((text, [long, shorter]) => text.replace(long, shorter), command);
  const start = performance.now();
  const { status, stdout, stderr } = spawnSync('bash', ['--norc', '-c', short], {
    cwd: folder,
    env,
    encoding: 'utf8',
    timeout: 600_000,
    maxBuffer: 2 ** 28,
  });
  run++;
  console.log(`${((performance.now() - start) / 1000).toFixed(1).padStart(5)} s  ${short}`);
  if ([0, 1, 2].includes(status)) return;
  problems++;
  console.log(
    `${place}: exit ${status}: ${short}\n${`${stdout}\n${stderr}`.split('\n').slice(-8).join('\n')}`,
  );
};

at(scratch, 'faultline run plans/bugs/raft-kv/stale-read.yaml --host sim', 'at the start');
at(scratch, 'faultline init demo', 'at the start');
for (const page of process.argv.slice(2)) {
  for (const [, fence, block] of readFileSync(page, 'utf8').matchAll(/^```([^\n]*)\n(.*?)^```$/gms)) {
    // Other blocks are files and output.
    if (fence !== '' && !/^(sh|bash|console)$/.test(fence)) continue;
    for (const line of block.split('\n')) {
      const [command] = /^(npx )?faultline .*?(?=\s+#|$)/.exec(line.trim()) ?? [];
      if (command === undefined || PLACEHOLDER.test(command) || /complete|init/.test(command)) continue;
      const isOfDemo = /(run|explore|validate) [a-z]+\.yaml/.test(command);
      at(isOfDemo ? join(scratch, 'demo') : scratch, command.replace(/^npx /, ''), page);
    }
  }
}
console.log(`${run} commands run, ${problems} of them refused or failed`);
process.exitCode = problems === 0 && run > 16 ? 0 : 1;
