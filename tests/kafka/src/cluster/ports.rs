//! Free ports of the loopback interface.

use std::net::{Ipv4Addr, TcpListener};
use std::ops::Range;
use std::process;
use std::sync::atomic::{AtomicU16, Ordering};

/// The first port of the range for the tests. On Linux, outgoing connections use the ports from
/// 32768 on, which are above this range. So a restarted node finds its port free.
const FIRST: u16 = 20_000;
const COUNT: u16 = 12_000;

/// The ports of the voters in a recorded restore kit, whose plan fixes them.
pub const RECORDED: Range<u16> = 22_100..22_103;

/// The number of ports that this process has tried. The number only grows, so
/// no two nodes of this process share a port.
static PORTS_TRIED: AtomicU16 = AtomicU16::new(0);

/// Returns a free port, and a different port at each call.
pub fn free() -> u16 {
    // Several test programs run at the same time, so each program begins at a different port.
    let process = process::id().wrapping_mul(97) % u32::from(COUNT);
    let process = u16::try_from(process).expect("it is below COUNT");
    for _ in 0..COUNT {
        let tried = PORTS_TRIED.fetch_add(1, Ordering::Relaxed) % COUNT;
        let port = FIRST + (process + tried) % COUNT;
        if !RECORDED.contains(&port) && TcpListener::bind((Ipv4Addr::LOCALHOST, port)).is_ok() {
            return port;
        }
    }
    panic!("no port is free from {FIRST} on");
}
