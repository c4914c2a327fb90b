extends: ./load.yaml
name: etcd
system: { name: etcd, nodes: 3 }
