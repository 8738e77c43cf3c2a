#!/bin/sh
# Finishes a restore in the running cluster: runs finish.jar with the installed Kafka's jars.
# For the flags, run: sh finish.sh --help
set -eu
umask 077

refuse() {
    printf '%s\n' "$1" >&2
    exit 2
}

# Removes agents, JMX, debugging, logging and memory settings. In a broker's container, these would
# use the broker's ports, log files and heap size. Options for JAAS, Kerberos and TLS stay.
client_options() {
    names='javaagent|agentlib|agentpath|verbose|XX:|Xm|Xlog|Xdebug|Xrun|Dcom\.sun\.management|Dlog4j'
    printf ' %s' "$1" | tr '\t\n' '  ' | sed -E \
        -e "s/ -($names)([^ \"']|\"[^\"]*\"|'[^']*')*//g" \
        -e "s/ (\"-($names)[^\"]*\"|'-($names)[^']*')//g" \
        -e 's/^ +//'
}

find_runner() {
    for folders in ${KAFKA_HOME:+"$KAFKA_HOME/bin"} "$PATH" /opt/kafka/bin; do
        (PATH=$folders && { command -v kafka-run-class.sh || command -v kafka-run-class; }) && return
    done
}

kit=$(CDPATH='' cd -- "$(dirname -- "$0")" && pwd)
case $kit in
*:*) refuse "Java cannot load a jar from a path with a colon. Move the kit out of $kit." ;;
esac
[ -r "$kit/finish.jar" ] ||
    refuse "Cannot read $kit/finish.jar. Copy finish.sh, finish.jar and finish.facts together."
runner=$(find_runner) || refuse "kafka-run-class.sh is not in PATH. Set KAFKA_HOME."

unset JMX_PORT KAFKA_JMX_OPTS KAFKA_DEBUG KAFKA_LOG4J_OPTS KAFKA_GC_LOG_OPTS GC_LOG_ENABLED DAEMON_MODE
for name in KAFKA_OPTS JAVA_TOOL_OPTIONS JDK_JAVA_OPTIONS _JAVA_OPTIONS OPENJ9_JAVA_OPTIONS IBM_JAVA_OPTIONS; do
    options=$(eval "client_options \"\${$name:-}\"")
    unset "$name"
    [ -z "$options" ] || export "$name=$options"
done
export KAFKA_HEAP_OPTS=-Xmx256m
export KAFKA_JVM_PERFORMANCE_OPTS='-XX:+UseSerialGC -XX:TieredStopAtLevel=1'
export CLASSPATH="$kit/finish.jar${CLASSPATH:+:$CLASSPATH}"
# In the locale C, Java corrupts arguments that are not ASCII, such as the name of a group.
export LC_ALL=C.UTF-8
exec "$runner" krabka.finish.Main "$kit" "$@"
