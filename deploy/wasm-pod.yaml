# Runs one node of Apache Kafka. Its init container is the WASI program, in crun with WasmEdge.
# docs/guide/kubernetes.md lists what to replace, and docs/reference/runtimes.md what runwasi needs.
#
# Run this once, just before the first apply. The pods wait for both objects.
# After an hour, an empty volume cannot start a new cluster:
#
#   kubectl create configmap kafka-founding --from-literal=until="$(date -u -d '+1 hour' +%FT%TZ)"
#   echo "SCRAM-SHA-512=[name=admin,password=$(head -c 18 /dev/urandom | base64)]" |
#     kubectl create secret generic kafka-users --from-file=scram=/dev/stdin
apiVersion: node.k8s.io/v1
kind: RuntimeClass
metadata:
  name: crun
handler: crun
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: kafka
data:
  server.properties: |
    process.roles=broker,controller
    log.dirs=/data/node
    controller.quorum.bootstrap.servers=kafka-0.kafka:9093
    listeners=CLIENT://:9092,CONTROLLER://:9093,INTERNAL://:9094
    listener.security.protocol.map=CLIENT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT,INTERNAL:PLAINTEXT
    controller.listener.names=CONTROLLER
    inter.broker.listener.name=INTERNAL
    sasl.enabled.mechanisms=SCRAM-SHA-512
    listener.name.client.scram-sha-512.sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required;
    offsets.topic.replication.factor=1
    transaction.state.log.replication.factor=1
    transaction.state.log.min.isr=1
    share.coordinator.state.topic.replication.factor=1
    share.coordinator.state.topic.min.isr=1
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
# Gives the pod the host name in --initial-controllers, even before it is ready.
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
  # Do not scale this: kafka-statefulset.yaml has the arguments for three nodes.
  replicas: 1
  podManagementPolicy: Parallel
  selector:
    matchLabels: {app: kafka}
  template:
    metadata:
      labels: {app: kafka}
      # crun runs an entry point that ends in .wasm in WasmEdge, and Kafka as a Linux container.
      annotations: {module.wasm.image/variant: compat-smart}
    spec:
      runtimeClassName: crun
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
          # Only this image is for crun. With the one named -wasm, the pod starts after a refusal.
          image: krabka-format-init:0.12.0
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
            # Not --standalone: with it, each further replica would start a cluster of its own.
            - --initial-controllers=0@kafka-0.kafka:9093:4znU-ou9Taa06bmEJxsjnw
            # Later, an empty volume does not start. It would otherwise serve clients an empty cluster.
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
            limits: {memory: 128Mi}
          volumeMounts:
            - {name: data, mountPath: /data}
            - {name: first-users, mountPath: /run/secrets/first-users, readOnly: true}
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
