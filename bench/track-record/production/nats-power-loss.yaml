# NATS 2.9.10 does not sync a new stream's metadata, so a power loss of a majority makes the stream unavailable for good.
extends: ./nats-stream.yaml
name: nats-power-loss
schedule: [{ at: 2s, for: 1s, fault: power-loss, nodes: [n1, n2, n3] }]
unsyncedStartup: true
time: 36s
expect: ['availability: outage', 'recovery: stuck']
