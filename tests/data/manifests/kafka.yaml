apiVersion: v1
kind: Service
metadata: {name: nodes}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {app: kafka}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: keys}
data:
  KAFKA_PROCESS_ROLES: broker,controller
  KAFKA_LISTENERS: PLAINTEXT://:9092,CONTROLLER://:9093
  KAFKA_CONTROLLER_LISTENER_NAMES: CONTROLLER
  KAFKA_CONTROLLER_QUORUM_VOTERS: 0@kafka-0.nodes:9093,1@kafka-1.nodes:9093,2@kafka-2.nodes:9093
  KAFKA_LOG_DIRS: /data/node
---
apiVersion: v1
kind: Secret
metadata: {name: ids}
data: {cluster: cTFTaC05X0lTaWFfendHSU56UnZ5UQ==}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: kafka}
spec:
  serviceName: nodes
  replicas: 3
  podManagementPolicy: Parallel
  selector: {matchLabels: {app: kafka}}
  template:
    metadata: {labels: {app: kafka}}
    spec:
      containers:
        - name: kafka
          image: confluentinc/cp-kafka:8.0.0
          command:
            - sh
            - -ec
            - |
              export KAFKA_NODE_ID=${HOSTNAME##*-}
              exec /etc/confluent/docker/run
          envFrom: [{configMapRef: {name: keys}}]
          env:
            - name: POD
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
            - name: KAFKA_ADVERTISED_LISTENERS
              value: PLAINTEXT://$(POD).nodes:9092
            - name: CLUSTER_ID
              valueFrom: {secretKeyRef: {name: ids, key: cluster}}
          readinessProbe: {tcpSocket: {port: 9092}}
          volumeMounts: [{name: data, mountPath: /data}]
      securityContext: {fsGroup: 1000}
  volumeClaimTemplates: [{metadata: {name: data}}]
