# Runs one plan against the members in etcd.yaml, and pauses the leader.
apiVersion: v1
kind: ConfigMap
metadata: { name: faultline-plan }
data:
  plan.yaml: |
    name: etcd-in-kubernetes
    system:
      name: etcd
      at: { etcd-0: etcd-0.etcd, etcd-1: etcd-1.etcd, etcd-2: etcd-2.etcd }
      ready: { http: 'GET :2379/version', within: 2m }
      faults:
        pause:
          start: kubectl exec {node} --container tools -- killall -STOP etcd
          stop: kubectl exec {node} --container tools -- killall -CONT etcd
    workload: { name: kv, clients: 6, rate: 50/s }
    nemesis:
      - { fault: pause, target: leader, after: 3s, every: 15s, for: 3s }
    time: 30s
---
apiVersion: v1
kind: ServiceAccount
metadata: { name: faultline }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: { name: faultline }
rules:
  - apiGroups: ['']
    resources: [pods, pods/exec]
    resourceNames: [etcd-0, etcd-1, etcd-2]
    verbs: [get, create]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: { name: faultline }
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: Role, name: faultline }
subjects: [{ kind: ServiceAccount, name: faultline }]
---
apiVersion: batch/v1
kind: Job
metadata: { name: faultline }
spec:
  # A retry that passes would hide a violation.
  backoffLimit: 0
  template:
    spec:
      restartPolicy: Never
      serviceAccountName: faultline
      # Leaves time to undo the faults after SIGTERM.
      terminationGracePeriodSeconds: 60
      containers:
        - name: faultline
          image: faultline:0.9.0
          command: [faultline, run, /plan/plan.yaml, --out, /results/runs]
          volumeMounts:
            - { name: plan, mountPath: /plan }
            - { name: results, mountPath: /results }
      volumes:
        - { name: plan, configMap: { name: faultline-plan } }
        - { name: results, persistentVolumeClaim: { claimName: faultline-results } }
