services:
  k2:
    image: apache/kafka:4.3.1
    volumes: ["d2:/var/lib/kafka/data"]
    ports: ["9092:9092"]
    environment:
      CLUSTER_ID: 7kX3mQ9aTnSv2LpR4wYcEg
      KAFKA_NODE_ID: 2
      KAFKA_PROCESS_ROLES: broker,controller
      KAFKA_LISTENERS: PLAINTEXT://:9092,CONTROLLER://:9093
      KAFKA_ADVERTISED_LISTENERS: PLAINTEXT://192.0.2.2:9092
      KAFKA_CONTROLLER_LISTENER_NAMES: CONTROLLER
      KAFKA_CONTROLLER_QUORUM_VOTERS: 1@192.0.2.1:9093,2@192.0.2.2:9093,3@192.0.2.3:9093
      KAFKA_LOG_DIRS: /var/lib/kafka/data
volumes: {d2: }
