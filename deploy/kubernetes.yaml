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
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: paxtor
  labels:
    app.kubernetes.io/name: paxtor
    app.kubernetes.io/instance: paxtor
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app: paxtor
---
apiVersion: v1
kind: Service
metadata:
  name: paxtor
  labels:
    app.kubernetes.io/name: paxtor
    app.kubernetes.io/instance: paxtor
spec:
  clusterIP: None
  publishNotReadyAddresses: true # The voters become ready only when they have found each other.
  selector:
    app: paxtor
  ports:
    - name: quorum
      port: 4700
    - name: metrics
      port: 4701
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: paxtor
  labels:
    app.kubernetes.io/name: paxtor
    app.kubernetes.io/instance: paxtor
spec:
  replicas: 3 # Never let an autoscaler change it.
  serviceName: paxtor
  podManagementPolicy: Parallel # No voter is ready before the others have started.
  updateStrategy:
    # With Parallel, a rolling update deletes a voter even while another is down. Run update-voters.sh after a change.
    type: OnDelete
    rollingUpdate: null # Removes the defaults that a StatefulSet with rolling updates has received.
  minReadySeconds: 35 # A restarted voter has a new address, and DNS may cache the old one for 30 s.
  selector:
    matchLabels:
      app: paxtor
  persistentVolumeClaimRetentionPolicy:
    whenDeleted: Retain
    whenScaled: Retain
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOncePod]
        resources:
          requests:
            storage: 4Gi
  template:
    metadata:
      labels:
        app: paxtor
        app.kubernetes.io/name: paxtor
        app.kubernetes.io/instance: paxtor
      annotations:
        prometheus.io/path: /metrics
        prometheus.io/port: "4701"
        prometheus.io/scrape: "true"
    spec:
      automountServiceAccountToken: false
      terminationGracePeriodSeconds: 30
      securityContext:
        fsGroup: 1654
        fsGroupChangePolicy: OnRootMismatch
        runAsNonRoot: true
        seccompProfile:
          type: RuntimeDefault
      # One voter per machine. On a test cluster with fewer machines, remove this.
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels:
                  app: paxtor
      topologySpreadConstraints:
        - topologyKey: topology.kubernetes.io/zone
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              app: paxtor
      containers:
        - name: paxtor
          image: paxtor:latest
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
              value: $(POD)@$(POD).paxtor
            - name: PAXTOR_QUORUM
              value: paxtor-0@paxtor-0.paxtor:4700,paxtor-1@paxtor-1.paxtor:4700,paxtor-2@paxtor-2.paxtor:4700
            - name: PAXTOR_DATA
              value: /data/paxtor # The volume itself belongs to root.
            - name: PAXTOR_SECRET_FILE
              value: /etc/paxtor/secret
            # Add this after the first start. Otherwise pods that have lost all volumes become a new cluster.
            # - name: PAXTOR_FOUND
            #   value: "false"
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
            limits:
              memory: 3Gi
            requests:
              cpu: 500m
              memory: 1Gi
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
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
            secretName: paxtor
            defaultMode: 0440
        - name: tmp
          emptyDir: {}
---
# An application with builder.AddPaxtor(). It joins as a client.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: shop
spec:
  replicas: 2
  selector:
    matchLabels:
      app: shop
  template:
    metadata:
      labels:
        app: shop
    spec:
      terminationGracePeriodSeconds: 40 # Running work has the host's 30 s.
      securityContext:
        runAsNonRoot: true
        runAsUser: 1654 # The user of Microsoft's images for .NET, most of which run as root by default.
        fsGroup: 1654
        seccompProfile:
          type: RuntimeDefault
      containers:
        - name: shop
          image: shop:latest
          env:
            - name: POD_IP
              valueFrom:
                fieldRef:
                  fieldPath: status.podIP
            - name: Paxtor__Quorum
              value: paxtor-0@paxtor-0.paxtor:4700,paxtor-1@paxtor-1.paxtor:4700,paxtor-2@paxtor-2.paxtor:4700
            - name: Paxtor__SecretFile
              value: /etc/paxtor/secret
            # Only if processes of one pod call those of another. The host name of such a pod resolves nowhere.
            - name: Paxtor__Listen
              value: "*:4702"
            - name: Paxtor__Advertise
              value: $(POD_IP):4702 # IPv4 or IPv6, as long as the port is that of Listen.
          securityContext:
            allowPrivilegeEscalation: false
            capabilities:
              drop: [ALL]
          volumeMounts:
            - name: secret
              mountPath: /etc/paxtor
              readOnly: true
      volumes:
        - name: secret
          secret:
            secretName: paxtor
            defaultMode: 0440
