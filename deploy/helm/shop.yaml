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
