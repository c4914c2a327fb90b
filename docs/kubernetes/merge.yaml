# Combines the shards of campaign.yaml. Fails if a shard found a violation or is missing.
apiVersion: batch/v1
kind: Job
metadata: { name: faultline-merge }
spec:
  backoffLimit: 0
  template:
    spec:
      restartPolicy: Never
      containers:
        - name: faultline
          image: faultline:0.9.0
          command: [faultline, merge, /results/shards, --out, /results/campaign]
          volumeMounts: [{ name: results, mountPath: /results }]
      volumes:
        - { name: results, persistentVolumeClaim: { claimName: faultline-results } }
