//! Converts the `services` of GitHub Actions and GitLab CI jobs to compose documents, so that the
//! Compose rules apply to them.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use krabka_format_formatter::internal::diagnostics::Diagnostic;

use crate::container::yaml::Yaml;
use crate::deployment::fields::field_not_checked;

/// Replaces a GitHub `${{ … }}` expression. The variable is never set, so the value is unknown.
const EXPRESSION_PLACEHOLDER: &str = "${AN_EXPRESSION}";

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

/// The options of `docker create` that are converted, each with its Compose key.
const CONVERTED_OPTIONS: [[&str; 2]; 5] = [
    ["--hostname", "hostname"],
    ["--memory", "mem_limit"],
    ["--name", "container_name"],
    ["--user", "user"],
    ["-h", "hostname"],
];

/// The services of one job.
pub(super) struct Job {
    /// The equivalent compose document.
    pub(super) document: Yaml,
    /// The notes for the fields that were not converted, each with the name of its service.
    pub(super) not_checked_notes: Vec<(String, Diagnostic)>,
}

/// A CI service, converted to Compose fields.
#[derive(Default)]
struct ConvertedService {
    fields: Vec<(&'static str, Yaml)>,
    not_checked_notes: Vec<Diagnostic>,
}

struct JobService<'a> {
    name: String,
    /// The definition in the pipeline file.
    original: &'a Yaml,
    service: ConvertedService,
}

/// Returns the jobs that have services, or `None` if the document is not a CI pipeline.
pub(super) fn jobs(document: &Yaml, file_name: &str) -> Option<Vec<Job>> {
    if file_name.starts_with(".gitlab-ci") {
        let jobs = document.pairs().map(|(_, job)| job).chain([document]);
        let with_services = jobs.filter(|job| !job.items_at(&["services"]).is_empty());
        return Some(with_services.map(|job| gitlab_job(job, document)).collect());
    }
    if document.get("services").is_some() {
        return None;
    }
    let jobs = document.get("jobs")?.pairs();
    let services = jobs.filter_map(|(_, job)| job.at(&["services"]));
    Some(services.map(github_job).collect())
}

fn build_job(services: Vec<JobService<'_>>, list: &Yaml) -> Job {
    let mut pairs = Vec::new();
    let mut not_checked_notes = Vec::new();
    for JobService {
        name,
        original,
        service,
    } in services
    {
        not_checked_notes.extend(
            service
                .not_checked_notes
                .into_iter()
                .map(|not_checked| (name.clone(), not_checked)),
        );
        pairs.push((name, original.with_pairs(service.fields)));
    }
    let document = list.with_pairs([("services", list.with_pairs(pairs))]);
    Job {
        document,
        not_checked_notes,
    }
}

fn github_job(services: &Yaml) -> Job {
    let read = |(name, original): (&str, _)| JobService {
        name: name.into(),
        original,
        service: github_service(original),
    };
    build_job(services.pairs().map(read).collect(), services)
}

fn github_service(original: &Yaml) -> ConvertedService {
    let mut service = ConvertedService::default();
    if original.text().is_some() {
        service.fields.push(("image", escape_for_compose(original)));
    }
    for (key, value) in original.pairs() {
        let same_in_compose = ["command", "entrypoint", "image", "ports", "volumes"];
        match (key, same_in_compose.into_iter().find(|name| *name == key)) {
            (_, Some(name)) => service.fields.push((name, escape_for_compose(value))),
            ("env", _) if value.is_map() => service
                .fields
                .push(("environment", escape_for_compose(value))),
            ("credentials", _) => {}
            ("options", _) => add_options(value, &mut service),
            _ => service.not_checked_notes.push(unchecked_field(key, value)),
        }
    }
    service
}

fn add_options(options: &Yaml, service: &mut ConvertedService) {
    let words = options.text().and_then(shlex::split);
    let mut is_known = words.is_some();
    let mut words = words.unwrap_or_default().into_iter();
    while is_known && let Some(word) = words.next() {
        let (name, value) = match word.split_once('=') {
            Some((name, value)) => (name, Some(value.into())),
            None => (word.as_str(), words.next()),
        };
        let value = escape_for_compose(&options.with_plain_text(&value.unwrap_or_default()));
        if let Some([_, key]) = CONVERTED_OPTIONS
            .into_iter()
            .find(|[option, _]| *option == name)
        {
            service.fields.push((key, value));
        } else if name == "--health-cmd" {
            let check = options.with_pairs([("test", value)]);
            service.fields.push(("healthcheck", check));
        } else {
            is_known = HARMLESS_OPTIONS.contains(&name);
        }
    }
    if !is_known {
        service
            .not_checked_notes
            .push(unchecked_field("options", options));
    }
}

/// Escapes a value for Compose, which expands every `$`, whereas GitHub expands only `${{ … }}`.
fn escape_for_compose(value: &Yaml) -> Yaml {
    if value.is_map() {
        return value.with_pairs(
            value
                .pairs()
                .map(|(key, inner)| (key, escape_for_compose(inner))),
        );
    }
    if value.is_list() {
        return value.with_items(value.items().iter().map(escape_for_compose).collect());
    }
    let mut text = String::new();
    let mut rest = value.text().unwrap_or_default();
    while let Some((before, after)) = rest.split_once("${{")
        && let Some((_, after)) = after.split_once("}}")
    {
        text.extend([&before.replace('$', "$$"), EXPRESSION_PLACEHOLDER]);
        rest = after;
    }
    text.push_str(&rest.replace('$', "$$"));
    value.with_plain_text(&text)
}

/// Converts a GitLab job. A service inherits the variables of the file and of its job.
fn gitlab_job(job_yaml: &Yaml, document: &Yaml) -> Job {
    let mut services: Vec<JobService<'_>> = Vec::new();
    for original in job_yaml.items_at(&["services"]) {
        let mut service = ConvertedService::default();
        let image = original.get("name").unwrap_or(original);
        service.fields.push(("image", image.clone()));
        let levels = [document, job_yaml, original].into_iter();
        let variables = levels.filter_map(|level| level.at(&["variables"]));
        let variables = variables.flat_map(Yaml::pairs);
        let variables =
            variables.map(|(name, value)| (name, value.get("value").unwrap_or(value).clone()));
        service
            .fields
            .push(("environment", original.with_pairs(variables)));
        for (key, value) in original.pairs() {
            match key {
                "alias" | "name" | "pull_policy" | "variables" => {}
                "command" => service.fields.push(("command", value.clone())),
                "entrypoint" => service.fields.push(("entrypoint", value.clone())),
                _ => service.not_checked_notes.push(unchecked_field(key, value)),
            }
        }
        // These keys may add variables that are defined elsewhere.
        for (level, key) in [
            (job_yaml, "extends"),
            (job_yaml, "parallel"),
            (document, "include"),
        ] {
            service
                .not_checked_notes
                .extend(level.get(key).map(|value| unchecked_field(key, value)));
        }
        let repository = image.text().unwrap_or_default().split([':', '@']).next();
        let default_alias = repository.unwrap_or_default().replace('/', "-");
        let aliases = original
            .text_at(&["alias"])
            .unwrap_or_default()
            .split([',', ' ']);
        let names: Vec<&str> = aliases
            .filter(|name| !name.is_empty())
            .chain([&*default_alias])
            .collect();
        let aliases = original.with_items(
            names
                .iter()
                .map(|name| original.with_plain_text(name))
                .collect(),
        );
        let network =
            original.with_pairs([("default", original.with_pairs([("aliases", aliases)]))]);
        service.fields.push(("networks", network));
        let mut name = String::from(names.first().copied().unwrap_or_default());
        if services.iter().any(|other| other.name == name) {
            name = format!("{name}-{}", services.len());
        }
        services.push(JobService {
            name,
            original,
            service,
        });
    }
    build_job(services, job_yaml)
}

fn unchecked_field(key: &str, value: &Yaml) -> Diagnostic {
    field_not_checked(key).at(&value.place)
}
