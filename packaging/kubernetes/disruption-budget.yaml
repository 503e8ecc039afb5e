# Evicts one pod at a time, so that a majority remains, and the pod's entities have somewhere to migrate to.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: counters
spec:
  maxUnavailable: 1
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels:
      app.kubernetes.io/name: counters
