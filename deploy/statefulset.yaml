# Runs three nodes of krabka, each a controller and a broker. Whenever a pod starts, an init
# container formats its volume. If the volume is formatted already, this changes nothing. The ordinal
# of the pod is the node id. docs/guide/kubernetes.md lists what to replace.
#
# Run this once, just before the first apply. The pods wait for both objects.
# After an hour, empty volumes cannot start a new cluster:
#
#   kubectl create configmap controller-founding --from-literal=until="$(date -u -d '+1 hour' +%FT%TZ)"
#   echo "SCRAM-SHA-512=[name=admin,password=$(head -c 18 /dev/urandom | base64)]" |
#     kubectl create secret generic kafka-first-users --from-file=scram=/dev/stdin
#
# The listeners ask for no login. The first user is for a SASL listener, which needs the broker's
# --config-file instead of --listen-addr and --advertised-listener.
# Gives each pod the host name that it has in --initial-controllers. A pod has this name even before
# it is ready, because a controller becomes ready only after it has reached other controllers.
apiVersion: v1
kind: Service
metadata:
  name: controller
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {app: controller}
  ports: [{name: client, port: 9092}, {name: controller, port: 9093}]
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: controller
spec:
  serviceName: controller
  replicas: 3
  podManagementPolicy: Parallel
  selector:
    matchLabels: {app: controller}
  template:
    metadata:
      labels: {app: controller}
    spec:
      terminationGracePeriodSeconds: 60
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        runAsGroup: 65532
        fsGroup: 65532
        # By default, each mount lets the group read and write every file, also the credentials.
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: {type: RuntimeDefault}
      initContainers:
        - name: format
          image: krabka-format:0.12.0
          # `kubectl describe pod` then shows why a format was refused.
          terminationMessagePolicy: FallbackToLogsOnError
          args:
            # The lowest version of krabka that the nodes run.
            - --krabka-version=1.2
            - --ignore-formatted
            # Refuses likely mistakes, such as an unexpanded variable. It never blocks a restart.
            - --strict
            - --node-id=$(ORDINAL)
            # The root of a volume may hold lost+found: use a directory below it.
            - --log-dir=/data/node
            - --cluster-id=5L6g3nShT-eMCtK--X86sw
            - --initial-controllers=0@controller-0.controller:9093:4znU-ou9Taa06bmEJxsjnw,1@controller-1.controller:9093:MvDxzVmcRsaTz33bUuRU6A,2@controller-2.controller:9093:07R5amHmR32VDA6jHkGbTA
            # Later, an empty volume only joins. Two lost volumes would otherwise start a new cluster.
            - --found-until=$(FOUND_UNTIL)
            # The pod waits until its node is listed here, as in 1@2027-01-31T12:00:00Z, which expires:
            # see "Lost volumes" in docs/guide/kubernetes.md.
            - --replaced-nodes=$(REPLACED)
            - --add-scram-file=/run/secrets/first-users/scram
          env:
            - name: FOUND_UNTIL
              valueFrom:
                configMapKeyRef: {name: controller-founding, key: until}
            - name: REPLACED
              valueFrom:
                configMapKeyRef: {name: controller-founding, key: replaced, optional: true}
            - name: ORDINAL
              valueFrom:
                fieldRef:
                  fieldPath: metadata.labels['apps.kubernetes.io/pod-index']
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          resources:
            limits: {memory: 64Mi}
          volumeMounts:
            - {name: data, mountPath: /data}
            - {name: first-users, mountPath: /run/secrets/first-users, readOnly: true}
      containers:
        - name: controller
          image: krabka:VERSION
          args:
            # The ids and the directory have to be those of the init container.
            - --broker-id=$(ORDINAL)
            - --log-dir=/data/node
            - --cluster-id=5L6g3nShT-eMCtK--X86sw
            # A controller publishes its entry as its address. Without one, it publishes the pod's
            # bare host name, which no other pod can resolve.
            - --controller-quorum-voters=0@controller-0.controller:9093,1@controller-1.controller:9093,2@controller-2.controller:9093
            # A node on a new volume replaces its old directory id in the voter set.
            - --controller-auto-join
            - --controller-bootstrap-servers=controller-0.controller:9093,controller-1.controller:9093,controller-2.controller:9093
            - --process-roles=controller,broker
            # By default, these two listen only on the loopback interface.
            - --listen-addr=0.0.0.0:9092
            - --controller-listen-addr=0.0.0.0:9093
            - --advertised-listener=$(POD).controller.$(NAMESPACE).svc:9092
          env:
            - name: ORDINAL
              valueFrom:
                fieldRef:
                  fieldPath: metadata.labels['apps.kubernetes.io/pod-index']
            - name: POD
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
            - name: NAMESPACE
              valueFrom:
                fieldRef:
                  fieldPath: metadata.namespace
          ports:
            - {name: client, containerPort: 9092}
            - {name: controller, containerPort: 9093}
            - {name: health, containerPort: 9405}
          readinessProbe:
            httpGet: {path: /readyz, port: health}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: data, mountPath: /data}
            - {name: tmp, mountPath: /tmp}
      volumes:
        - {name: tmp, emptyDir: {}}
        - name: first-users
          secret: {secretName: kafka-first-users, defaultMode: 0440}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 10Gi}
