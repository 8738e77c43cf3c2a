#!/bin/sh
# Finishes a restore in the running cluster. `krabka-format restore plan` has written it.
# shellcheck disable=SC2016 # The programs for awk have their own variables.
set -euf
umask 077
export LC_ALL=C

usage() {
    cat <<'USAGE'
Usage: sh finish.sh --bootstrap-server HOST:PORT [--command-config FILE]
                    [--abort] [--accept-unsaved]
                    [--release TOPIC]... [--release-all]

Run it with the rights of a super user, once the nodes have started. Kafka's
tools have to be in PATH, or in KAFKA_HOME/bin. It can run at any time, and
again: each step waits for its own conditions.

  --abort           abort the transactions that an earlier run has named
  --accept-unsaved  go on even if the records of one cannot all be saved
  --release TOPIC   let deletion and compaction of this topic go on
  --release-all     the same for all topics

Exit codes: 0 done; 1 a tool has failed, or its output is not understood;
            2 wrong flags or another cluster;
            3 it needs your decision; 4 too early: run it again.
USAGE
}

# Some builds of BusyBox have no classes in tr.
say() { printf '%s\n' "$*" | tr -c '\040-\176\n' '?' | fold -s -w 80; }

# stop CODE TEXT
stop() {
    say "$2" >&2
    exit "$1"
}

read_flags() {
    server='' client='' aborts=false accepts_unsaved=false released=' '
    while [ $# -gt 0 ]; do
        case $1,$# in
        --abort,*) aborts=true ;;
        --accept-unsaved,*) accepts_unsaved=true ;;
        --release-all,*) released="$released* " ;;
        --help,* | -h,*) usage && exit ;;
        --bootstrap-server=*) server=${1#*=} ;;
        *,1) usage >&2 && exit 2 ;;
        --bootstrap-server,*) server=$2 && shift ;;
        --command-config,*) client=$2 && shift ;;
        --release,*) released="$released$2 " && shift ;;
        *) usage >&2 && exit 2 ;;
        esac
        shift
    done
    [ -n "$server" ] || { usage >&2 && exit 2; }
}

# attempt NAME ARGUMENT...: runs one of Kafka's tools, and leaves its output in $work/NAME.
attempt() {
    name=$1 flag=--command-config
    shift
    [ "$name" != console-consumer ] || flag=--consumer.config
    program=$(command -v "kafka-$name.sh" || command -v "kafka-$name") ||
        stop 2 "kafka-$name.sh is not in PATH. Set KAFKA_HOME."
    # In the locale C, Java changes the name of a group that is not ASCII.
    LC_ALL=C.UTF-8 "$program" --bootstrap-server "$server" ${client:+"$flag" "$client"} "$@" \
        </dev/null >"$work/$name" 2>"$work/errors" || return
    # This one exits with 0 after some errors.
    [ "$name" != consumer-groups ] || ! grep -q '^Error: ' "$work/errors" "$work/$name"
}

tool() { attempt "$@" || give_up; }

give_up() {
    say "$(cat "$work/errors" "$work/$name" | grep -v '^[[:space:]]*at ' | tail -n 5)" >&2
    stop 1 "kafka-$name has failed. Once all nodes run, run this script again."
}

# parse FILE PROGRAM [ARGUMENT...]: runs awk on the last tool's output, and writes $work/FILE.
# The program has to refuse each line that it does not know, since that line may be the one that matters.
parse() {
    parsed=$work/$1 rules=$2
    shift 2
    : >"$work/refused"
    awk -v refused="$work/refused" "function refuse(line) { print line >refused; exit 1 }
        $rules" "$@" "$work/$name" >"$parsed" && [ ! -s "$work/refused" ] && return
    say "This script does not understand the output of kafka-$name:" >&2
    stop 1 "$(head -n 1 "$work/refused")"
}

# parse_table HEADER ROW: writes the rows to $work/table. Both arguments have one blank between columns.
parse_table() {
    parse table '
        !NF { next }
        { $1 = $1 }
        !has_header { if ($0 != header) refuse($0); has_header = 1; next }
        $0 !~ row { refuse($0) }
        { print }
        END { if (!has_header) refuse("The table is missing.") }' header="$1" row="^$2\$"
}

# fact KIND: prints the rows of that kind, without it.
fact() { sed -n "s/^$1 //p" "$work/facts"; }

# A step that is done stays so, since the operator may change the same settings afterwards.
is_done() { [ -e "$results/$1.done" ]; }
mark_done() { : >"$results/$1.done"; }

require_this_restore() {
    tool metadata-quorum describe --status
    parse quorum '
        NF == 2 && $1 == "ClusterId:" { cluster = $2 }
        NF == 2 && $1 == "LeaderEpoch:" && $2 ~ /^[0-9]+$/ { epoch = $2 }
        END {
            if (cluster == "" || epoch == "") refuse("ClusterId or LeaderEpoch is missing.")
            print cluster, epoch
        }'
    read -r cluster epoch <"$work/quorum"
    [ "$cluster" = "$(fact cluster)" ] || stop 2 "$server belongs to another cluster than this kit."
    if ! { [ "$epoch" -ge "$(fact epoch)" ] && [ "$epoch" -lt "$(fact later-epoch)" ]; }; then
        stop 2 "This cluster does not run on the restored log of this kit."
    fi
}

# Writes the rows "topic NAME", "setting TOPIC KEY VALUE", "leader ID NAME", "unserved NAME" and "behind NAME".
describe_topics() {
    tool topics --describe
    parse cluster '
        BEGIN { FS = "\t" }
        function field(label, form,    at, value) {
            for (at = 1; at <= NF; at++) {
                if (index($at, label ": ") != 1) continue
                value = substr($at, length(label) + 3); sub(/ +$/, "", value)
                if (value ~ "^(" form ")$") return value
            }
            refuse($0)
        }
        function end_topic() { if (due > 0) refuse("Partitions of " topic " are missing.") }
        !NF { next }
        /^Topic: / {
            end_topic()
            topic = field("Topic", "[A-Za-z0-9._-]+"); due = field("PartitionCount", "[0-9]+") + 0; least = 1
            print "topic", topic
            list = field("Configs", "([a-z][^ =]*=.*)?")
            sub(/compact, *delete|delete, *compact/, "compact+delete", list)
            for (left = split(list, settings, ","); left > 0; left--) {
                # The other pieces continue a list.
                if (split(settings[left], pair, "=") != 2) continue
                if (pair[1] ~ /^(min\.insync|retention\.|m(in|ax)\.compaction\.)/ && pair[2] !~ /^-?[0-9]+$/) refuse($0)
                print "setting", topic, pair[1], pair[2]
                if (pair[1] == "min.insync.replicas") least = pair[2] + 0
            }
            next
        }
        {
            if (field("Topic", ".+") != topic "") refuse($0)
            name = topic "-" field("Partition", "[0-9]+"); leader = field("Leader", "[0-9]+|none|-1")
            due--; expected = 0; in_sync = 0; isr = "," field("Isr", "[0-9,]*") ","
            for (left = split(field("Replicas", "[0-9]+(,[0-9]+)*"), replicas, ","); left > 0; left--) {
                if (index(retired, "," replicas[left] ",")) continue
                expected++
                if (index(isr, "," replicas[left] ",")) in_sync++
            }
            if (!expected) next
            is_led = leader ~ /^[0-9]/
            if (is_led) print "leader", leader, name
            if (!is_led || (in_sync < least && in_sync < expected)) print "unserved", name
            if (in_sync < expected) print "behind", name
        }
        END { end_topic() }' retired=",$(fact retired | tr '\n' ,)"
    if [ ! -s "$work/cluster" ] && [ -n "$(fact end | head -n 1)" ]; then
        stop 4 "kafka-topics shows no topic. Check the rights of this user."
    fi
}

found() { sed -n "s/^$1 //p" "$work/cluster"; }

# wait_for_none KIND TEXT
wait_for_none() {
    count=$(found "$1" | grep -c .) || return 0
    stop 4 "Not finished: $count partitions $2, such as $(found "$1" | head -n 1). Run this script again later."
}

# configs TYPE OWNER ARGUMENT...: an empty owner is the default of all brokers.
configs() {
    type=$1 owner=--entity-default
    [ -z "$2" ] || owner=--entity-name
    entity=$2
    shift 2
    tool configs --entity-type "$type" "$owner" ${entity:+"$entity"} "$@"
}

# stored TYPE OWNER: writes its own settings to $work/stored. A deleted topic has none.
stored() {
    : >"$work/stored"
    [ "$1" != topics ] || grep -qxF "topic $2" "$work/cluster" || return 0
    configs "$1" "$2" --describe
    parse stored '
        !NF { next }
        /^(Dynamic|Default) configs for .* are:$/ || /^The .* have dynamic config\.$/ { has_title = 1; next }
        !has_title || !/^ +[^ =]+=.* sensitive=(true|false) / { refuse($0) }
        { print $1 }
        END { if (!has_title) refuse("The list of settings is missing.") }'
}

# A throttle slows every replica that is not in sync, so it comes before all waiting.
remove_throttles() {
    ! is_done throttles || return 0
    fact throttle >"$work/rows"
    while read -r kind who; do
        stored "$kind" "$who"
        keys=$(sed -n 's/^\([a-z]*\.replication\.throttled\.[a-z]*\)=.*/\1/p' "$work/stored" | tr '\n' ,)
        [ -n "$keys" ] || continue
        configs "$kind" "$who" --alter --delete-config "${keys%,}"
        say "Removed the replication throttle of ${kind%s} ${who:-defaults}."
    done <"$work/rows"
    mark_done throttles
}

restored_end() {
    awk -v topic="$1" -v number="$2" '$1 == "end" && $2 "" == topic "" && $3 == number { end = $4 }
        END { print end ? end : 0 }' "$work/facts"
}

# A coordinator may fail to end a transaction that it still lists, so those are waited for. A stale one
# aborts what had been committed.
wait_for_coordinators() {
    [ -n "$(fact open)" ] || return 0
    tool transactions list
    parse_table 'TransactionalId Coordinator ProducerId TransactionState' \
        '.+ [0-9]+ [0-9]+ (Empty|Ongoing|Prepare(Abort|Commit|EpochFence)|Complete(Abort|Commit))'
    awk '$NF ~ /^(Ongoing|Prepare)/ { print $(NF - 1) }' "$work/table" >"$work/ongoing"
    fact open >"$work/rows"
    while read -r topic partition producer start _; do
        grep -qxF "topic $topic" "$work/cluster" || continue
        [ "$start" -lt "$(restored_end "$topic" "$partition")" ] || continue
        if [ "$(fact lossy)" = true ] && ! is_done "$topic-$partition-$start-saved"; then
            save_records "$topic" "$partition" "$producer" "$start"
            say "Producer $producer had an open transaction in $topic-$partition, from offset $start. Its commit may be lost. $where"
            ! $may_go_on || mark_done "$topic-$partition-$start-saved"
        fi
        grep -qxF "$producer" "$work/ongoing" || continue
        tool transactions describe-producers "--topic=$topic" --partition "$partition"
        parse_table 'ProducerId ProducerEpoch LatestCoordinatorEpoch LastSequence LastTimestamp CurrentTransactionStartOffset' \
            '[0-9]+ -?[0-9]+ -?[0-9]+ -?[0-9]+ -?[0-9]+ ([0-9]+|None)'
        # With --quick, the plan may not have seen where the transaction begins.
        if awk -v producer="$producer" -v start="$start" '$1 "" == producer && $NF != "None" && $NF + 0 <= start + 0' \
            "$work/table" | grep -q .; then
            say "The coordinator of producer $producer will end its transaction in $topic-$partition at the timeout."
            is_waiting=true
        fi
    done <"$work/rows"
}

# last_offset TOPIC PARTITION PRODUCER: prints where that transaction ends, or else the partition.
last_offset() {
    fact open | awk -v row="$1 $2 $3 " -v last=$(($(restored_end "$1" "$2") - 1)) '
        index($0, row) == 1 && NF == 5 && $5 + 0 < last + 0 { last = $5 }
        END { print last }'
}

# save_records TOPIC PARTITION PRODUCER START: saves all records from there to the end at the restore.
# The consumer exits with 0 at a timeout, and prints no markers. So only the offsets show what it has read.
save_records() {
    saved=$results/$1-$2-$4.txt may_go_on=true
    where="Its records are in $saved."
    [ ! -e "$saved" ] || return 0
    tool console-consumer "--topic=$1" --partition "$2" --offset "$4" --isolation-level read_uncommitted \
        --max-messages $(($(restored_end "$1" "$2") - $4)) --timeout-ms 20000 \
        --property print.offset=true --property print.headers=true --property print.key=true
    sed -n '/^Offset:/,$p' "$work/console-consumer" >"$saved.new"
    tr -d '\000' <"$saved.new" | sed -n 's/^Offset:\([0-9][0-9]*\)[[:space:]].*/\1/p' >"$work/read"
    last=$(last_offset "$1" "$2" "$3")
    if [ "$(head -n 1 "$work/read")" = "$4" ] && [ "$(tail -n 1 "$work/read")" -ge "$last" ] &&
        [ "$(tail -c 1 "$work/console-consumer" | wc -l)" -eq 1 ]; then
        mv -- "$saved.new" "$saved"
        rm -f -- "$saved.partial"
        return
    fi
    # An earlier run may have read more.
    touch -- "$saved.partial"
    [ "$(wc -c <"$saved.new")" -le "$(wc -c <"$saved.partial")" ] || mv -- "$saved.new" "$saved.partial"
    rm -f -- "$saved.new"
    where="Its records are NOT saved for certain: offsets $4 to $last could not all be read."
    [ ! -s "$saved.partial" ] || where="$where The others are in $saved.partial."
    $accepts_unsaved || may_go_on=false has_unsaved=true
}

# Until it has a marker, a transaction hides all later records from read_committed consumers.
end_transactions() {
    ! is_done transactions || return 0
    is_waiting=false is_undecided=false has_unsaved=false
    wait_for_coordinators
    : >"$work/hanging"
    for broker in $(found leader | cut -d ' ' -f 1 | sort -u); do
        # A timestamp in the future makes the age of a transaction negative.
        tool transactions find-hanging --broker-id "$broker" --max-transaction-timeout=-2147483648
        parse_table 'Topic Partition ProducerId ProducerEpoch CoordinatorEpoch StartOffset LastTimestamp Duration(min)' \
            '[A-Za-z0-9._-]+ [0-9]+ [0-9]+ -?[0-9]+ -?[0-9]+ [0-9]+ -?[0-9]+ -?[0-9]+'
        # A follower may only have yet to fetch the marker.
        found "leader $broker" >"$work/led"
        awk 'NR == FNR { led[$1]; next } ($1 "-" $2) in led { print $1, $2, $3, $6 }' \
            "$work/led" "$work/table" >>"$work/hanging"
    done
    sort -u "$work/hanging" >"$work/rows"
    while read -r topic partition producer start; do
        # A later one is that of a living producer, which may have ended it just now.
        [ "$start" -lt "$(restored_end "$topic" "$partition")" ] || continue
        what="the transaction of producer $producer in $topic-$partition, from offset $start"
        save_records "$topic" "$partition" "$producer" "$start"
        if $aborts && $may_go_on && is_done "$topic-$partition-$start"; then
            tool transactions abort "--topic=$topic" --partition "$partition" --start-offset "$start"
            say "Aborted $what. $where"
        else
            say "No coordinator will end $what. $where"
            mark_done "$topic-$partition-$start"
            is_undecided=true
        fi
    done <"$work/rows"
    ! $has_unsaved || stop 3 "Not finished: some records are not saved. Run this script again. If they stay so, read them with a read_uncommitted consumer, and add --accept-unsaved."
    ! $is_undecided || stop 3 "Not finished: these transactions block read_committed consumers. An abort hides their records, even if they had been committed. Keep what you need, and run this script again with --abort."
    ! $is_waiting || stop 4 "Not finished: keep the clients stopped, and run this script again later."
    mark_done transactions
}

# The tool cannot describe such a group, which would skip records once the topic is created again.
name_groups_without_topic() {
    grep -q UnknownTopicOrPartition "$work/errors" "$work/consumer-groups" || give_up
    tool consumer-groups --list
    cp "$work/consumer-groups" "$work/names"
    while IFS= read -r group; do
        attempt consumer-groups --describe "--group=$group" || say "Group $group has offsets in a topic that is lost."
    done <"$work/names"
    stop_for_lost_topics
}

stop_for_lost_topics() {
    stop 3 "Not finished: create the lost topics again, or delete these groups. Then run this script again."
}

# Writes "KIND TOPIC PARTITION OFFSET END GROUP" for each offset beyond the end at the restore.
describe_groups() {
    attempt consumer-groups --describe --all-groups || name_groups_without_topic
    parse groups '
        NR == FNR { if ($1 == "end") ends[$2 " " $3] = $4; next }
        !NF { next }
        /^GROUP +TOPIC +PARTITION +CURRENT-OFFSET +LOG-END-OFFSET +LAG +CONSUMER-ID +HOST +CLIENT-ID *$/ {
            width = index($0, "TOPIC") - 2
            next
        }
        {
            # The name of a group may have blanks and numbers. The width counts characters, and awk bytes.
            cells = substr($0, width + 1)
            if (!width || !match(cells, / +[A-Za-z0-9._-]+ +([0-9]+ +[0-9]+|([0-9]+|-) +-) +([0-9]+|-) +(-?[0-9]+|-) +[^ ]/)) refuse($0)
            if (RSTART > 1 && substr($0, 1, width) !~ /[^ -~]/) refuse($0)
            group = substr($0, 1, width + RSTART - 1); sub(/ +$/, "", group)
            split(substr(cells, RSTART), cell, " ")
            end = ends[cell[1] " " cell[2]]
            if (cell[3] == "-" || cell[3] + 0 <= end + 0) next
            kind = cell[4] == "-" ? "absent" : cell[3] + 0 > cell[4] + 0 ? "beyond" : "passed"
            print kind, cell[1], cell[2], cell[3], end ? end : 0, group
        }' "$work/facts"
}

# A group whose offset is beyond the end skips the new records up to that offset.
reset_offsets() {
    ! is_done offsets || return 0
    describe_groups
    cp "$work/groups" "$work/before"
    grep '^beyond ' "$work/before" | cut -d ' ' -f 6- | sort -u >"$work/names"
    while IFS= read -r group; do
        while read -r kind topic partition offset end of; do
            [ "$kind $of" != "beyond $group" ] || printf '%s\n' "$topic,$partition,$end"
        done <"$work/before" >"$work/offsets.csv"
        # The second look shows whether it has worked.
        attempt consumer-groups --reset-offsets "--group=$group" --from-file "$work/offsets.csv" --execute || true
    done <"$work/names"
    [ ! -s "$work/names" ] || describe_groups
    while read -r kind topic partition offset end group; do
        at="Group $group has offset $offset in $topic-$partition"
        case $kind,$(fact clients-wait) in
        beyond,*)
            ! grep -qxF "$kind $topic $partition $offset $end $group" "$work/groups" ||
                stop 4 "Not finished: the offsets of group $group could not be set back. Stop its members, wait for their session to end, and run this script again."
            say "Set group $group back from offset $offset to $end in $topic-$partition."
            ;;
        absent,*) say "$at, which is lost, or has no leader." ;;
        passed,true) say "Warning: $at, which ended at $end. Records have been written since, and the group may have skipped them." ;;
        esac
    done <"$work/before"
    ! grep -q '^absent ' "$work/before" || stop_for_lost_topics
    mark_done offsets
}

# Before all replicas are in sync, an unclean election can erase a partition.
allow_unclean_elections() {
    ! is_done elections || return 0
    fact unclean >"$work/rows"
    while read -r change kind who; do
        stored "$kind" "$who"
        grep -qx unclean.leader.election.enable=false "$work/stored" || continue
        configs "$kind" "$who" --alter "$change"
        say "Put unclean.leader.election.enable back for ${kind%s} ${who:-defaults}."
    done <"$work/rows"
    mark_done elections
}

# A held value is 4000 and the old one in 15 digits. One that begins with 3 or 5 was not set.
release_cleanup() {
    found setting | awk '$2 ~ /^(retention\.(ms|bytes)|m(in|ax)\.compaction\.lag\.ms)$/ && length($3) == 19 {
            if ($3 ~ /^[35]0+$/) { held[$1]; unset[$1] = unset[$1] "," $2 }
            else if (sub(/^40000*/, "", $3)) { held[$1]; old[$1] = old[$1] "," $2 "=" ($3 == "" ? 0 : $3) }
        }
        END { for (topic in held) print topic, "-" old[topic], "-" unset[topic] }' | sort >"$work/rows"
    is_held=false
    while read -r topic old unset; do
        old=${old#-} unset=${unset#-}
        case $released in
        *" $topic "* | *" * "*)
            configs topics "$topic" --alter ${old:+"--add-config=${old#,}"} ${unset:+"--delete-config=${unset#,}"}
            say "Released $topic."
            ;;
        *)
            policy=$(grep -F "setting $topic cleanup.policy " "$work/cluster" | cut -d ' ' -f 4)
            own=$(printf %s "${policy:+,cleanup.policy=$policy}$old" | tr , ' ')
            say "Topic $topic is held. A release goes back to${own:- the defaults of the brokers}."
            is_held=true
            ;;
        esac
    done <"$work/rows"
    ! $is_held || say "Disks fill until these topics are released. Their settings may be outdated, and would then delete records. Correct them with kafka-configs, and run this script with --release TOPIC or --release-all. Review users and ACLs too."
}

main() {
    read_flags "$@"
    PATH=${KAFKA_HOME:+$KAFKA_HOME/bin:}$PATH:/opt/kafka/bin
    work=$(mktemp -d)
    trap 'rm -r "$work"' EXIT
    facts >"$work/facts"
    require_this_restore
    results=$(dirname -- "$0")/finish-$(fact epoch)
    mkdir -p -- "$results"
    describe_topics
    for topic in $released; do
        [ "$topic" = '*' ] || grep -qxF "topic $topic" "$work/cluster" || stop 2 "There is no topic $topic."
    done
    remove_throttles
    wait_for_none unserved "lack a leader, or enough replicas in sync"
    end_transactions
    reset_offsets
    say "Clients may run."
    release_cleanup
    wait_for_none behind "still fetch from their leaders"
    allow_unclean_elections
    $is_held || say "The restore is finished. Remove all copies of the kit: they hold keys."
}

facts() {
    cat <<'FACTS'
@FACTS@
FACTS
}

main "$@"
