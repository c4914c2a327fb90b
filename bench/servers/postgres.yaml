extends: ./load.yaml
name: postgres
system: { name: postgres }
schedule:
  - { at: 500ms, for: 500ms, fault: pause, nodes: [n1] }
  - { at: 2500ms, for: 500ms, fault: power-loss, nodes: [n1] }
