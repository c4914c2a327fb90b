# Keeps run folders after their pods have ended. The pods of a campaign write to the volume at the same time.
apiVersion: v1
kind: PersistentVolumeClaim
metadata: { name: faultline-results }
spec:
  accessModes: [ReadWriteMany]
  resources: { requests: { storage: 5Gi } }
