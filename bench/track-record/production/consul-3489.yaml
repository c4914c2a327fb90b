# https://github.com/hashicorp/consul/issues/3489: `node-id` is written without a sync.
# After a power loss it is empty, and the server never starts again.
extends: ./consul.yaml
host: lockstep
unsyncedStartup: true
nemesis: [{ fault: power-loss, target: n1, loses: unsynced, after: 1s, every: 1m, for: 200ms }]
time: 2s
expect: invalid
