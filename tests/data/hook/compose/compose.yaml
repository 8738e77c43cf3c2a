services:
  bus:
    image: apache/kafka:4.3.1
    env_file: kafka.env
    environment:
      CLUSTER_ID: 5kuNIq8wTbqqiQcdh3DMsg
      KAFKA_NODE_ID: ${NODE_ID}
      KAFKA_PROCESS_ROLES: broker,controller
      KAFKA_LISTENERS: PLAINTEXT://:9092,CONTROLLER://:9093
      KAFKA_ADVERTISED_LISTENERS: PLAINTEXT://bus:9092
      KAFKA_CONTROLLER_QUORUM_VOTERS: 1@bus:9093
      KAFKA_LOG_DIRS: /var/lib/kafka/data
    volumes: ["data:/var/lib/kafka/data"]
volumes:
  data:
