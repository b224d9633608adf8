{{- include "paxtor.check" . -}}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  {{- include "paxtor.metadata" . | nindent 2 }}
spec:
  replicas: {{ .Values.voters }} # Never let an autoscaler change it.
  serviceName: {{ include "paxtor.name" . | quote }}
  podManagementPolicy: Parallel # No voter is ready before the others have started.
  updateStrategy:
    {{- if eq .Values.updateStrategy "OnDelete" }}
    # With Parallel, a rolling update deletes a voter even while another is down. Run update-voters.sh after a change.
    type: OnDelete
    rollingUpdate: null # Removes the defaults that a StatefulSet with rolling updates has received.
    {{- else }}
    type: RollingUpdate
    rollingUpdate:
      partition: 0
      maxUnavailable: 1
    {{- end }}
  minReadySeconds: {{ .Values.minReadySeconds }} # A restarted voter has a new address, and DNS may cache the old one for 30 s.
  selector:
    matchLabels:
      {{- include "paxtor.selector" . | nindent 6 }}
  persistentVolumeClaimRetentionPolicy:
    whenDeleted: Retain
    whenScaled: Retain
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [{{ .Values.persistence.accessMode }}]
        {{- with .Values.persistence.storageClass }}
        storageClassName: {{ quote . }}
        {{- end }}
        resources:
          requests:
            storage: {{ .Values.persistence.size }}
  template:
    metadata:
      labels:
        {{- include "paxtor.selector" . | nindent 8 }}
        {{- include "paxtor.labels" . | nindent 8 }}
        {{- with .Values.podLabels }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
      {{- $scrape := dict "prometheus.io/scrape" "true" "prometheus.io/port" "4701" "prometheus.io/path" "/metrics" }}
      {{- with merge dict (.Values.podAnnotations | default dict) (.Values.metrics.scrapeAnnotations | empty | ternary dict $scrape) }}
      annotations:
        {{- toYaml . | nindent 8 }}
      {{- end }}
    spec:
      automountServiceAccountToken: false
      terminationGracePeriodSeconds: 30
      {{- range $key := list "imagePullSecrets" "nodeSelector" "tolerations" "priorityClassName" }}
      {{- with get $.Values $key }}
      {{- dict $key . | toYaml | nindent 6 }}
      {{- end }}
      {{- end }}
      securityContext:
        {{- toYaml .Values.podSecurityContext | nindent 8 }}
      {{- if not .Values.allowSharedMachines }}
      # One voter per machine. On a test cluster with fewer machines, remove this.
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels:
                  {{- include "paxtor.selector" . | nindent 18 }}
      {{- end }}
      topologySpreadConstraints:
        {{- if .Values.allowSharedMachines }}
        - topologyKey: kubernetes.io/hostname
          maxSkew: 1
          whenUnsatisfiable: DoNotSchedule
          nodeTaintsPolicy: Honor # Otherwise the control plane's machine counts as one that could take a voter.
          labelSelector:
            matchLabels:
              {{- include "paxtor.selector" . | nindent 14 }}
        {{- end }}
        - topologyKey: topology.kubernetes.io/zone
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              {{- include "paxtor.selector" . | nindent 14 }}
      containers:
        - name: paxtor
          image: {{ printf "%s:%s" .Values.image.repository .Values.image.tag | quote }}
          {{- with .Values.image.pullPolicy }}
          imagePullPolicy: {{ . }}
          {{- end }}
          args: [node, --health, "*:4701"]
          ports:
            - name: quorum
              containerPort: 4700
            - name: metrics # Also the probes.
              containerPort: 4701
          env:
            - name: POD
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
            - name: PAXTOR_NAME
              value: $(POD)@$(POD).{{ include "paxtor.domain" . }}
            - name: PAXTOR_QUORUM
              value: {{ include "paxtor.quorum" . }}
            - name: PAXTOR_DATA
              value: /data/paxtor # The volume itself belongs to root.
            - name: PAXTOR_SECRET_FILE
              value: /etc/paxtor/secret
            {{- if .Values.found }}
            # Add this after the first start. Otherwise pods that have lost all volumes become a new cluster.
            # - name: PAXTOR_FOUND
            #   value: "false"
            {{- else }}
            - name: PAXTOR_FOUND
              value: "false"
            {{- end }}
            {{- with .Values.extraEnv }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
          startupProbe:
            httpGet:
              path: /live
              port: 4701
            periodSeconds: 5
            timeoutSeconds: 5
            failureThreshold: 120
          livenessProbe:
            httpGet:
              path: /live
              port: 4701
            periodSeconds: 10
            timeoutSeconds: 10
            failureThreshold: 6
          readinessProbe:
            httpGet:
              path: /ready
              port: 4701
            periodSeconds: 5
            timeoutSeconds: 5
          resources: # Set no CPU limit: a throttled leader misses its heartbeats.
            {{- toYaml .Values.resources | nindent 12 }}
          securityContext:
            {{- include "paxtor.containerSecurity" . | nindent 12 }}
          volumeMounts:
            - name: data
              mountPath: /data
            - name: secret
              mountPath: /etc/paxtor
              readOnly: true
            - name: tmp
              mountPath: /tmp
      volumes:
        - name: secret
          secret:
            secretName: {{ .Values.existingSecret | default (include "paxtor.name" .) | quote }}
            defaultMode: 0440
        - name: tmp
          emptyDir: {}
