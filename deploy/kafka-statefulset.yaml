# Runs three nodes of Apache Kafka, each a controller and a broker. Whenever a pod starts, an init
# container formats its volume. If the volume is formatted already, this changes nothing. The ordinal
# of the pod is the node id. docs/guide/kubernetes.md lists what to replace.
#
# Run this once, just before the first apply. The pods wait for both objects.
# After an hour, empty volumes cannot start a new cluster:
#
#   kubectl create configmap kafka-founding --from-literal=until="$(date -u -d '+1 hour' +%FT%TZ)"
#   echo "SCRAM-SHA-512=[name=admin,password=$(head -c 18 /dev/urandom | base64)]" |
#     kubectl create secret generic kafka-users --from-file=scram=/dev/stdin
apiVersion: v1
kind: ConfigMap
metadata:
  name: kafka
data:
  server.properties: |
    process.roles=broker,controller
    log.dirs=/data/node
    controller.quorum.bootstrap.servers=kafka-0.kafka:9093,kafka-1.kafka:9093,kafka-2.kafka:9093
    # A node on a new volume takes the place of its former self among the voters.
    controller.quorum.auto.join.enable=true
    listeners=CLIENT://:9092,CONTROLLER://:9093,INTERNAL://:9094
    listener.security.protocol.map=CLIENT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT,INTERNAL:PLAINTEXT
    controller.listener.names=CONTROLLER
    inter.broker.listener.name=INTERNAL
    sasl.enabled.mechanisms=SCRAM-SHA-512
    listener.name.client.scram-sha-512.sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required;
    default.replication.factor=3
    min.insync.replicas=2
---
# The listeners CONTROLLER and INTERNAL ask for no login, so only the nodes may reach them.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: kafka
spec:
  podSelector:
    matchLabels: {app: kafka}
  ingress:
    - ports: [{port: 9092}]
    - from: [{podSelector: {matchLabels: {app: kafka}}}]
---
# Gives each pod the host name that it has in --initial-controllers. A pod has this name even before
# it is ready, because a controller becomes ready only after it has reached other controllers.
apiVersion: v1
kind: Service
metadata:
  name: kafka
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {app: kafka}
  ports: [{name: client, port: 9092}, {name: controller, port: 9093}]
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: kafka
spec:
  serviceName: kafka
  replicas: 3
  podManagementPolicy: Parallel
  selector:
    matchLabels: {app: kafka}
  template:
    metadata:
      labels: {app: kafka}
    spec:
      terminationGracePeriodSeconds: 60
      securityContext:
        runAsNonRoot: true
        # The user of the image apache/kafka. It has to own the files of the init container.
        runAsUser: 1000
        runAsGroup: 1000
        fsGroup: 1000
        # By default, each mount lets the group read and write every file, also the credentials.
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: {type: RuntimeDefault}
      initContainers:
        - name: format
          image: krabka-format:0.12.0
          # `kubectl describe pod` then shows why a format was refused.
          terminationMessagePolicy: FallbackToLogsOnError
          args:
            # Raise this together with the tag of the Kafka image.
            - --kafka-version=4.3.1
            - --ignore-formatted
            # Refuses likely mistakes, such as an unexpanded variable. It never blocks a restart.
            - --strict
            - --node-id=$(ORDINAL)
            # The root of a volume may hold lost+found: use a directory below it.
            - --log-dir=/data/node
            - --cluster-id=4L6g3nShT-eMCtK--X86sw
            - --initial-controllers=0@kafka-0.kafka:9093:4znU-ou9Taa06bmEJxsjnw,1@kafka-1.kafka:9093:MvDxzVmcRsaTz33bUuRU6A,2@kafka-2.kafka:9093:07R5amHmR32VDA6jHkGbTA
            # Later, an empty volume only joins. Two lost volumes would otherwise start a new cluster.
            - --found-until=$(FOUND_UNTIL)
            # The pod waits until its node is listed here, as in 1@2027-01-31T12:00:00Z, which expires:
            # see "Lost volumes" in docs/guide/kubernetes.md.
            - --replaced-nodes=$(REPLACED)
            - --add-scram-file=/run/secrets/first-users/scram
          env:
            - name: FOUND_UNTIL
              valueFrom:
                configMapKeyRef: {name: kafka-founding, key: until}
            - name: REPLACED
              valueFrom:
                configMapKeyRef: {name: kafka-founding, key: replaced, optional: true}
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
        # An optional gate: the pod does not start on a disk on which the node would fail, or lose
        # data. `kubectl logs POD -c doctor` then has the remedy. `--ignore CODE` accepts a loss.
        # newer-format passes the files and records of a Kafka that is newer than this image knows.
        # - name: doctor
        #   image: krabka-format:0.12.0
        #   terminationMessagePolicy: FallbackToLogsOnError
        #   args: [doctor, "--roles=broker,controller", --ignore=newer-format, /data/node]
        #   securityContext:
        #     allowPrivilegeEscalation: false
        #     readOnlyRootFilesystem: true
        #     capabilities: {drop: [ALL]}
        #   volumeMounts:
        #     - {name: data, mountPath: /data}
      containers:
        - name: kafka
          image: apache/kafka:4.3.1
          # The default command of the image would run Kafka's formatter first.
          command: [/opt/kafka/bin/kafka-server-start.sh]
          args:
            - /config/server.properties
            - --override
            - node.id=$(ORDINAL)
            - --override
            - advertised.listeners=CLIENT://$(POD).kafka.$(NAMESPACE).svc:9092,CONTROLLER://$(POD).kafka:9093,INTERNAL://$(POD).kafka:9094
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
            # The JVM's own logs. Their default directory is on the read-only root file system.
            - {name: LOG_DIR, value: /tmp/logs}
          ports:
            - {name: client, containerPort: 9092}
            - {name: controller, containerPort: 9093}
            - {name: internal, containerPort: 9094}
          readinessProbe:
            tcpSocket: {port: client}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          resources:
            requests: {memory: 2Gi}
          volumeMounts:
            - {name: data, mountPath: /data}
            - {name: config, mountPath: /config, readOnly: true}
            - {name: tmp, mountPath: /tmp}
      volumes:
        - {name: tmp, emptyDir: {}}
        - {name: config, configMap: {name: kafka}}
        - name: first-users
          secret: {secretName: kafka-users, defaultMode: 0440}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 10Gi}
