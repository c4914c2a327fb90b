# Runs plans and fails unless every one of them is as expected. On a runner with Node 20.19 or newer:
#
#   - uses: actions/checkout@v4
#   - uses: OWNER/faultline@TAG
#     with:
#       plans: plans/*.yaml
#       budget: 10m
#
# docs/guides/ci.md has a matrix of jobs that share a campaign.
name: Faultline
description: Does your distributed system keep its promise when things break?
inputs:
  plans:
    description: Plan files to run. Glob patterns are allowed.
    default: ''
  explore:
    description: A plan to explore. Replaces `plans`.
    default: ''
  merge:
    description: Folders with the results of shards to merge. Replaces `plans`.
    default: ''
  shard:
    description: The shard of the runs or seeds that this job handles, such as 3/8.
    default: ''
  seed:
    description: The first seed, which must be the same for all shards. Defaults to the plan's seed, or a random one.
    default: ''
  seeds:
    description: Number of seeds to explore. Defaults to as many as fit in `budget` if that is set, and otherwise to 1000.
    default: ''
  repeat:
    description: Number of runs per plan, with consecutive seeds.
    default: '1'
  jobs:
    description: Number of parallel runs. Defaults to 1 for `plans`, and to the number of cores for `explore`.
    default: ''
  budget:
    description: Total time limit. Runs that would exceed it are skipped. Defaults to 30m.
    default: ''
  known:
    description: A file of known findings, which do not fail the job.
    default: ''
  keep-going:
    description: Whether an exploration collects every finding (true) or stops at the first (false). Defaults to the plan's choice.
    default: ''
  host:
    description: How nodes run, such as sim, lockstep or netns. Defaults to the plan's host.
    default: ''
  bin:
    description: The folder with the executables of the system under test.
    default: ''
  trend:
    description: A file to which an exploration or a merge appends its coverage.
    default: ''
  options:
    description: Further options of the command, separated by spaces, such as --variant isolation=serializable.
    default: ''
  junit:
    description: Path of the JUnit report.
    default: results/junit.xml
runs:
  using: composite
  steps:
    - name: Set up Faultline
      shell: bash
      # Builds Faultline, even if the job sets NODE_ENV=production.
      run: npm ci --include=dev --prefix "$GITHUB_ACTION_PATH"
    - name: Run the plans
      shell: bash
      env:
        PLANS: ${{ inputs.plans }}
        EXPLORE: ${{ inputs.explore }}
        MERGE: ${{ inputs.merge }}
        SHARD: ${{ inputs.shard }}
        SEED: ${{ inputs.seed }}
        SEEDS: ${{ inputs.seeds }}
        REPEAT: ${{ inputs.repeat }}
        JOBS: ${{ inputs.jobs }}
        BUDGET: ${{ inputs.budget }}
        KNOWN: ${{ inputs.known }}
        KEEP_GOING: ${{ inputs.keep-going }}
        NODE_HOST: ${{ inputs.host }}
        BIN: ${{ inputs.bin }}
        TREND: ${{ inputs.trend }}
        OPTIONS: ${{ inputs.options }}
        JUNIT: ${{ inputs.junit }}
      # Unquoted so that the shell expands glob patterns. No input is evaluated as code.
      run: |
        faultline() { node "$GITHUB_ACTION_PATH/dist/harness/cli/main.js" "$@"; }
        read -ra options <<<"${OPTIONS//$'\n'/ }"
        options+=(--reporter "junit=$JUNIT" --reporter github ${TREND:+--trend "$TREND"})
        [ -n "$MERGE" ] || options+=(${SHARD:+--shard "$SHARD"} ${SEED:+--seed "$SEED"} ${JOBS:+--jobs "$JOBS"})
        options+=(${KNOWN:+--known "$KNOWN"} ${NODE_HOST:+--host "$NODE_HOST"} ${BIN:+--bin "$BIN"})
        case $KEEP_GOING in
          true) options+=(--keep-going) ;;
          false) options+=(--no-keep-going) ;;
          ?*) echo "::error::keep-going must be true or false" && exit 254 ;;
        esac
        if [ -n "$MERGE" ]; then
          faultline merge $MERGE "${options[@]}"
        elif [ -n "$EXPLORE" ]; then
          [ -n "$SEEDS$BUDGET" ] || SEEDS=1000
          faultline explore "$EXPLORE" ${SEEDS:+--seeds "$SEEDS"} --for "${BUDGET:-30m}" "${options[@]}"
        else
          faultline run $PLANS --repeat "$REPEAT" --budget "${BUDGET:-30m}" "${options[@]}"
        fi
