# Makes a new cluster from the volume of one voter, when most have lost theirs for good. Read
# docs/deploy/kubernetes-operations.md first. Put in your image, the volume that is left, and the lost voters.
apiVersion: batch/v1
kind: Job
metadata:
  name: paxtor-recover
spec:
  backoffLimit: 0
  template:
    spec:
      restartPolicy: Never
      automountServiceAccountToken: false
      securityContext:
        runAsNonRoot: true
        fsGroup: 1654 # The group of the image's user.
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile:
          type: RuntimeDefault
      containers:
        - name: recover
          image: paxtor:latest
          args: [quorum, recover, --data, /data/paxtor, --lost, "paxtor-1,paxtor-2", --yes]
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          volumeMounts:
            - name: data
              mountPath: /data
            - name: tmp
              mountPath: /tmp
      volumes:
        - name: data
          persistentVolumeClaim:
            claimName: data-paxtor-0
        - name: tmp
          emptyDir: {}
