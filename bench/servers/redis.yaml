extends: ./load.yaml
name: redis
system: { name: redis }
schedule:
  - { at: 500ms, for: 500ms, fault: pause, nodes: [n1] }
  - { at: 2500ms, for: 500ms, fault: power-loss, nodes: [n1] }
