apiVersion: v1
kind: Service
metadata:
  {{- include "paxtor.metadata" . | nindent 2 }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true # The voters become ready only when they have found each other.
  selector:
    {{- include "paxtor.selector" . | nindent 4 }}
  ports:
    - name: quorum
      port: 4700
    - name: metrics
      port: 4701
