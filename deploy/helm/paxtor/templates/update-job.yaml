{{- if .Values.updateJob.image }}
{{- $name := printf "%s-update" (include "paxtor.name" .) }}
{{- $pods := list }}
{{- range until (int .Values.voters) }}
{{- $pods = append $pods (printf "%s-%d" (include "paxtor.name" $) .) }}
{{- end }}
apiVersion: v1
kind: ServiceAccount
metadata:
  {{- include "paxtor.metadata" . | nindent 2 }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  {{- include "paxtor.metadata" . | nindent 2 }}
rules:
  - apiGroups: [apps]
    resources: [statefulsets]
    resourceNames: [{{ include "paxtor.name" . | quote }}]
    verbs: [get]
  - apiGroups: [""]
    resources: [pods]
    resourceNames: {{ toJson $pods }}
    verbs: [get]
  - apiGroups: [""]
    resources: [pods/eviction]
    resourceNames: {{ toJson $pods }}
    verbs: [create]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  {{- include "paxtor.metadata" . | nindent 2 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: {{ include "paxtor.name" . | quote }}
subjects:
  - kind: ServiceAccount
    name: {{ include "paxtor.name" . | quote }}
    namespace: {{ .Release.Namespace | quote }}
---
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "paxtor.labels" . | nindent 4 }}
  annotations:
    helm.sh/hook: post-upgrade,post-rollback
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
spec:
  backoffLimit: 0
  template:
    spec:
      restartPolicy: Never
      serviceAccountName: {{ include "paxtor.name" . | quote }}
      {{- range $key := list "imagePullSecrets" "nodeSelector" "tolerations" }}
      {{- with get $.Values $key }}
      {{- dict $key . | toYaml | nindent 6 }}
      {{- end }}
      {{- end }}
      {{- $security := deepCopy (.Values.podSecurityContext | default dict) }}
      {{- if $security.fsGroup }}
      {{- /* Such images often run as root. */}}
      {{- $security = merge $security (dict "runAsUser" $security.fsGroup) }}
      {{- end }}
      securityContext:
        {{- toYaml $security | nindent 8 }}
      containers:
        - name: update
          image: {{ quote .Values.updateJob.image }}
          command:
            - sh
            - -c
            - |
              {{- .Files.Get "files/update-voters.sh" | nindent 14 }}
            - update-voters.sh
            - {{ include "paxtor.name" . | quote }}
            - --namespace={{ .Release.Namespace }}
          env:
            - name: HOME
              value: /tmp
          resources:
            requests:
              cpu: 50m
              memory: 64Mi
            limits:
              memory: 256Mi
          securityContext:
            {{- include "paxtor.containerSecurity" . | nindent 12 }}
          volumeMounts:
            - name: tmp
              mountPath: /tmp
      volumes:
        - name: tmp
          emptyDir: {}
{{- end }}
