"""The commands that the manual and the examples print."""

import re
import textwrap

from guest import REPOSITORY, expect


def blocks(page: str, heading: str) -> list[str]:
    """Returns the blocks of shell commands between a heading and the next."""
    text = (REPOSITORY / "docs/guide" / page).read_text()
    section = re.split(r"\n##+ ", text.split(f"# {heading}\n")[1])[0]
    found = re.findall(r"```sh\n(.*?) *```", section, re.DOTALL)
    expect(found, f"{page} has no commands below {heading}")
    return [textwrap.dedent(block) for block in found]


def first_comment(file: str) -> str:
    """Returns the commands in the comment with which a file of deploy/ begins."""
    lines = (REPOSITORY / "deploy" / file).read_text().splitlines()
    return "".join(f"{line[4:]}\n" for line in lines if line.startswith("#   "))
