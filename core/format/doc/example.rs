use krabka_format_formatter::format::{self, QuorumSettings, RunOptions, Seed, Settings};
use krabka_format_formatter::memory::{MemoryFilesystem, MemoryPlatform};
use krabka_format_formatter::{Error, ids::NodeId, records::ScramMechanism, seed::ScramSpecification, voters::ControllerListener};

fn format_node(disk: &MemoryFilesystem, port: u16) -> Result<(), Error> {
    let listener = ControllerListener::new("localhost", port)?;
    let settings = Settings::new(["/data"], NodeId::new(1)?)
        .with_kafka_version("4.3.1".parse()?)
        .with_quorum(QuorumSettings::Standalone(listener));
    let admin = ScramSpecification::new(ScramMechanism::Sha512, "admin", "pass,word")?;
    let request = settings.check()?.with_seed(Seed::default().with_credential(admin))?;

    let now_ms = 1_798_761_600_000;
    let mut platform = MemoryPlatform::new(disk, now_ms, getrandom::fill);
    format::run(&request, &RunOptions::default(), &mut platform, &mut |_| {})?;
    Ok(())
}

fn main() -> Result<(), Error> {
    let disk = MemoryFilesystem::new();
    format_node(&disk, 9093)?;
    assert!(disk.files().iter().any(|file| file.path == "/data/meta.properties"));
    Ok(())
}
