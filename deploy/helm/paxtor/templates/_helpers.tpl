{{/*
The name of all objects. Unlike that of a release, a Service's name has no dots and starts with a letter, and a
StatefulSet with more than 52 characters cannot label its pods. The hash keeps the altered names apart.
*/}}
{{- define "paxtor.name" -}}
{{- $name := ternary .Release.Name (printf "%s-paxtor" .Release.Name) (contains "paxtor" .Release.Name) -}}
{{- if not (regexMatch "^[a-z][-a-z0-9]{0,51}$" $name) -}}
{{- $name = printf "paxtor-%s-%s" (.Release.Name | replace "." "-" | trunc 36) (sha256sum .Release.Name | trunc 8) -}}
{{- end -}}
{{- .Values.fullnameOverride | default $name -}}
{{- end -}}

{{/* What follows a pod's name in its host name. */}}
{{- define "paxtor.domain" -}}
{{ include "paxtor.name" . }}{{ if .Values.namespaceInNames }}.{{ .Release.Namespace }}{{ end }}
{{- end -}}

{{- define "paxtor.quorum" -}}
{{- range $i := until (int .Values.voters) -}}
{{- $pod := printf "%s-%d" (include "paxtor.name" $) $i -}}
{{ if $i }},{{ end }}{{ $pod }}@{{ $pod }}.{{ include "paxtor.domain" $ }}:4700
{{- end -}}
{{- end -}}

{{/* Kubernetes does not allow the selector of a StatefulSet to change. */}}
{{- define "paxtor.selector" -}}
app: {{ include "paxtor.name" . | quote }}
{{- end -}}

{{- define "paxtor.labels" -}}
app.kubernetes.io/name: paxtor
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- end -}}

{{- define "paxtor.metadata" -}}
name: {{ include "paxtor.name" . | quote }}
namespace: {{ .Release.Namespace | quote }}
labels:
  {{- include "paxtor.labels" . | nindent 2 }}
{{- end -}}

{{- define "paxtor.containerSecurity" -}}
allowPrivilegeEscalation: false
readOnlyRootFilesystem: true
capabilities:
  drop: [ALL]
{{- end -}}

{{/*
A secret in the format of "paxtor secret new": base64url of random bytes and the first four bytes of their SHA-256.
Templates cannot decode hex, so the six digits of the checksum are computed here. They follow the others directly,
because 45 bytes are exactly 60 digits.
*/}}
{{- define "paxtor.newSecret" -}}
{{- $random := randBytes 45 | b64dec -}}
{{- $checksum := printf "0x%s0" (sha256sum $random | trunc 8) | int64 -}}
{{- $digits := splitList "" "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_" -}}
pxs1_{{ b64enc $random | replace "+" "-" | replace "/" "_" }}
{{- range list 1073741824 16777216 262144 4096 64 1 }}{{ index $digits (mod (div $checksum .) 64) }}{{ end -}}
{{- end -}}

{{/* Refuses values that the schema cannot, and changes that would break the running voters. */}}
{{- define "paxtor.check" -}}
{{- if not (kindIs "string" .Values.image.tag) -}}
  {{- fail "image.tag is a number, so 1.10 would become 1.1. Put it in quotes, or pass it with --set-string." -}}
{{- end -}}
{{- if regexMatch "://|@|:[^/]*$" .Values.image.repository -}}
  {{- fail (printf "image.repository is '%s'. Leave out the scheme, and put the tag or TAG@DIGEST into image.tag." .Values.image.repository) -}}
{{- end -}}
{{- range $label := list "app" "app.kubernetes.io/name" "app.kubernetes.io/instance" -}}
  {{- if hasKey ($.Values.podLabels | default dict) $label -}}
    {{- fail (printf "podLabels contains '%s', which the chart sets itself. Use another label." $label) -}}
  {{- end -}}
{{- end -}}
{{- range .Values.extraEnv -}}
  {{- if has .name (list "POD" "PAXTOR_NAME" "PAXTOR_QUORUM" "PAXTOR_DATA" "PAXTOR_SECRET_FILE" "PAXTOR_FOUND") -}}
    {{- fail (printf "extraEnv contains %s, which the chart sets itself. Remove it, and see values.yaml." .name) -}}
  {{- end -}}
{{- end -}}
{{- if and .Values.updateJob.image (ne .Values.updateStrategy "OnDelete") -}}
  {{- fail "updateJob.image is set, but with RollingUpdate Kubernetes restarts the voters. Remove one of the two." -}}
{{- end -}}
{{- with lookup "apps/v1" "StatefulSet" .Release.Namespace (include "paxtor.name" .) -}}
  {{- if gt (int .spec.replicas) (int $.Values.voters) -}}
    {{- fail (printf "voters is %v, but %v are running. First remove the last ones with 'paxtor quorum set', then with 'kubectl scale'." $.Values.voters .spec.replicas) -}}
  {{- end -}}
  {{- /* An upgrade without --reuse-values forgets existingSecret. */ -}}
  {{- if not (or $.Values.existingSecret (lookup "v1" "Secret" $.Release.Namespace .metadata.name)) -}}
    {{- range .spec.template.spec.volumes -}}
      {{- if and (eq .name "secret") (ne .secret.secretName (include "paxtor.name" $)) -}}
        {{- fail (printf "A new secret would lock out the running voters and their clients. Set existingSecret to %s." .secret.secretName) -}}
      {{- end -}}
    {{- end -}}
  {{- end -}}
  {{- range (first .spec.template.spec.containers).env -}}
    {{- if and (eq .name "PAXTOR_NAME") (ne .value (printf "$(POD)@$(POD).%s" (include "paxtor.domain" $))) -}}
      {{- fail (printf "The running voters are named %s, and a voter's name cannot change. Set namespaceInNames to %t." .value (not $.Values.namespaceInNames)) -}}
    {{- end -}}
  {{- end -}}
{{- else -}}
  {{- range (lookup "apps/v1" "StatefulSet" .Release.Namespace "").items -}}
    {{- $labels := .metadata.labels | default dict -}}
    {{- if and $.Release.IsUpgrade (eq (get $labels "app.kubernetes.io/name") "paxtor") (eq (get $labels "app.kubernetes.io/instance") $.Release.Name) -}}
      {{- fail (printf "Another name would replace the running voters with an empty cluster. Set fullnameOverride to %s." .metadata.name) -}}
    {{- end -}}
  {{- end -}}
{{- end -}}
{{- end -}}
