# Voters without the precautions of deploy/kubernetes.yaml, with which the tests show that each precaution is needed.
apiVersion: v1
kind: Secret
metadata:
  name: paxtor
stringData:
  secret: <what "docker run --rm paxtor secret new" prints>
---
apiVersion: v1
kind: Service
metadata:
  name: paxtor
spec:
  clusterIP: None
  publishNotReadyAddresses: true # The voters become ready only when they have found each other.
  selector:
    app: paxtor
  ports:
    - name: quorum
      port: 4700
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: paxtor
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app: paxtor
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: paxtor
spec:
  replicas: 3 # Never let an autoscaler change it.
  serviceName: paxtor
  podManagementPolicy: Parallel # No voter is ready before the others have started.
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
    spec:
      automountServiceAccountToken: false
      terminationGracePeriodSeconds: 30
      securityContext:
        runAsNonRoot: true
        fsGroup: 1654 # The group of the image's user.
        fsGroupChangePolicy: OnRootMismatch # Otherwise each start opens the voter's files to that group.
        seccompProfile:
          type: RuntimeDefault
      topologySpreadConstraints:
        - topologyKey: kubernetes.io/hostname
          maxSkew: 1
          whenUnsatisfiable: DoNotSchedule
          labelSelector:
            matchLabels:
              app: paxtor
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
          resources:
            requests:
              cpu: 500m # No limit: a throttled leader misses its heartbeats.
              memory: 1Gi
            limits:
              memory: 3Gi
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
      securityContext:
        fsGroup: 1654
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
              value: $(POD_IP):4702
          volumeMounts:
            - name: secret
              mountPath: /etc/paxtor
              readOnly: true
      volumes:
        - name: secret
          secret:
            secretName: paxtor
            defaultMode: 0440
