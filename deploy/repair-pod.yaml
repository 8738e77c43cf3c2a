# A shell on the volume of one node of kafka-statefulset.yaml, for `doctor`, `repair` and a restore.
# Replace kafka-0 with the name of the node's pod, and bring the program:
#
#   sed s/kafka-0/kafka-1/ repair-pod.yaml | kubectl create -f -
#   kubectl cp krabka-format repair-kafka-1:/tmp/krabka-format
#
# docs/guide/kubernetes.md and docs/guide/restore.md have the steps.
apiVersion: v1
kind: Pod
metadata:
  name: repair-kafka-0
  labels: {statefulset.kubernetes.io/pod-name: kafka-0}
spec:
  # Only one machine can mount the volume, so this pod goes where the node's pod is. If there is
  # none, it may go anywhere, because it has the label itself.
  affinity:
    podAffinity:
      requiredDuringSchedulingIgnoredDuringExecution:
        - topologyKey: kubernetes.io/hostname
          labelSelector:
            matchLabels: {statefulset.kubernetes.io/pod-name: kafka-0}
  automountServiceAccountToken: false
  terminationGracePeriodSeconds: 1
  # The user and the groups have to be those of the node.
  securityContext:
    runAsNonRoot: true
    runAsUser: 1000
    runAsGroup: 1000
    fsGroup: 1000
    fsGroupChangePolicy: OnRootMismatch
    seccompProfile: {type: RuntimeDefault}
  containers:
    - name: shell
      # Any image with sh and tar will do. The machines have this one already.
      image: apache/kafka:4.3.1
      command: [sleep, "2000000000"]
      securityContext:
        allowPrivilegeEscalation: false
        readOnlyRootFilesystem: true
        capabilities: {drop: [ALL]}
      volumeMounts:
        - {name: data, mountPath: /data}
        - {name: tmp, mountPath: /tmp}
  volumes:
    - {name: tmp, emptyDir: {}}
    - {name: data, persistentVolumeClaim: {claimName: data-kafka-0}}
