//! Checks that the JVM heap and the container's memory limit are large enough for a node.

use alloc::vec::Vec;

use krabka_format_formatter::internal::diagnostics::{Diagnostic, declare_rules};

use super::java::JvmOptions;
use super::node_container::NodeContainer;

declare_rules! {
    fn heap_tiny() {
        name: "container/heap-tiny",
        code: JavaOptions,
        check: Error,
        message: "this -Xmx is too small for a node to start. A value without a unit is in bytes.",
        help: "Use a size such as -Xmx1g.",
    }

    fn heap_below_buffer() {
        name: "container/heap-below-buffer",
        code: JavaOptions,
        check: Error,
        message: "the heap is too small for the log cleaner's buffer (128 MiB by default), so \
                  the broker fails with OutOfMemoryError.",
        help: "Raise -Xmx, or lower log.cleaner.dedupe.buffer.size.",
    }

    fn heap_small() {
        name: "container/heap-small",
        code: NotChecked,
        check: Note,
        message: "not checked: whether the node runs with such a small heap.",
        help: "Raise -Xmx.",
    }

    fn limit_too_small() {
        name: "container/limit-too-small",
        code: MemoryLimit,
        check: Error,
        message: "the node is OOM-killed at startup with this memory limit.",
        help: "Raise the limit to at least 1 GiB.",
    }

    fn limit_small() {
        name: "container/limit-small",
        code: NotChecked,
        check: Note,
        message: "not checked: whether the node runs with such a low memory limit.",
        advice: "Raise the memory limit to 1 GiB or more, or test the node under load.",
    }

    fn heap_above_limit() {
        name: "container/heap-above-limit",
        code: HeapAboveLimit,
        format: Silent,
        check: Strict,
        doctor: Note,
        message: "-Xmx exceeds this memory limit, so the node is OOM-killed if its heap grows.",
        help: "Lower -Xmx.",
    }
}

const MIB: u64 = 1 << 20;

/// The default of `log.cleaner.dedupe.buffer.size`, which `LogCleaner` allocates at startup.
const CLEANER_BUFFER: u64 = 128 * MIB;

/// No node starts with a smaller heap.
const MIN_HEAP: u64 = 8 * MIB;

/// The heap, excluding the cleaner's buffer, with which an idle node is known to run.
const ENOUGH_HEAP: u64 = 64 * MIB;

/// The memory, excluding the cleaner's buffer, at or below which the JVM is killed at startup. A
/// new Kafka 4.3 node uses about 160 MiB.
const MIN_MEMORY: u64 = 64 * MIB;
/// The memory, excluding the cleaner's buffer, with which an idle node is known to run.
const ENOUGH_MEMORY: u64 = 256 * MIB;

pub(super) fn check(
    container: &NodeContainer<'_>,
    jvm: &JvmOptions<'_>,
    findings: &mut Vec<Diagnostic>,
) {
    if container.reference.is_some_and(|image| image.is_native) {
        let limit = container.runtime.memory_limit.as_ref();
        if let Some(limit) = limit.filter(|limit| limit.value < ENOUGH_MEMORY) {
            findings.push(limit_small().at(&limit.place));
        }
        return;
    }
    let buffer = cleaner_buffer(container);
    if let Some(heap) = &jvm.max_heap {
        if heap.value < MIN_HEAP {
            findings.push(heap_tiny().at(&heap.place));
        } else if heap.value <= buffer {
            findings.push(heap_below_buffer().at(&heap.place));
        } else if heap.value < buffer.saturating_add(ENOUGH_HEAP) {
            findings.push(heap_small().at(&heap.place));
        }
    }
    let Some(limit) = &container.runtime.memory_limit else {
        return;
    };
    // Docker allows the same amount again as swap, if the host has any.
    let swap_factor = if container.runtime.runner.has_pods() {
        1
    } else {
        2
    };
    let problem = if limit.value.saturating_mul(swap_factor) <= buffer.saturating_add(MIN_MEMORY) {
        limit_too_small()
    } else if limit.value < buffer.saturating_add(ENOUGH_MEMORY) {
        limit_small()
    } else if jvm
        .max_heap
        .as_ref()
        .is_some_and(|heap| heap.value > limit.value)
    {
        heap_above_limit()
    } else {
        return;
    };
    findings.push(problem.at(&limit.place));
}

/// Returns the size of the log cleaner's buffer, or 0 if there is none or the size is unknown.
fn cleaner_buffer(container: &NodeContainer<'_>) -> u64 {
    let is_default = |key| container.has_all_keys && container.entry(key).is_none();
    if !container.is_broker()
        || !is_default("log.cleaner.enable")
        || !is_default("log.cleaner.threads")
    {
        return 0;
    }
    match container.entry("log.cleaner.dedupe.buffer.size") {
        Some(entry) => {
            let bytes = entry
                .value
                .as_ref()
                .and_then(|text| text.trim().parse().ok());
            // A cleaner takes at most 2 GiB.
            bytes.unwrap_or(0).min(2047 * MIB)
        }
        None => CLEANER_BUFFER,
    }
}
