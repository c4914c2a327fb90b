#!/usr/bin/env bash
# First steps in empty projects. packed.sh runs this script beside faultline.git or faultline-VERSION.tgz.
set -euo pipefail
# install FOLDER SOURCE: creates a project and installs the package; fails on any npm warning.
install() {
  mkdir "$1"
  cd "$1"
  echo '{ "private": true, "type": "module" }' >package.json
  local begin=$SECONDS
  npm install "$2" 2>&1 | tee install.txt
  echo "installed from $2 in $((SECONDS - begin)) s"
  # A registry may deprecate an indirect dependency at any time.
  if grep -i 'warn' install.txt | grep -v 'warn deprecated'; then
    echo 'an install should not warn'
    exit 1
  fi
}

if [ -d faultline.git ]; then
  install from-git "git+file://$PWD/faultline.git"
  npx faultline --version
  ls node_modules/faultline/{dist/types/index.d.ts,docs/guides/ci.md}
  exit
fi
install project "$(ls "$PWD"/faultline-*.tgz)"

npx faultline list plans >plans.txt
head -3 plans.txt
npx faultline run raft-kv --host sim --time 5s >run.txt
again=$(sed -n 's/^to reproduce: *//p' run.txt)
echo "\$ $again"
bash -c "$again" | tail -1
npx faultline init demo
cd demo
npx faultline run --host sim --seed 1 | grep VALID
npx faultline validate plan.yaml bug.yaml explore.yaml
npx faultline run bug.yaml --host sim --seed 1 | grep -v ' s  *[0-9,]* ok'
npx faultline explore explore.yaml --seed 1 --seeds 20 --keep-going
cat >one.test.js <<'TEST'
import { test } from 'node:test';
import { assertLinearizable, runPlan } from 'faultline';
test('plan', async () => assertLinearizable((await runPlan('plan.yaml', { host: 'sim', seed: 1 })).folder));
TEST
node --test
