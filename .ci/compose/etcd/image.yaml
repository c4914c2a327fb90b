# The flag for `compactionBatch` has another name since etcd 3.6, so the run must learn the image's release.
system: { name: etcd, image: local/etcd, nodes: 1, options: { compactionBatch: 1 } }
workload: { name: kv, rate: 100/s }
time: 2s
