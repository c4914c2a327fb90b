# Runs plans and fails unless every one of them is as expected. On a runner with Node 20.19 or newer:
#
#   - uses: actions/checkout@v4
#   - uses: OWNER/faultline@TAG
#     with:
#       plans: plans/*.yaml
#       budget: 10m
#
# docs/ci.md has a matrix of jobs that share a campaign.
name: Faultline
description: Does your distributed system keep its promise when things break?
inputs:
  plans:
    description: Plan files to run. Glob patterns are allowed.
    default: ''
  explore:
    description: A plan to explore in simulation. Replaces `plans`.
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
    description: Number of seeds to explore.
    default: '1000'
  repeat:
    description: Number of runs per plan, with consecutive seeds.
    default: '1'
  jobs:
    description: Number of parallel runs. Use more than 1 only for simulations or with spare cores.
    default: '1'
  budget:
    description: Total time limit. Runs that would exceed it are skipped.
    default: 30m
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
        JUNIT: ${{ inputs.junit }}
      # Unquoted so that the shell expands glob patterns. No input is evaluated as code.
      run: |
        faultline() { node "$GITHUB_ACTION_PATH/dist/harness/cli/main.js" "$@"; }
        share=(${SHARD:+--shard "$SHARD"} ${SEED:+--seed "$SEED"})
        reports=(--reporter "junit=$JUNIT" --reporter github)
        if [ -n "$MERGE" ]; then
          faultline merge $MERGE "${reports[@]}"
        elif [ -n "$EXPLORE" ]; then
          faultline explore "$EXPLORE" --seeds "$SEEDS" --for "$BUDGET" "${share[@]}"
        else
          faultline run $PLANS --repeat "$REPEAT" --jobs "$JOBS" --budget "$BUDGET" "${share[@]}" "${reports[@]}"
        fi
