//! The names that the DNS of a cluster gives to Services and pods.

use alloc::collections::BTreeMap;
use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use super::objects::{Kind, Lookup, MOST_WITH_NAME, Object, Objects};
use super::workload::{Pod, Workload};
use crate::containers::network::{Found, Network, Placement};
use crate::containers::yaml::Yaml;
use crate::problems::Problem;
use crate::problems::configuration::kubernetes as problem;

/// What a host stands for.
#[derive(Clone, Copy)]
pub(super) enum Name<'a> {
    /// A name of the pod itself, which is in its `/etc/hosts`.
    Own,
    /// The name of a pod under the Service of its workload.
    Pod(Pod<'a>),
    Service(&'a Object),
    NoSuchReplica,
    /// It begins like the name of a pod or a Service, but is none.
    Unlikely,
    Outside,
}

/// The pods that a Service leads to.
pub(super) enum Selected<'a> {
    None,
    One(Pod<'a>),
    Several,
    /// Its endpoints are not pods of the files.
    Outside,
}

pub(super) struct Names<'a> {
    pub(super) objects: &'a Objects,
    pub(super) workloads: &'a [Workload<'a>],
    /// The workloads by the names of their pods. That of a `StatefulSet` lacks the ordinal.
    by_pod_name: BTreeMap<&'a str, Vec<&'a Workload<'a>>>,
    by_label: BTreeMap<[&'a str; 2], Vec<&'a Workload<'a>>>,
    pub(super) has_services: bool,
}

pub(super) fn is_headless(service: &Object) -> bool {
    service.yaml.text_at(&["spec", "clusterIP"]) == Some("None")
}

impl<'a> Names<'a> {
    pub(super) fn new(objects: &'a Objects, workloads: &'a [Workload<'a>]) -> Self {
        let mut names = Self {
            objects,
            workloads,
            by_pod_name: BTreeMap::new(),
            by_label: BTreeMap::new(),
            has_services: objects.of_kind(Kind::Service).next().is_some(),
        };
        for workload in workloads {
            let name = if workload.is_stateful {
                Some(workload.object.name.as_str())
            } else {
                workload.spec.text_at(&["hostname"])
            };
            if let Some(name) = name {
                names.by_pod_name.entry(name).or_default().push(workload);
            }
            for (label, value) in workload.labels() {
                let label = [label, value.text().unwrap_or_default()];
                names.by_label.entry(label).or_default().push(workload);
            }
        }
        names
    }

    /// Returns the pod of a container.
    pub(super) fn pod_of(&self, placement: &Placement) -> Option<Pod<'a>> {
        Some(self.workloads.get(placement.number)?.pod(placement.replica))
    }

    /// Resolves `[POD.]SERVICE[.NAMESPACE[.svc[.DOMAIN]]]`, as the search path of a pod does.
    pub(super) fn resolve(&self, from: Pod<'a>, host: &str) -> Name<'a> {
        let own = from.host();
        if [own.name, own.full_name]
            .iter()
            .any(|it| it.known() == Some(host))
        {
            return Name::Own;
        }
        // The pod's `/etc/hosts` comes before the DNS.
        let aliases = from.workload.spec.items_at(&["hostAliases"]).iter();
        let mut aliases = aliases.flat_map(|alias| alias.items_at(&["hostnames"]));
        if aliases.any(|alias| alias.text() == Some(host)) {
            return Name::Outside;
        }
        let labels = host.trim_end_matches('.').split('.');
        let labels: Vec<&str> = labels.take_while(|label| *label != "svc").collect();
        let namespace = from.workload.object.namespace.as_deref();
        let user = from.workload.object;
        let service =
            |name, namespace| match self.objects.find(Kind::Service, name, namespace, user) {
                Lookup::Found(service) => Some(Name::Service(service)),
                Lookup::Ambiguous => Some(Name::Outside),
                Lookup::Missing => None,
            };
        let is_full = host.contains(".svc");
        let found = match *labels {
            [name] => service(name, namespace),
            [name, namespace] if is_full => service(name, Some(namespace)),
            [first, second] => {
                let of_pod = self.pod(first, Some(second), namespace, user);
                of_pod.or_else(|| service(first, Some(second)))
            }
            [pod, name, namespace] => self.pod(pod, Some(name), Some(namespace), user),
            _ => None,
        };
        let spec = from.workload.spec;
        let has_other_names = ["hostAliases", "dnsConfig"].map(|key| spec.at(&[key]).is_some());
        let is_inside = (is_full || labels.len() <= 2) && !has_other_names.contains(&true);
        let first = labels.first().copied().unwrap_or_default();
        found.unwrap_or_else(|| {
            let seems_own = self.pod(first, None, None, user).is_some()
                || (labels.len() == 1 && self.has_services)
                || (is_full && service(first, None).is_some());
            if is_inside && seems_own {
                Name::Unlikely
            } else {
                Name::Outside
            }
        })
    }

    /// Finds a pod under a Service, or under any if `subdomain` is `None`.
    fn pod(
        &self,
        name: &str,
        subdomain: Option<&str>,
        namespace: Option<&str>,
        user: &Object,
    ) -> Option<Name<'a>> {
        let of_set = name.rsplit_once('-').map(|(set, _)| set);
        let named = of_set.into_iter().chain([name]);
        let workloads = named
            .filter_map(|name| self.by_pod_name.get(name))
            .flatten();
        workloads.take(MOST_WITH_NAME).find_map(|workload| {
            let fits = (subdomain.is_none() || workload.subdomain() == subdomain)
                && workload.object.may_be_in(namespace)
                && workload.object.profiles.go_with(&user.profiles);
            let ordinal = if workload.is_stateful {
                workload.ordinal_of(name)?
            } else {
                (workload.spec.text_at(&["hostname"]) == Some(name)).then_some(0)?
            };
            fits.then(|| match workload.replicas {
                None => Name::Outside,
                Some(_) if workload.ordinals().contains(&ordinal) => {
                    Name::Pod(workload.pod(ordinal))
                }
                Some(_) => Name::NoSuchReplica,
            })
        })
    }

    /// Returns a headless Service that selects a pod. If the files have it, they are taken to have
    /// all Services that give the pod a name.
    pub(super) fn headless_of(&self, pod: Pod<'_>) -> Option<&'a Object> {
        let workload = pod.workload;
        self.objects.of_kind(Kind::Service).find(|service| {
            let selector = service.yaml.at(&["spec", "selector"]);
            is_headless(service)
                && workload.object.may_be_in(service.namespace.as_deref())
                && workload.object.profiles.go_with(&service.profiles)
                && selector.is_some_and(|it| workload.selected_by(it).contains(&pod.ordinal))
        })
    }

    /// Returns the right name of a pod, if `host` has it without its Service, or under another one.
    fn right_name(&self, meant: Pod<'a>, host: &str) -> Option<String> {
        let (mut labels, user) = (host.split('.'), meant.workload.object);
        let first = labels.next()?;
        let Name::Pod(pod) = self.pod(first, None, None, user)? else {
            return None;
        };
        let subdomain = pod.workload.subdomain()?;
        self.headless_of(pod)?;
        let is_wrong = labels.next().is_none_or(|second| {
            let service = self.objects.find(Kind::Service, second, None, user);
            // Outside DNS may know any other domain, and a tool may yet change the namespace.
            let is_inside =
                host.contains(".svc") || second == user.name || matches!(service, Lookup::Found(_));
            is_inside && second != subdomain
        });
        is_wrong.then(|| format!("{first}.{subdomain}"))
    }

    pub(super) fn selected(&self, service: &'a Object, user: &Object) -> Selected<'a> {
        let Some(selector) = service.yaml.at(&["spec", "selector"]) else {
            return Selected::Outside;
        };
        let with_label = |(label, value): (&'a str, &'a Yaml)| {
            let value = value.text().unwrap_or_default();
            let of_pod = value.rsplit_once('-').map(|(set, _)| set);
            match label {
                "statefulset.kubernetes.io/pod-name" => self.by_pod_name.get(of_pod?),
                _ => self.by_label.get(&[label, value]),
            }
        };
        let candidates = selector.pairs().filter_map(with_label);
        let candidates = candidates.min_by_key(|workloads| workloads.len());
        let mut selected = Selected::None;
        for workload in candidates.into_iter().flatten() {
            let is_near = workload.object.may_be_in(service.namespace.as_deref())
                && workload.object.profiles.go_with(&user.profiles);
            let ordinals = workload.selected_by(selector);
            if !is_near || ordinals.is_empty() {
                continue;
            }
            if ordinals.len() > 1 || !matches!(selected, Selected::None) {
                return Selected::Several;
            }
            selected = Selected::One(workload.pod(ordinals.start));
        }
        selected
    }
}

impl Network for Names<'_> {
    fn find(&self, from: &Placement, host: &str, _: Option<u16>) -> Found {
        let Some(pod) = self.pod_of(from) else {
            return Found::Outside;
        };
        match self.resolve(pod, host) {
            Name::Own => Found::Direct(from.machine.clone()),
            Name::Pod(pod) => Found::Direct(pod.machine()),
            Name::Service(service) => match self.selected(service, pod.workload.object) {
                Selected::One(pod) if is_headless(service) => Found::Direct(pod.machine()),
                Selected::One(pod) => Found::Forwarded(pod.machine()),
                Selected::Several => Found::Several,
                Selected::None | Selected::Outside => Found::Outside,
            },
            Name::NoSuchReplica => Found::NoSuchReplica,
            Name::Unlikely => Found::Unlikely,
            Name::Outside => Found::Outside,
        }
    }

    fn realm(&self, of: &Placement) -> &str {
        self.pod_of(of).map_or("", |pod| pod.workload.namespace)
    }

    fn unlikely(&self, meant: &Placement, key: &str, host: &str) -> Problem {
        match self
            .pod_of(meant)
            .and_then(|pod| self.right_name(pod, host))
        {
            Some(name) => problem::name_of_no_pod(key, host, &name),
            None => problem::name_not_given(key, host),
        }
    }
}
