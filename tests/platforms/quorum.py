"""Asks a node for the voters. `kafka-metadata-quorum` would take a minute under emulation."""

import base64
import io
import struct

import guest

TOPIC = b"__cluster_metadata"
# DescribeQuorum in version 2, for partition 0 of one topic. Lengths are one more than the count,
# and each structure ends with a 0, for no tagged fields.
HEADER = struct.pack(">hhihB", 55, 2, 1, -1, 0)
REQUEST = HEADER + bytes([2, len(TOPIC) + 1]) + TOPIC + bytes([2, 0, 0, 0, 0, 0, 0, 0])


def voters(address: str) -> dict[int, str]:
    """Returns the directory id of each voter, or none if the node answers with an error."""
    script = f"""exec 3<>/dev/tcp/{address.replace(":", "/")}
        cat >&3
        head -c "$(head -c 4 <&3 | od -An --endian=big -tu4 | tr -d ' ')" <&3 | base64"""
    encoded = guest.run(script, struct.pack(">i", len(REQUEST)) + REQUEST)
    answer = io.BytesIO(base64.b64decode(encoded))

    def has_error() -> bool:
        if answer.read(2) != b"\0\0":
            return True
        skip_text()
        return False

    def skip_text() -> None:
        answer.read(max(answer.read(1)[0] - 1, 0))

    answer.read(5)  # The header.
    if has_error():
        return {}
    answer.read(1)  # One topic.
    skip_text()
    answer.read(5)  # One partition, and its number.
    if has_error():
        return {}
    answer.read(16)  # The leader, its epoch, and the high watermark.
    found = {}
    for _ in range(answer.read(1)[0] - 1):
        node, directory = struct.unpack(">i16s25x", answer.read(45))
        found[node] = base64.urlsafe_b64encode(directory).decode().rstrip("=")
    return found
