//! The `services` of the jobs of GitHub Actions and GitLab CI. Each job runs containers as a compose
//! file does, so it becomes one.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_disks::config_finding::ConfigFinding;

use crate::container::yaml::Yaml;
use crate::deployment::fields::field_not_judged;

/// The variable that stands in for an expression of GitHub. Nobody sets it.
const EXPRESSION: &str = "${AN_EXPRESSION}";

/// The options of `docker create` that change nothing for the node. Each takes a value.
const HARMLESS_OPTIONS: [&str; 7] = [
    "--cpus",
    "--health-interval",
    "--health-retries",
    "--health-start-interval",
    "--health-start-period",
    "--health-timeout",
    "--restart",
];

/// The same with the keys of Compose that mean the same.
const OPTIONS: [[&str; 2]; 5] = [
    ["--hostname", "hostname"],
    ["--memory", "mem_limit"],
    ["--name", "container_name"],
    ["--user", "user"],
    ["-h", "hostname"],
];

/// The services of one job.
pub(super) struct Job {
    /// A compose file with them.
    pub(super) document: Yaml,
    /// What that file lacks of each service, by its name.
    pub(super) gaps: Vec<(String, ConfigFinding)>,
}

/// A service in the words of Compose.
#[derive(Default)]
struct Service {
    fields: Vec<(&'static str, Yaml)>,
    gaps: Vec<ConfigFinding>,
}

/// Returns the jobs with services, or `None` if the document is no pipeline.
pub(super) fn jobs(document: &Yaml, file_name: &str) -> Option<Vec<Job>> {
    if file_name.starts_with(".gitlab-ci") {
        let jobs = document.pairs().map(|(_, job)| job).chain([document]);
        let with_services = jobs.filter(|job| !job.items_at(&["services"]).is_empty());
        return Some(with_services.map(|job| of_gitlab(job, document)).collect());
    }
    if document.get("services").is_some() {
        return None;
    }
    let jobs = document.get("jobs")?.pairs();
    let services = jobs.filter_map(|(_, job)| job.at(&["services"]));
    Some(services.map(of_github).collect())
}

fn job(services: Vec<(String, &Yaml, Service)>, list: &Yaml) -> Job {
    let (mut pairs, mut gaps) = (Vec::new(), Vec::new());
    for (name, written, service) in services {
        gaps.extend(service.gaps.into_iter().map(|gap| (name.clone(), gap)));
        pairs.push((name, written.with_pairs(service.fields)));
    }
    let document = list.with_pairs([("services", list.with_pairs(pairs))]);
    Job { document, gaps }
}

fn of_github(services: &Yaml) -> Job {
    let read = |(name, written): (&str, _)| (name.into(), written, github_service(written));
    job(services.pairs().map(read).collect(), services)
}

fn github_service(written: &Yaml) -> Service {
    let mut service = Service::default();
    if written.text().is_some() {
        service.fields.push(("image", escaped(written)));
    }
    for (key, value) in written.pairs() {
        let same = ["command", "entrypoint", "image", "ports", "volumes"];
        match (key, same.into_iter().find(|name| *name == key)) {
            (_, Some(name)) => service.fields.push((name, escaped(value))),
            ("env", _) if value.is_map() => service.fields.push(("environment", escaped(value))),
            ("credentials", _) => {}
            ("options", _) => add_options(value, &mut service),
            _ => service.gaps.push(not_judged(key, value)),
        }
    }
    service
}

fn add_options(options: &Yaml, service: &mut Service) {
    let words = options.text().and_then(shlex::split);
    let mut is_known = words.is_some();
    let mut words = words.unwrap_or_default().into_iter();
    while is_known && let Some(word) = words.next() {
        let (name, value) = match word.split_once('=') {
            Some((name, value)) => (name, Some(value.into())),
            None => (word.as_str(), words.next()),
        };
        let value = escaped(&options.with_plain_text(&value.unwrap_or_default()));
        if let Some([_, key]) = OPTIONS.into_iter().find(|[option, _]| *option == name) {
            service.fields.push((key, value));
        } else if name == "--health-cmd" {
            let check = options.with_pairs([("test", value)]);
            service.fields.push(("healthcheck", check));
        } else {
            is_known = HARMLESS_OPTIONS.contains(&name);
        }
    }
    if !is_known {
        service.gaps.push(not_judged("options", options));
    }
}

/// GitHub replaces only `${{ … }}`, and Compose would replace each `$`.
fn escaped(value: &Yaml) -> Yaml {
    if value.is_map() {
        return value.with_pairs(value.pairs().map(|(key, inner)| (key, escaped(inner))));
    }
    if value.is_list() {
        return value.with_items(value.items().iter().map(escaped).collect());
    }
    let (mut text, mut rest) = (String::new(), value.text().unwrap_or_default());
    while let Some((before, after)) = rest.split_once("${{")
        && let Some((_, after)) = after.split_once("}}")
    {
        text.extend([&before.replace('$', "$$"), EXPRESSION]);
        rest = after;
    }
    text.push_str(&rest.replace('$', "$$"));
    value.with_plain_text(&text)
}

/// A service of GitLab gets the variables of the file, of its job, and its own.
fn of_gitlab(job_yaml: &Yaml, document: &Yaml) -> Job {
    let mut services: Vec<(String, &Yaml, Service)> = Vec::new();
    for written in job_yaml.items_at(&["services"]) {
        let mut service = Service::default();
        let image = written.get("name").unwrap_or(written);
        service.fields.push(("image", image.clone()));
        let levels = [document, job_yaml, written].into_iter();
        let variables = levels.filter_map(|level| level.at(&["variables"]));
        let variables = variables.flat_map(Yaml::pairs);
        let variables =
            variables.map(|(name, value)| (name, value.get("value").unwrap_or(value).clone()));
        service
            .fields
            .push(("environment", written.with_pairs(variables)));
        for (key, value) in written.pairs() {
            match key {
                "alias" | "name" | "pull_policy" | "variables" => {}
                "command" => service.fields.push(("command", value.clone())),
                "entrypoint" => service.fields.push(("entrypoint", value.clone())),
                _ => service.gaps.push(not_judged(key, value)),
            }
        }
        // These bring variables from elsewhere.
        for (level, key) in [
            (job_yaml, "extends"),
            (job_yaml, "parallel"),
            (document, "include"),
        ] {
            service
                .gaps
                .extend(level.get(key).map(|value| not_judged(key, value)));
        }
        let repository = image.text().unwrap_or_default().split([':', '@']).next();
        let of_image = repository.unwrap_or_default().replace('/', "-");
        let aliases = written
            .text_at(&["alias"])
            .unwrap_or_default()
            .split([',', ' ']);
        let names: Vec<&str> = aliases
            .filter(|name| !name.is_empty())
            .chain([&*of_image])
            .collect();
        let aliases = written.with_items(
            names
                .iter()
                .map(|name| written.with_plain_text(name))
                .collect(),
        );
        let network = written.with_pairs([("default", written.with_pairs([("aliases", aliases)]))]);
        service.fields.push(("networks", network));
        let mut name = String::from(names.first().copied().unwrap_or_default());
        if services.iter().any(|(other, ..)| *other == name) {
            name = format!("{name}-{}", services.len());
        }
        services.push((name, written, service));
    }
    job(services, job_yaml)
}

fn not_judged(key: &str, value: &Yaml) -> ConfigFinding {
    ConfigFinding::new(&value.place, field_not_judged(key))
}
