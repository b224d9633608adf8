#!/usr/bin/env bash
# Prints the plain manifest: the chart as the release "paxtor", for any namespace, and the example in shop.yaml.
# After a change of either, run: deploy/helm/manifest.sh >deploy/kubernetes.yaml
set -euo pipefail
cd "$(dirname "$0")"

voters=$(helm template paxtor paxtor --kube-version 1.29.0 --set existingSecret=paxtor,namespaceInNames=false)
cat <<'END'
# Three voters of Paxtor's quorum, and an example of an application that uses them. See docs/deploy/kubernetes.md.
# Put your secret and images into a copy first. deploy/helm/manifest.sh generates this file from the Helm chart.
# For clients in other namespaces, add the namespace to every name before the first start, as in
# paxtor-0@paxtor-0.paxtor.infra.
apiVersion: v1
kind: Secret
metadata:
  name: paxtor
stringData:
  secret: <what "docker run --rm paxtor secret new" prints>
END
# Without needless quotes, which only other release names need.
sed -E -e '/^(# Source: .*|  namespace: .*|)$/d' -e 's/"(paxtor(:latest)?)"$/\1/' <<<"$voters"
echo ---
cat shop.yaml
