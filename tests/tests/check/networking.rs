//! Tests `check` on the host names and ports by which nodes and clients reach each other. Each case
//! edits a valid deployment with a sed script.

use krabka_format_tests::storage::KafkaHome;

use crate::support::Expected::{Error, NotChecked, Pass};
use crate::support::{assert_after_edit, assert_after_edits};

const MANIFEST: &str = include_str!("../../data/manifests/kafka.yaml");

/// One node that clients on the host can reach, and a service that waits for it.
const COMPOSE: &str = "\
services:
  kafka:
    image: apache/kafka:4.3.1
    ports: ['9092:9092']
    healthcheck: {test: /opt/kafka/bin/kafka-topics.sh --list --bootstrap-server localhost:29092}
    volumes: [/var/lib/kafka/data]
    environment:
      KAFKA_NODE_ID: 1
      KAFKA_PROCESS_ROLES: broker,controller
      KAFKA_LISTENERS: IN://:29092,OUT://:9092,CONTROLLER://:9093
      KAFKA_ADVERTISED_LISTENERS: IN://kafka:29092,OUT://localhost:9092
      KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: IN:PLAINTEXT,OUT:PLAINTEXT,CONTROLLER:PLAINTEXT
      KAFKA_INTER_BROKER_LISTENER_NAME: IN
      KAFKA_CONTROLLER_LISTENER_NAMES: CONTROLLER
      KAFKA_CONTROLLER_QUORUM_VOTERS: 1@kafka:9093
      KAFKA_LOG_DIRS: /var/lib/kafka/data
  app:
    image: app
    depends_on: {kafka: {condition: service_healthy}}
";

/// The forms are those of "DNS for Services and Pods" in Kubernetes' documentation.
#[test]
fn resolves_names_with_the_dns_search_path_of_a_pod() {
    let in_prod = "s/^metadata: {/&namespace: prod, /";
    let voters = |end: &str| format!(r"{in_prod}; /VOTERS/s/\.nodes/.nodes{end}/g");
    assert_after_edits(
        MANIFEST,
        &[
            (&voters(""), Pass),
            (&voters(".prod"), Pass),
            (&voters(".prod.svc"), Pass),
            (&voters(".prod.svc.cluster.local"), Pass),
            (&voters(".prod.svc.cluster.local."), Pass),
            (&voters("."), NotChecked("kafka-0.nodes.")),
            (&voters(".prod.svc.cluster"), NotChecked("no Service")),
            (&voters(".other"), NotChecked("no Service")),
            (&voters(".other.svc"), Error("That pod's DNS name is")),
            (
                &voters(".svc.cluster.local"),
                Error("That pod's DNS name is"),
            ),
            (
                &voters(".prod.cluster.local"),
                Error("That pod's DNS name is"),
            ),
            (r"/VOTERS/s/\.nodes/.nodes.any.svc/g", Pass),
            (
                r"/VOTERS/s/\.nodes/&.a/; /VOTERS/s/2\.nodes/&.b/",
                NotChecked("namespaces a and b"),
            ),
            (r"s/nodes/svc/g", Pass),
            ("/publishNotReady/s/true/on/", Pass),
            (
                "/publishNotReady/s/true/no/",
                Error("publishNotReadyAddresses"),
            ),
            (
                "/^    spec:/a\\      dnsPolicy: Default",
                NotChecked("the cluster DNS"),
            ),
            ("/selector: .app/d", NotChecked("has no selector")),
            ("0,/^---/d", NotChecked("the Service nodes")),
        ],
    );
}

#[test]
fn outside_name_declares_external_hosts() {
    for (edit, arguments, expected) in [
        (
            r"/VOTERS/s/\.nodes/.example.com/g",
            "",
            NotChecked("--outside-name"),
        ),
        (
            r"/VOTERS/s/\.nodes/.example.com/g",
            "--outside-name '*.example.com'",
            Pass,
        ),
        (
            r"/VOTERS/s/\.nodes/.myexample.com/g",
            "--outside-name '*.example.com'",
            NotChecked("myexample"),
        ),
        (
            r"s/\.nodes/&.x.svc.corp/g",
            "--outside-name '*.svc.corp'",
            Pass,
        ),
        (
            "/VOTERS/s/$/,7@far.example:9093/",
            "",
            NotChecked("voter 7"),
        ),
        (
            "/VOTERS/s/$/,7@far.example:9093/",
            "--outside-name FAR.example.",
            Pass,
        ),
        ("", "--outside-name far:9093", Error("without a port")),
    ] {
        let home = KafkaHome::without_jars();
        home.write("k.yaml", MANIFEST);
        assert_after_edit(&home, edit, &format!("{arguments} k.yaml"), expected);
    }
}

#[test]
fn strict_needs_the_files_of_the_other_controllers() {
    let home = KafkaHome::without_jars();
    let keys = "process.roles=controller\nnode.id=1\nlisteners=C://a:9093\nlog.dirs=/d\n\
                controller.listener.names=C\n";
    for quorum in [
        "voters=1@a:9093,2@b:9093",
        "bootstrap.servers=a:9093,b:9093",
    ] {
        home.write("p", format!("{keys}controller.quorum.{quorum}\n"));
        let check = |flags| home.bash(&format!("kafka-storage check --strict {flags} p"));
        check("").assert_output(4, "--outside-name");
        check("--each").assert_output(0, "no errors found");
        check("--outside-name b").assert_output(0, "no errors found");
    }
}

/// A Kafka 4.3.1 broker exits if no controller listens on its only bootstrap server.
#[test]
fn compares_the_ports_of_bootstrap_servers() {
    let home = KafkaHome::without_jars();
    let shared = "controller.listener.names=C\nlog.dirs=/d\ncontroller.quorum.bootstrap.servers";
    let controller = "process.roles=controller\nnode.id=1\nlisteners=C://a:9093";
    home.write("c", format!("{controller}\n{shared}=a:9093\n"));
    for (server, exit, text) in [
        ("a:9093", 0, "no errors found"),
        ("a:9092", 3, "no controller listens on a:9092"),
        ("proxy:9092", 4, "the bootstrap server proxy:9092"),
    ] {
        let broker = "process.roles=broker\nnode.id=2\nlisteners=PLAINTEXT://b:9092";
        let one_replica = "offsets.topic.replication.factor=1";
        home.write("b", format!("{broker}\n{one_replica}\n{shared}={server}\n"));
        home.bash("kafka-storage check --strict b c")
            .assert_output(exit, text);
    }
}

#[test]
fn applies_only_the_namespace_of_a_kustomization() {
    let in_prod = r"/VOTERS/s/\.nodes/&.prod.svc/g";
    for (keys, expected) in [
        ("resources: [k.yaml]\nnamespace: prod", Pass),
        (
            "resources: [k.yaml]\nnamespace: dev",
            Error("That pod's DNS name is"),
        ),
        (
            "resources: [k.yaml]\nnamePrefix: a-",
            NotChecked("namePrefix"),
        ),
        (
            "resources: [k.yaml]\npatches: [{path: p}]",
            NotChecked("patches"),
        ),
        ("resources: [k.yaml]\nimages: [{name: web}]", Pass),
        (
            "resources: [k.yaml]\nimages: [{name: confluentinc/cp-kafka}]",
            NotChecked("images"),
        ),
        ("resources: [web.yaml]\nnamePrefix: a-", Pass),
    ] {
        let home = KafkaHome::without_jars();
        home.write("k.yaml", MANIFEST);
        let head = "apiVersion: kustomize.config.k8s.io/v1beta1\nkind: Kustomization";
        home.write("kustomization.yaml", format!("{head}\n{keys}\n"));
        assert_after_edit(&home, in_prod, "k.yaml kustomization.yaml", expected);
    }
}

/// The API server of Kubernetes 1.34.3 refuses each manifest that is an `Error` here.
#[test]
fn refuses_selectors_and_ports_as_kubernetes_does() {
    let port = |ports: &str| format!("/image:/a\\          ports: [{ports}]");
    assert_after_edits(
        MANIFEST,
        &[
            (
                "/matchLabels/s/kafka/other/",
                Error("the template lacks the label app"),
            ),
            ("/matchLabels/d", Error("selector.matchLabels")),
            ("/apps.v1/s,apps/v1,v1,", Error("Write apps/v1")),
            (
                "/podManagementPolicy/s/Parallel/parallel/",
                Error("podManagementPolicy"),
            ),
            (&port("{name: kafka-internals, containerPort: 9092}"), Pass),
            (
                &port("{name: kafka-controller, containerPort: 9093}"),
                Error("at most 15"),
            ),
            (
                "/selector: .app/a\\  ports: [{port: 9092}, {port: 9093}]",
                Error("an unnamed port"),
            ),
            (
                "/selector: .app/a\\  type: NodePort",
                Error("clusterIP: None for a NodePort"),
            ),
            ("/clusterIP/s/None/none/", Error("Write None")),
            (
                "/StatefulSet/s/StatefulSet/Statefulset/",
                NotChecked("whose kind Statefulset"),
            ),
            ("/replicas/s/3/${N}/", NotChecked("number of replicas")),
        ],
    );
}

#[test]
fn follows_a_service_to_the_advertised_listener() {
    let add_service = |spec: &str| {
        format!(
            "/VOTERS/s/,1@.*//; /replicas/s/3/1/; /name: POD$/,+1d; /value: PLAINTEXT/s/$(POD).nodes/front/\n\
             $a---\\napiVersion: v1\\nkind: Service\\nmetadata: {{name: front}}\\nspec: {{{spec}}}"
        )
    };
    let ports = |ports: &str| add_service(&format!("selector: {{app: kafka}}, ports: [{ports}]"));
    assert_after_edits(
        MANIFEST,
        &[
            (&ports("{port: 9092}"), Pass),
            (&ports("{port: 9094}"), Error("does not expose that port")),
            (
                &ports("{port: 9092, targetPort: 9094}"),
                Error("targets port 9094"),
            ),
            (
                &ports("{port: 9092, targetPort: client}"),
                NotChecked("which the pod does not define"),
            ),
            (
                &add_service("selector: {app: other}, ports: [{port: 9092}]"),
                Error("does not match"),
            ),
            (
                "/value: PLAINTEXT/s/9092/9094/",
                Error("listens on port 9092"),
            ),
            (
                "/readinessProbe/s/9092/9099/",
                Error("never marks the pod as ready"),
            ),
            ("/readinessProbe/s/tcpSocket/httpGet/", Error("sends HTTP")),
            (
                "/readinessProbe/s/9092/9099/; /LOG_DIRS/a\\  KAFKA_JMX_PORT: '9099'",
                Pass,
            ),
        ],
    );
}

/// `kafka-topics` 4.3.1 exits with 1 for a closed port, a controller listener, an address that the
/// listener does not bind, and an unreachable advertised address.
#[test]
fn checks_published_ports_and_health_checks() {
    assert_after_edits(
        COMPOSE,
        &[
            ("", Pass),
            (
                "/ports:/s/9092:9092/19092:9092/",
                Error("is published on port 19092"),
            ),
            (
                "/ports:/s/9092:9092/19092:9092/; /ADVERTISED/s/:9092/:19092/",
                Pass,
            ),
            ("/ports:/s/9092:9092/9092:9093/", Error("Publish 9092:9092")),
            (
                "/ports:/s/9092:9092/9092:29092/",
                Error("Publish 9092:9092"),
            ),
            (
                "/ports:/s/9092:9092/9094:9094/",
                NotChecked("is not published"),
            ),
            ("/ports:/d", Pass),
            (
                "/image: app$/a\\    environment: [BOOTSTRAP_SERVERS=kafka:29092]",
                Pass,
            ),
            (
                "/image: app$/a\\    environment: [BOOTSTRAP_SERVERS=kafka:9092]",
                Error("own container"),
            ),
            (
                "/image: app$/a\\    environment: {BROKERS: 'kafka:9093'}",
                NotChecked("bootstraps from port 9093"),
            ),
            ("/ADVERTISED/s/localhost:9092/kafka.example.com:443/", Pass),
            (
                "/ADVERTISED/s/kafka:29092/kafka:29094/",
                Error("listens on port 29092"),
            ),
            ("/ADVERTISED/s/kafka:/kafak:/", NotChecked("the host kafak")),
            ("/healthcheck/s/29092/9099/", Error("so app never starts")),
            (
                "/healthcheck/s/29092/9093/",
                Error("the controller listener"),
            ),
            (
                "/KAFKA_LISTENERS/s,//:29092,//kafka:29092,",
                Error("an address other than kafka"),
            ),
            (
                "/healthcheck/s/29092/9099/; /depends_on/d",
                NotChecked("whether the healthcheck passes"),
            ),
            ("/healthcheck/s/29092/9099 || true/", Pass),
        ],
    );
}

#[test]
fn resolves_the_hosts_that_a_compose_file_defines() {
    let address = "/image: apache/a\\    networks: {default: {ipv4_address: 172.20.0.5}}";
    assert_after_edits(
        COMPOSE,
        &[
            (
                "/VOTERS/s/kafka/172.20.0.5/",
                NotChecked("the host 172.20.0.5"),
            ),
            (&format!("/VOTERS/s/kafka/172.20.0.5/; {address}"), Pass),
            (
                "/VOTERS/s/kafka/k.example/",
                NotChecked("the host k.example"),
            ),
            (
                "/VOTERS/s/kafka/k.example/; /image: apache/a\\    extra_hosts: ['k.example:127.0.0.1']",
                Pass,
            ),
            (
                "/VOTERS/s/kafka/app/",
                NotChecked("not a node of this cluster"),
            ),
            (
                "/image: apache/a\\    scale: ${N}",
                NotChecked("number of replicas"),
            ),
        ],
    );
}

#[test]
fn finds_a_misspelt_flag_of_a_format_in_a_script() {
    let home = KafkaHome::without_jars();
    home.write("k.yaml", include_str!("../../../deploy/compose.yaml"));
    let edit = "s/--initial-controllers/--initial-controlers/";
    assert_after_edit(&home, edit, "k.yaml", Error("Write --initial-controllers."));
}
