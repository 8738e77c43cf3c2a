//! Runs `doctor` in the directory of a case, and simulates a running node.

use std::process::{Command, Stdio};

use serde_json::Value;

use crate::forms::{Form, Run};
use crate::suite::Context;

/// The forms that can see permissions and locks, which third-party WASI runtimes hide.
pub const HOST_FORMS: [Form; 2] = [Form::Native, Form::Sandboxed];

/// The directory into which a repair moves files.
pub const ASIDE: &str = "__cluster_metadata-999";

/// Runs `doctor` in the directory of the case, which is preopened for WASI runtimes.
pub fn doctor(context: &Context, arguments: &[&str]) -> Run {
    let invocation = context.invocation(&[&["doctor"], arguments].concat());
    invocation.preopened(context.dir(), ".").run()
}

/// Runs `doctor --json`, and asserts that the JSON contains the exit code.
pub fn json(context: &Context, arguments: &[&str]) -> Value {
    let run = doctor(context, &[&["--json"], arguments].concat());
    let diagnosis: Value = serde_json::from_str(&run.stdout).unwrap_or_else(|_| panic!("{run}"));
    let code = diagnosis["exitCode"].as_i64().expect("a number");
    run.assert_code(code.try_into().expect("an exit code"));
    diagnosis
}

/// Returns the findings in the output of `doctor --json`.
pub fn findings(diagnosis: &Value) -> &[Value] {
    diagnosis["findings"].as_array().expect("an array")
}

/// Calls a function while another process holds the `.lock` files of `d1` and `d2`, as Kafka does.
pub fn while_running<T>(context: &Context, call: impl FnOnce() -> T) -> T {
    let lock_script = "import fcntl,sys; all=[open(d+'/.lock','w') for d in ('d1','d2')]; \
                [fcntl.lockf(f,fcntl.LOCK_EX) for f in all]; print(flush=True); sys.stdin.read()";
    let mut node = Command::new("python3");
    node.args(["-c", lock_script]).current_dir(context.dir());
    let mut node = node
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .spawn()
        .expect("python3 starts");
    std::io::Read::read_exact(node.stdout.as_mut().unwrap(), &mut [0]).expect("the locks are held");
    let result = call();
    node.wait().expect("python3 exits when stdin closes");
    result
}
