apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  {{- include "paxtor.metadata" . | nindent 2 }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      {{- include "paxtor.selector" . | nindent 6 }}
