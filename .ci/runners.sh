#!/usr/bin/env bash
# Runs a user's tests with the package under Jest, ts-jest, Bun and Deno. It needs micromamba.
#
# TOOLS names a folder that keeps these for the next time.
set -u
cd "$(dirname "$0")/.." || exit 1
source .ci/support/installed-copy.sh
root=$PWD scratch=$(mktemp -d)
tools=${TOOLS:-$scratch}
trap 'rm -rf "$scratch"' EXIT
export NO_COLOR=1 DO_NOT_TRACK=1 DENO_NO_UPDATE_CHECK=1 DENO_DIR=$scratch/deno BUN_RUNTIME_TRANSPILER_CACHE_PATH=0
unset CI

[ -d "$tools/ts-jest" ] || npm install --prefix "$tools/ts-jest" --ignore-scripts --no-audit --no-fund --silent \
  jest@30 ts-jest@29 typescript@5 @types/jest@30 @types/node@26 || exit 1
[ -d "$tools/alt" ] || micromamba create -q -y -p "$tools/alt" --override-channels -c conda-forge bun=1.3.11 deno=2.8.0 || exit 1
mkdir "$scratch/app" && cp -r "$tools/ts-jest/node_modules" "$scratch/app" && install_copy "$scratch/app" && cd "$scratch/app" || exit 1
echo '{}' >package.json
write_store "$root"
jest() { node node_modules/jest/bin/jest.js --no-watchman --cacheDirectory "$scratch/cache" "$@"; }
search="explore({ system: './store.ts', workload: 'kv' }, { seed: 1, jobs: 1, shrink: false })"

cat >store.test.js <<END
const { explore, runPlan } = require('faultline');
test('a search', () => expect($search).rejects.toThrow('not linearizable'), 300_000);
test('a variable', async () => {
  process.env.STORE_MODE = 'of the test';
  require('node:fs').writeFileSync('mode.mjs', 'throw new Error(process.env.STORE_MODE);');
  await expect(explore({ system: './mode.mjs', workload: 'kv' })).rejects.toThrow('of the test');
}, 300_000);
test('a run', () => runPlan({ system: 'raft-kv', workload: 'kv', host: 'sim', time: '2s', seed: 1 }), 300_000);
END
expect 'Jest without configuration' 0 '3 passed' jest store.test.js

cat >model.test.ts <<'END'
import { isDeepStrictEqual } from 'node:util';
import { assertLinearizable, Failed, ILLEGAL, type GivenOp, type Model } from 'faultline';
import { checkOperations, register } from 'faultline/porcupine';

const list: Model<string[], { f: string; value: string }, { value: string[] }> = {
  name: 'list',
  init: () => [],
  step: (all, { f, value }, output) =>
    f === 'add' ? [...all, value] : !output || isDeepStrictEqual(output.value, all) ? all : ILLEGAL,
};
const reading = (value: string[]): GivenOp[] => [
  { process: 0, type: 'invoke', f: 'add', value: 'a' },
  { process: 0, type: 'ok', f: 'add' },
  { process: 0, type: 'invoke', f: 'all' },
  { process: 0, type: 'ok', f: 'all', value },
];

test('a model', async () => {
  await assertLinearizable(reading(['a']), list);
  await expect(assertLinearizable(reading([]), list)).rejects.toBeInstanceOf(Failed);
  // @ts-expect-error: no such verdict
  expect(checkOperations(register(), []).verdict === 'fine').toBe(false);
}, 300_000);
END
for module in commonjs node16; do
  echo "{ \"compilerOptions\": { \"strict\": true, \"target\": \"es2022\", \"module\": \"$module\", \"skipLibCheck\": true } }" >tsconfig.json
  expect "ts-jest with module $module" 0 '1 passed' jest --preset ts-jest model.test.ts
done

echo "import { explore } from 'faultline'; await $search;" >search.mjs
echo "import { runPlan } from 'faultline'; await runPlan('raft-kv');" >run.mjs
for runtime in 'bun --no-install' 'deno run --allow-all'; do
  read -ra words <<<"$tools/alt/bin/$runtime"
  expect "explore() in $runtime" 1 'not linearizable' "${words[@]}" search.mjs
  expect "the same without Node.js" 1 'explore\(\) needs Node.js' env PATH=/nowhere "${words[@]}" search.mjs
  expect "runPlan() in $runtime" 1 'runPlan\(\) needs Node.js' "${words[@]}" run.mjs
  expect "a run in $runtime" 255 'needs Node.js' "${words[@]}" node_modules/faultline/dist/harness/cli/main.js run raft-kv --host sim
done
[ "$failures" = 0 ]
