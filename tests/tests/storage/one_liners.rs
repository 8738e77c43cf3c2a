//! The lines with which a container derives its node id. Real bash gives the expected values.

use krabka_format_tests::storage::Home;
use serde_json::json;

/// Each sets `ID`.
const FOLLOWED: [&str; 37] = [
    "A=${POD##*-} ID=1${POD##*-}",
    "ID=${HOSTNAME##*-}",
    "ID=${POD##*-}",
    "ID=\"${HOSTNAME#my-kafka-}\"",
    "ID=${HOSTNAME#*-}",
    "ID=${HOSTNAME%-*}",
    "ID=${HOSTNAME%%-*}",
    "ID=${HOSTNAME: -1}",
    "ID=${HOSTNAME:9}",
    "ID=${HOSTNAME:3:5}",
    "ID=${HOSTNAME//[^0-9]/}",
    "ID=${HOSTNAME/my-kafka-/}",
    "ID=${NOT_SET-7}${POD:-8}",
    "ID=$((${HOSTNAME##*-} + 100))",
    "N=${HOSTNAME##*-}; ID=$(( (N + 1) * 2 - N % 5 ))",
    "ID=$(expr ${HOSTNAME##*-} + 1)",
    "ID=$(hostname | awk -F'-' '{print $NF}')",
    "ID=`hostname -s | awk -F - '{ print $3 + 1 }'`",
    "ID=$(echo $HOSTNAME | rev | cut -d'-' -f1 | rev)",
    "ID=$(echo \"$POD\" | cut -f 3 -d -)",
    "ID=$(echo $HOSTNAME | cut -d. -f2)",
    "ID=$(hostname | sed 's/.*-//')",
    "ID=$(hostname | sed -E 's/^.*-([0-9]+)$/\\1/')",
    "ID=$(hostname | sed -e 's/.*-\\([0-9]*\\)/1\\1/')",
    "ID=$(hostname | sed 's/[^0-9]//g')",
    "ID=$(hostname | grep -o '[0-9]*$')",
    "ID=$(hostname | grep -oE '[[:digit:]]+' | tail -1)",
    "ID=$(hostname | tr -dc 0-9)",
    "[[ $(hostname) =~ -([0-9]+)$ ]] || exit 1\nID=${BASH_REMATCH[1]}",
    "if [[ $POD =~ x([0-9]+) ]]; then ID=1; elif [ \"$POD\" = a ]; then ID=2; else ID=3; fi",
    "ID=1; [ -z \"$POD\" ] && ID=2 || ID=4",
    "ID=1; if ! [ ${POD##*-} -eq 12 ]; then if true; then ID=2; fi; ID=3; fi",
    "set -euo pipefail # 'a\nA=5 && \\\n  echo \"A=$A\" >&2 &&\n  ID=$A",
    "ID=1; unset ID; ID=${ID-6}",
    "ID='$POD'\"\\$POD\"\\$POD",
    "if [ -f /none ]; then echo 'fi; ID=2'; fi; ID=9",
    "cat <<EOF >/dev/null\nID=2\nEOF\nID=${ID-3}",
];

/// The result depends on what the files do not show, or on what is not followed.
const NOT_FOLLOWED: [&str; 8] = [
    "A=1; A=2 ID=$A",
    "ID=$(cat /id)",
    "ID=x; if [ -f /a ]; then ID=2; fi",
    "ID=x; [ -f /a ] || ID=2",
    "ID=x; for n in 1 2; do ID=$n; done",
    "ID=$(hostname | grep -o '[a-z]')",
    "ID=$(hostname | sed -E 's/(a|b)*//')",
    "ID=${OF_THE_IMAGE}",
];

/// Returns the message on the value of `ID`, which is no number with an `x` before it.
fn answer(home: &Home, lines: &str) -> String {
    let script = format!("{lines}\nexport KAFKA_NUM_PARTITIONS=x$ID\nexec /etc/kafka/docker/run");
    let container = json!({
        "image": "apache/kafka:4.3.1",
        "command": ["bash", "-c", script.replace("$$", "$$$$")],
        "env": [{"name": "POD", "valueFrom": {"fieldRef": {"fieldPath": "metadata.name"}}}],
    });
    let pod = json!({
        "apiVersion": "v1",
        "kind": "Pod",
        "metadata": {"name": "my-kafka-12"},
        "spec": {"containers": [container]},
    });
    home.write("pod.json", format!("{pod:#}"));
    home.bash("krabka-format check pod.json").stderr
}

#[test]
fn derives_what_bash_derives() {
    let home = Home::bare();
    for lines in FOLLOWED {
        let host = "HOSTNAME=my-kafka-12; POD=$HOSTNAME; hostname() { echo $HOSTNAME; }";
        let real = home.bash(&format!("{host}\n{lines}\nprintf %s \"$ID\""));
        assert!(real.exit == 0 && !real.stdout.is_empty(), "{real:?}");
        let expected = format!("value x{} for configuration num.partitions", real.stdout);
        let answer = answer(&home, lines);
        assert!(answer.contains(&expected), "{lines}\n{expected}\n{answer}");
    }
}

#[test]
fn guesses_no_value() {
    let home = Home::bare();
    for lines in NOT_FOLLOWED {
        let answer = answer(&home, lines);
        let expected = "the value of num.partitions is not known";
        assert!(answer.contains(expected), "{lines}\n{answer}");
    }
}
