x-kafka: &kafka
  image: apache/kafka:${TAG:-4.3.1}
  env_file: kafka.env
  volumes: ["/var/lib/kafka/data"]
x-shared: &shared
  KAFKA_PROCESS_ROLES: broker,controller
  KAFKA_CONTROLLER_QUORUM_VOTERS: 1@one:9093,2@two:9093
services:
  one:
    <<: *kafka
    environment:
      <<: *shared
      KAFKA_NODE_ID: 1
      KAFKA_ADVERTISED_LISTENERS: PLAINTEXT://one:9092
  two:
    <<: *kafka
    environment:
      - KAFKA_PROCESS_ROLES=broker,controller
      - KAFKA_CONTROLLER_QUORUM_VOTERS=1@one:9093,2@two:9093
      - KAFKA_NODE_ID=${SECOND:-2}
      - KAFKA_ADVERTISED_LISTENERS=PLAINTEXT://two:9092
  topics:
    image: apache/kafka:4.3.1
    command: [
      "/opt/kafka/bin/kafka-topics.sh", "--bootstrap-server", "one:9092", "--list"
    ]
