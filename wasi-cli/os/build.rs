//! Stops a build for Windows with one message, instead of dozens of missing Unix items.

fn main() {
    println!("cargo::rerun-if-changed=build.rs");
    if std::env::var_os("CARGO_CFG_WINDOWS").is_some() {
        println!(
            "cargo::error=krabka-format has no native Windows build. Use its npm package, which \
             needs no compiler: see docs/guide/install.md"
        );
    }
}
