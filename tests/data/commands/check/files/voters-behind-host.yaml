services:
  k1:
    image: apache/kafka:4.3.1
    volumes: ["d1:/var/lib/kafka/data"]
    ports: ["19093:9093"]
    environment:
      CLUSTER_ID: 7kX3mQ9aTnSv2LpR4wYcEg
      KAFKA_NODE_ID: 1
      KAFKA_PROCESS_ROLES: broker,controller
      KAFKA_LISTENERS: PLAINTEXT://:9092,CONTROLLER://:9093
      KAFKA_ADVERTISED_LISTENERS: PLAINTEXT://k1:9092
      KAFKA_CONTROLLER_LISTENER_NAMES: CONTROLLER
      KAFKA_CONTROLLER_QUORUM_VOTERS: 1@host.docker.internal:19093,2@host.docker.internal:29093,3@host.docker.internal:39093
      KAFKA_LOG_DIRS: /var/lib/kafka/data
  k2:
    image: apache/kafka:4.3.1
    volumes: ["d2:/var/lib/kafka/data"]
    ports: ["29093:9093"]
    environment:
      CLUSTER_ID: 7kX3mQ9aTnSv2LpR4wYcEg
      KAFKA_NODE_ID: 2
      KAFKA_PROCESS_ROLES: broker,controller
      KAFKA_LISTENERS: PLAINTEXT://:9092,CONTROLLER://:9093
      KAFKA_ADVERTISED_LISTENERS: PLAINTEXT://k2:9092
      KAFKA_CONTROLLER_LISTENER_NAMES: CONTROLLER
      KAFKA_CONTROLLER_QUORUM_VOTERS: 1@host.docker.internal:19093,2@host.docker.internal:29093,3@host.docker.internal:39093
      KAFKA_LOG_DIRS: /var/lib/kafka/data
  k3:
    image: apache/kafka:4.3.1
    volumes: ["d3:/var/lib/kafka/data"]
    ports: ["39093:9093"]
    environment:
      CLUSTER_ID: 7kX3mQ9aTnSv2LpR4wYcEg
      KAFKA_NODE_ID: 3
      KAFKA_PROCESS_ROLES: broker,controller
      KAFKA_LISTENERS: PLAINTEXT://:9092,CONTROLLER://:9093
      KAFKA_ADVERTISED_LISTENERS: PLAINTEXT://k3:9092
      KAFKA_CONTROLLER_LISTENER_NAMES: CONTROLLER
      KAFKA_CONTROLLER_QUORUM_VOTERS: 1@host.docker.internal:19093,2@host.docker.internal:29093,3@host.docker.internal:39093
      KAFKA_LOG_DIRS: /var/lib/kafka/data
volumes: {d1: , d2: , d3: }
