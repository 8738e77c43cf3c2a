//! Tests `check` on the host names and ports by which nodes and clients reach each other. Each case
//! edits a valid deployment.

use krabka_format_tests::storage::Home;

const MANIFEST: &str = include_str!("../../data/manifests/kafka.yaml");

/// One node for the clients of the machine, and a service that waits for it.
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

/// What `--strict` answers.
#[derive(Clone, Copy)]
pub(crate) enum Answer {
    Green,
    Gap(&'static str),
    Fault(&'static str),
}

use Answer::{Fault, Gap, Green};

/// Runs `sed` with `edit` on a file, and checks it with `arguments`.
#[track_caller]
pub(crate) fn assert_answer(home: &Home, edit: &str, arguments: &str, answer: Answer) {
    home.write("edit", edit);
    // The cases have as few nodes as each needs.
    let check = "krabka-format check --strict --ignore too-few-brokers";
    let script = format!("sed -i -f edit k.yaml; {check} {arguments} 2>&1");
    let ran = home.bash(&script);
    let is_right = match answer {
        Green => ran.exit == 0,
        Gap(text) => ran.exit == 4 && ran.stdout.contains(text),
        Fault(text) => matches!(ran.exit, 2 | 3) && ran.stdout.contains(text),
    };
    assert!(is_right, "{edit}: {ran:?}");
}

#[track_caller]
pub(crate) fn assert_answers(sound: &str, cases: &[(&str, Answer)]) {
    for (edit, answer) in cases {
        let home = Home::bare();
        home.write("k.yaml", sound);
        assert_answer(&home, edit, "k.yaml", *answer);
    }
}

/// The forms are those of "DNS for Services and Pods" in Kubernetes' documentation.
#[test]
fn follows_the_search_path_of_a_pod() {
    let in_prod = "s/^metadata: {/&namespace: prod, /";
    let voters = |end: &str| format!(r"{in_prod}; /VOTERS/s/\.nodes/.nodes{end}/g");
    assert_answers(
        MANIFEST,
        &[
            (&voters(""), Green),
            (&voters(".prod"), Green),
            (&voters(".prod.svc"), Green),
            (&voters(".prod.svc.cluster.local"), Green),
            (&voters(".prod.svc.cluster.local."), Green),
            (&voters("."), Gap("kafka-0.nodes.")),
            (&voters(".prod.svc.cluster"), Gap("no Service")),
            (&voters(".other"), Gap("no Service")),
            (&voters(".other.svc"), Fault("That pod's DNS name is")),
            (
                &voters(".svc.cluster.local"),
                Fault("That pod's DNS name is"),
            ),
            (
                &voters(".prod.cluster.local"),
                Fault("That pod's DNS name is"),
            ),
            (r"/VOTERS/s/\.nodes/.nodes.any.svc/g", Green),
            (
                r"/VOTERS/s/\.nodes/&.a/; /VOTERS/s/2\.nodes/&.b/",
                Gap("namespaces a and b"),
            ),
            (r"s/nodes/svc/g", Green),
            ("/publishNotReady/s/true/on/", Green),
            (
                "/publishNotReady/s/true/no/",
                Fault("publishNotReadyAddresses"),
            ),
            (
                "/^    spec:/a\\      dnsPolicy: Default",
                Gap("the cluster DNS"),
            ),
            ("/selector: .app/d", Gap("has no selector")),
            ("0,/^---/d", Gap("the Service nodes")),
        ],
    );
}

#[test]
fn trusts_the_declared_names() {
    for (edit, arguments, answer) in [
        (
            r"/VOTERS/s/\.nodes/.example.com/g",
            "",
            Gap("--outside-name"),
        ),
        (
            r"/VOTERS/s/\.nodes/.example.com/g",
            "--outside-name '*.example.com'",
            Green,
        ),
        (
            r"/VOTERS/s/\.nodes/.myexample.com/g",
            "--outside-name '*.example.com'",
            Gap("myexample"),
        ),
        (
            r"s/\.nodes/&.x.svc.corp/g",
            "--outside-name '*.svc.corp'",
            Green,
        ),
        ("/VOTERS/s/$/,7@far.example:9093/", "", Gap("voter 7")),
        (
            "/VOTERS/s/$/,7@far.example:9093/",
            "--outside-name FAR.example.",
            Green,
        ),
        ("", "--outside-name far:9093", Fault("without a port")),
    ] {
        let home = Home::bare();
        home.write("k.yaml", MANIFEST);
        assert_answer(&home, edit, &format!("{arguments} k.yaml"), answer);
    }
}

#[test]
fn a_file_that_names_other_controllers_is_no_whole_cluster() {
    let home = Home::bare();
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

/// A real broker of 4.3.1 ends if no controller listens on its only bootstrap server.
#[test]
fn compares_the_ports_of_bootstrap_servers() {
    let home = Home::bare();
    let shared = "controller.listener.names=C\nlog.dirs=/d\ncontroller.quorum.bootstrap.servers";
    let controller = "process.roles=controller\nnode.id=1\nlisteners=C://a:9093";
    home.write("c", format!("{controller}\n{shared}=a:9093\n"));
    for (server, exit, text) in [
        ("a:9093", 0, "no errors found"),
        ("a:9092", 3, "no controller listens on a:9092"),
        ("proxy:9092", 4, "the bootstrap server proxy:9092"),
    ] {
        let broker = "process.roles=broker\nnode.id=2\nlisteners=PLAINTEXT://b:9092";
        let alone = "offsets.topic.replication.factor=1";
        home.write("b", format!("{broker}\n{alone}\n{shared}={server}\n"));
        home.bash("kafka-storage check --strict b c")
            .assert_output(exit, text);
    }
}

#[test]
fn applies_only_the_namespace_of_a_kustomization() {
    let in_prod = r"/VOTERS/s/\.nodes/&.prod.svc/g";
    for (keys, answer) in [
        ("resources: [k.yaml]\nnamespace: prod", Green),
        (
            "resources: [k.yaml]\nnamespace: dev",
            Fault("That pod's DNS name is"),
        ),
        ("resources: [k.yaml]\nnamePrefix: a-", Gap("namePrefix")),
        ("resources: [k.yaml]\npatches: [{path: p}]", Gap("patches")),
        ("resources: [k.yaml]\nimages: [{name: web}]", Green),
        (
            "resources: [k.yaml]\nimages: [{name: confluentinc/cp-kafka}]",
            Gap("images"),
        ),
        ("resources: [web.yaml]\nnamePrefix: a-", Green),
    ] {
        let home = Home::bare();
        home.write("k.yaml", MANIFEST);
        let head = "apiVersion: kustomize.config.k8s.io/v1beta1\nkind: Kustomization";
        home.write("kustomization.yaml", format!("{head}\n{keys}\n"));
        assert_answer(&home, in_prod, "k.yaml kustomization.yaml", answer);
    }
}

/// The API server of Kubernetes 1.34.3 refuses each fault.
#[test]
fn refuses_selectors_and_ports_as_kubernetes_does() {
    let port = |ports: &str| format!("/image:/a\\          ports: [{ports}]");
    assert_answers(
        MANIFEST,
        &[
            (
                "/matchLabels/s/kafka/other/",
                Fault("the template lacks the label app"),
            ),
            ("/matchLabels/d", Fault("selector.matchLabels")),
            ("/apps.v1/s,apps/v1,v1,", Fault("Write apps/v1")),
            (
                "/podManagementPolicy/s/Parallel/parallel/",
                Fault("podManagementPolicy"),
            ),
            (&port("{name: kafka-internals, containerPort: 9092}"), Green),
            (
                &port("{name: kafka-controller, containerPort: 9093}"),
                Fault("at most 15"),
            ),
            (
                "/selector: .app/a\\  ports: [{port: 9092}, {port: 9093}]",
                Fault("an unnamed port"),
            ),
            (
                "/selector: .app/a\\  type: NodePort",
                Fault("clusterIP: None for a NodePort"),
            ),
            ("/clusterIP/s/None/none/", Fault("Write None")),
            (
                "/StatefulSet/s/StatefulSet/Statefulset/",
                Gap("whose kind Statefulset"),
            ),
            ("/replicas/s/3/${N}/", Gap("number of replicas")),
        ],
    );
}

#[test]
fn follows_a_service_to_the_advertised_listener() {
    let front = |spec: &str| {
        format!(
            "/VOTERS/s/,1@.*//; /replicas/s/3/1/; /name: POD$/,+1d; /value: PLAINTEXT/s/$(POD).nodes/front/\n\
             $a---\\napiVersion: v1\\nkind: Service\\nmetadata: {{name: front}}\\nspec: {{{spec}}}"
        )
    };
    let ports = |ports: &str| front(&format!("selector: {{app: kafka}}, ports: [{ports}]"));
    assert_answers(
        MANIFEST,
        &[
            (&ports("{port: 9092}"), Green),
            (&ports("{port: 9094}"), Fault("does not expose that port")),
            (
                &ports("{port: 9092, targetPort: 9094}"),
                Fault("targets port 9094"),
            ),
            (
                &ports("{port: 9092, targetPort: client}"),
                Gap("which the pod does not define"),
            ),
            (
                &front("selector: {app: other}, ports: [{port: 9092}]"),
                Fault("does not match"),
            ),
            (
                "/value: PLAINTEXT/s/9092/9094/",
                Fault("listens on port 9092"),
            ),
            (
                "/readinessProbe/s/9092/9099/",
                Fault("never marks the pod as ready"),
            ),
            ("/readinessProbe/s/tcpSocket/httpGet/", Fault("sends HTTP")),
            (
                "/readinessProbe/s/9092/9099/; /LOG_DIRS/a\\  KAFKA_JMX_PORT: '9099'",
                Green,
            ),
        ],
    );
}

/// `kafka-topics` of 4.3.1 ends with 1 at a closed port, at a controller listener, at another address
/// than the listener's, and at a listener whose advertised host or port leads nowhere.
#[test]
fn follows_published_ports_and_health_checks() {
    assert_answers(
        COMPOSE,
        &[
            ("", Green),
            (
                "/ports:/s/9092:9092/19092:9092/",
                Fault("is published on port 19092"),
            ),
            (
                "/ports:/s/9092:9092/19092:9092/; /ADVERTISED/s/:9092/:19092/",
                Green,
            ),
            ("/ports:/s/9092:9092/9092:9093/", Fault("Publish 9092:9092")),
            (
                "/ports:/s/9092:9092/9092:29092/",
                Fault("Publish 9092:9092"),
            ),
            ("/ports:/s/9092:9092/9094:9094/", Gap("is not published")),
            ("/ports:/d", Green),
            (
                "/image: app$/a\\    environment: [BOOTSTRAP_SERVERS=kafka:29092]",
                Green,
            ),
            (
                "/image: app$/a\\    environment: [BOOTSTRAP_SERVERS=kafka:9092]",
                Fault("own container"),
            ),
            (
                "/image: app$/a\\    environment: {BROKERS: 'kafka:9093'}",
                Gap("bootstraps from port 9093"),
            ),
            ("/ADVERTISED/s/localhost:9092/kafka.example.com:443/", Green),
            (
                "/ADVERTISED/s/kafka:29092/kafka:29094/",
                Fault("listens on port 29092"),
            ),
            ("/ADVERTISED/s/kafka:/kafak:/", Gap("the host kafak")),
            ("/healthcheck/s/29092/9099/", Fault("so app never starts")),
            (
                "/healthcheck/s/29092/9093/",
                Fault("the controller listener"),
            ),
            (
                "/KAFKA_LISTENERS/s,//:29092,//kafka:29092,",
                Fault("an address other than kafka"),
            ),
            (
                "/healthcheck/s/29092/9099/; /depends_on/d",
                Gap("whether the healthcheck passes"),
            ),
            ("/healthcheck/s/29092/9099 || true/", Green),
        ],
    );
}

#[test]
fn knows_the_names_that_a_compose_file_gives() {
    let address = "/image: apache/a\\    networks: {default: {ipv4_address: 172.20.0.5}}";
    assert_answers(
        COMPOSE,
        &[
            ("/VOTERS/s/kafka/172.20.0.5/", Gap("the host 172.20.0.5")),
            (&format!("/VOTERS/s/kafka/172.20.0.5/; {address}"), Green),
            ("/VOTERS/s/kafka/k.example/", Gap("the host k.example")),
            (
                "/VOTERS/s/kafka/k.example/; /image: apache/a\\    extra_hosts: ['k.example:127.0.0.1']",
                Green,
            ),
            ("/VOTERS/s/kafka/app/", Gap("not a node of this cluster")),
            (
                "/image: apache/a\\    scale: ${N}",
                Gap("number of replicas"),
            ),
        ],
    );
}

#[test]
fn finds_a_misspelt_flag_of_a_format_in_a_script() {
    let home = Home::bare();
    home.write("k.yaml", include_str!("../../../deploy/compose.yaml"));
    let edit = "s/--initial-controllers/--initial-controlers/";
    assert_answer(&home, edit, "k.yaml", Fault("Write --initial-controllers."));
}
