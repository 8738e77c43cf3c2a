//! Windows paths in a configuration, on any system. `packaging/check-windows` formats them under
//! wine.

use krabka_format_tests::combined_node::{FORMAT, STATIC, node};

/// `java.util.Properties` drops a backslash, unless it is doubled or starts an escape.
#[test]
fn strict_refuses_only_the_paths_that_kafka_misreads() {
    let dropped = Some("has a Windows path");
    for (line, warning) in [
        ("log.dirs=C:/kafka/data", None),
        ("log.dirs=C:/kafka/a,d:/kafka/b", None),
        (r"log.dirs=C:\\kafka\\data", None),
        (r"log.dirs=C\:\\Program\ Files\\d\u00e4ta", None),
        (r"log.dirs=C:\kafka\data", dropped),
        (r"log.dirs:C:\kafka", dropped),
        ("log.dirs\tC:\\kafka", dropped),
        (r"log.dirs=C:\\kafka\data", dropped),
        (r"log.dirs=C:/kafka\data", dropped),
        ("log.dirs=C:/a,\\\r\n  D:\\kafka", dropped),
        ("log.dirs=C:/a\n# was D:\\kafka", None),
        ("log.dirs=C:/a;D:/b", Some("--ignore list-as-one-value")),
    ] {
        let home = node(&[STATIC]);
        home.bash("sed -i /^log.dirs/d server.properties")
            .assert_output(0, "");
        home.write("line", line);
        let output = home.bash(&format!(
            "cat line >>server.properties; {FORMAT} --strict --dry-run"
        ));
        match warning {
            Some(text) => assert!(
                output.exit == 1 && output.stderr.contains(text),
                "{line}: {output:#?}"
            ),
            None => assert_eq!(output.exit, 0, "{line}: {output:#?}"),
        }
    }
}
