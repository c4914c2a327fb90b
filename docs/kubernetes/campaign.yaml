# Explores 400 seeds in four shards.
apiVersion: batch/v1
kind: Job
metadata: { name: faultline-campaign }
spec:
  completionMode: Indexed
  completions: 4
  parallelism: 4
  # A shard that finds a violation is not retried, and does not stop the other shards.
  backoffLimitPerIndex: 0
  template:
    spec:
      restartPolicy: Never
      containers:
        - name: faultline
          image: faultline:0.9.0
          # The number after `auto/` must equal `completions`, and `--jobs` should equal the CPU request.
          command:
            - sh
            - -c
            - exec faultline explore raft-kv --seeds 400 --seed 1 --shard auto/4 --jobs 1 --out /results/shards/$JOB_COMPLETION_INDEX
          resources: { requests: { cpu: '1', memory: 512Mi } }
          volumeMounts: [{ name: results, mountPath: /results }]
      volumes:
        - { name: results, persistentVolumeClaim: { claimName: faultline-results } }
