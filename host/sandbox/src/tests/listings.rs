//! What a guest finds in its buffer after `fd_readdir`.

use super::fixture::Fixture;
use super::puppet::{BUFFER, Puppet, RESULT, number};

const LOG_DIRECTORY: u64 = 3;
const BAD_DESCRIPTOR: i32 = 8;
/// The size of a `dirent`, whose last three bytes are padding.
const HEADER_SIZE: usize = 24;

fn read_first_header(puppet: &mut Puppet, directory: u64) -> i32 {
    puppet.memory()[BUFFER..][..HEADER_SIZE].fill(0xAA);
    let arguments = [
        directory,
        number(BUFFER),
        number(HEADER_SIZE),
        0,
        number(RESULT),
    ];
    puppet.call_errno("fd_readdir", &arguments)
}

#[test]
fn a_listing_has_no_host_memory_after_a_success_or_an_error() {
    let fixture = Fixture::new();
    let mut puppet = Puppet::for_format(&[fixture.path("unfinished")]);
    assert_eq!(read_first_header(&mut puppet, LOG_DIRECTORY), 0);
    assert_eq!(puppet.result(), number(HEADER_SIZE));
    assert_eq!(puppet.memory()[BUFFER..][21..HEADER_SIZE], [0; 3]);

    assert_eq!(read_first_header(&mut puppet, 99), BAD_DESCRIPTOR);
    assert_eq!(puppet.memory()[BUFFER..][..HEADER_SIZE], [0; HEADER_SIZE]);
}
