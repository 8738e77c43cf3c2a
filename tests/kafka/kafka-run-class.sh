#!/usr/bin/env bash
# A stand-in for the launcher of Kafka's distribution, which Maven Central does not have. It gives the
# JVM the same variables, so a broker's JMX port, heap and agents reach a tool here too.
#
#   STAND_IN_JARS=CLASS_PATH [STAND_IN_OPTIONS=JVM_OPTIONS] kafka-run-class.sh CLASS [ARGUMENT…]
#
# STAND_IN_OPTIONS has one option on each line, since a path may contain blanks.
set -eu
readonly remote=-Dcom.sun.management.jmxremote
jmx=${KAFKA_JMX_OPTS:-$remote=true $remote.authenticate=false $remote.ssl=false}
jmx+=${JMX_PORT:+ $remote.port=$JMX_PORT $remote.rmi.port=$JMX_PORT}
# The tests' jars log through slf4j-simple. Kafka's tools log warnings by default.
logging=${KAFKA_LOG4J_OPTS:--Dorg.slf4j.simpleLogger.defaultLogLevel=warn}
# Kafka puts CLASSPATH first. Here it is last, since an archive of classes needs its jars in front.
class_path=$STAND_IN_JARS${CLASSPATH:+:$CLASSPATH}
options=()
[[ -z ${STAND_IN_OPTIONS-} ]] || mapfile -t options <<<"$STAND_IN_OPTIONS"
# shellcheck disable=SC2086 # Each variable is a list of options.
exec "${JAVA_HOME:+$JAVA_HOME/bin/}java" "${options[@]}" ${KAFKA_HEAP_OPTS:--Xmx256m} $jmx $logging \
    -cp "$class_path" ${KAFKA_OPTS-} "$@"
