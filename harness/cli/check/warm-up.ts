/** A step of the build: runs the precompiled script on small histories, and stores the bytecode that they needed. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { precompiled } from '../../built.ts';
import type * as CheckScript from './script.ts';

const SAMPLES = {
  'kv.jsonl': `{"index":0,"time":1,"process":0,"type":"invoke","f":"put","key":"k","value":"1"}
{"index":1,"time":2,"process":0,"type":"ok","f":"put","key":"k"}
{"process":1,"type":"invoke","f":"get","key":"k","index":2,"time":3}
{"process":1,"type":"ok","f":"get","key":"k","value":"1","index":3,"time":4}
`,
  'register.edn': `{:process 0, :type :invoke, :f :write, :value 1}
{:process 0, :type :ok, :f :write, :value 1}
{:process 1, :type :invoke, :f :read, :value nil}
{:process 1, :type :ok, :f :read, :value 1}
`,
};

const script = precompiled<typeof CheckScript>('check')!;
const folder = mkdtempSync(join(tmpdir(), 'faultline-build-'));
for (const [name, text] of Object.entries(SAMPLES)) writeFileSync(join(folder, name), text);
process.argv.push('check', ...Object.keys(SAMPLES).map((name) => join(folder, name)));
process.on('exit', () => {
  rmSync(folder, { recursive: true });
  script.storeCache();
});
script.exports.start();
