# The system under test: three members of etcd.
apiVersion: v1
kind: Service
metadata: { name: etcd }
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: { app: etcd }
---
apiVersion: apps/v1
kind: StatefulSet
metadata: { name: etcd }
spec:
  serviceName: etcd
  replicas: 3
  podManagementPolicy: Parallel
  selector: { matchLabels: { app: etcd } }
  template:
    metadata: { labels: { app: etcd } }
    spec:
      # Otherwise etcd would be process 1, which ignores SIGSTOP and SIGKILL from inside its container.
      shareProcessNamespace: true
      containers:
        - name: etcd
          image: quay.io/coreos/etcd:v3.5.21
          env: [{ name: POD, valueFrom: { fieldRef: { fieldPath: metadata.name } } }]
          command:
            - etcd
            - --name=$(POD)
            - --data-dir=/data/etcd
            - --listen-client-urls=http://0.0.0.0:2379
            - --listen-peer-urls=http://0.0.0.0:2380
            - --advertise-client-urls=http://$(POD).etcd:2379
            - --initial-advertise-peer-urls=http://$(POD).etcd:2380
            - --initial-cluster=etcd-0=http://etcd-0.etcd:2380,etcd-1=http://etcd-1.etcd:2380,etcd-2=http://etcd-2.etcd:2380
          volumeMounts: [{ name: data, mountPath: /data }]
        # The image of etcd has no program that sends signals.
        - name: tools
          image: busybox:1.37
          command: [sleep, '2147483647']
      volumes: [{ name: data, emptyDir: {} }]
