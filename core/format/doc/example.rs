use krabka_format_formatter::boot::{self, BootSettings};
use krabka_format_formatter::format::{self, RunOptions, Seed, Settings};
use krabka_format_formatter::memory::{MemoryFilesystem, MemoryPlatform};
use krabka_format_formatter::seed::ScramSpecification;
use krabka_format_formatter::{Error, ids::NodeId, records::ScramMechanism};

fn main() -> Result<(), Error> {
    let node_id = NodeId::new(1)?;
    let settings = Settings::new(["/data"], node_id).with_kafka_version("4.3.1".parse()?);
    let admin = ScramSpecification::new(ScramMechanism::Sha512, "admin", "pass,word")?;
    let seed = Seed::default().with_credential(admin);
    let request = settings.check()?.with_seed(seed)?;

    let disk = MemoryFilesystem::new();
    let now_ms = 1_798_761_600_000;
    let mut platform = MemoryPlatform::new(&disk, now_ms, getrandom::fill);
    format::run(&request, &RunOptions::default(), &mut platform, &mut |_| {})?;

    let paths = disk.files().into_iter().map(|file| file.path);
    assert!(paths.eq(["/data/bootstrap.checkpoint", "/data/meta.properties"]));

    let broker = BootSettings::new("/data", ["/data"], node_id);
    boot::run(&broker, &mut platform, &mut |_| {})?;
    Ok(())
}
