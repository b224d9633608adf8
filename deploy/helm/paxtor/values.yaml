# docs/deploy/kubernetes.md in Paxtor's repository explains the chart.

# The image that the repository's Dockerfile builds, in your registry.
image:
  repository: paxtor
  tag: latest # Quote a tag that looks like a number.
  pullPolicy: "" # Kubernetes' default for the tag.
imagePullSecrets: [] # For example [{name: registry}].

# 3, 5 or 7. Each needs a machine of its own.
voters: 3
# For test clusters with fewer machines than voters. The loss of one machine can then take the majority.
allowSharedMachines: false
# Whether voters with empty volumes bootstrap a cluster. Set it to false after the first start.
found: true
# Whether the voters' names contain the namespace, which clients in other namespaces need. It cannot be changed later.
namespaceInNames: true
# Replaces the name that all objects derive from the release. It cannot be changed later.
fullnameOverride: ""

# A Secret of yours, with the output of "paxtor secret new" under the key "secret". Without one, the chart generates it
# once. Required with "helm template" and Argo CD, which would generate another secret each time.
# Like the volumes, a generated secret survives upgrades, rollbacks and "helm uninstall".
existingSecret: ""

# OnDelete: voters restart through files/update-voters.sh, which keeps the majority.
# RollingUpdate: Kubernetes restarts them, which is known to be safe only in 1.34 with the feature gate
# MaxUnavailableStatefulSet. Do not rely on the gate in 1.37, which does not count outdated pods that are down:
# https://github.com/kubernetes/kubernetes/pull/137666
updateStrategy: OnDelete
updateJob:
  # An image with sh and kubectl. If it is set, a Job runs files/update-voters.sh after each upgrade and rollback.
  # Helm's --timeout must then allow about a minute for each voter.
  image: ""
# How long a restarted voter is ready before the next one restarts. Keep it above the time for which DNS is cached,
# which is 30 s by default.
# "kubectl drain" does not wait for it.
minReadySeconds: 35

# Kubernetes does not allow these to change later.
persistence:
  size: 4Gi
  storageClass: "" # The cluster's default.
  accessMode: ReadWriteOncePod # ReadWriteOnce for volumes without a CSI driver.

resources:
  requests:
    cpu: 500m # No limit: a throttled leader misses its heartbeats.
    memory: 1Gi # Enough for a store of 128 MiB. Raise it as the store grows, or the pod can be evicted.
  limits:
    memory: 3Gi # Enough for a full store. See "Memory of a voter" in docs/reference/limits.md before you lower it.

# Each voter serves /metrics on port 4701.
metrics:
  scrapeAnnotations: true # prometheus.io/scrape, port and path on the pods.
  # These two need the Prometheus Operator. The labels are those by which your Prometheus selects them.
  podMonitor:
    enabled: false
    interval: 15s
    labels: {}
  # The alerts cover all namespaces, so enable them in one release only.
  prometheusRule:
    enabled: false
    labels: {}

# The defaults pass the Pod Security level "restricted".
podSecurityContext:
  runAsNonRoot: true
  fsGroup: 1654 # The group of the image's user. Set it to null where the platform assigns one.
  fsGroupChangePolicy: OnRootMismatch # Otherwise each start opens the voter's files to that group.
  seccompProfile:
    type: RuntimeDefault

extraEnv: [] # Further variables of "paxtor node", as in a container's env.
podAnnotations: {}
podLabels: {}
nodeSelector: {}
tolerations: []
priorityClassName: ""
