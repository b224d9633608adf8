{{- /*
A hook is no part of the release, so no upgrade, rollback or uninstall touches it: it lasts as long as the volumes, and
a rollback does not bring back a secret that was rotated.
*/ -}}
{{- if not .Values.existingSecret }}
{{- if not (lookup "v1" "Secret" .Release.Namespace (include "paxtor.name" .)) }}
apiVersion: v1
kind: Secret
metadata:
  {{- include "paxtor.metadata" . | nindent 2 }}
  annotations:
    helm.sh/hook: pre-install,pre-upgrade
data:
  secret: {{ include "paxtor.newSecret" . | b64enc }}
{{- end }}
{{- end }}
