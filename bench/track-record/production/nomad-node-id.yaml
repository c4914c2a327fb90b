# Nomad never syncs server/node-id. A power loss soon after the first start empties it, and the server no longer starts.
extends: ./nomad.yaml
host: lockstep
unsyncedStartup: true
nemesis: [{ fault: power-loss, target: n1, loses: unsynced, after: 500ms, for: 100ms }]
time: 2s
expect:
  - 'nodes: n# could not restart on its own data at # s: it exited with code #: ==> Error starting agent: setting up server node ID failed: uuid string is wrong length'
