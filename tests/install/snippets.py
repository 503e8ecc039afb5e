"""Finds the code blocks of the manual, and joins its C++ blocks into programs. tests/README.md has the rules."""

import dataclasses
import re
import sys
import textwrap

SEAMS = {"CAF 0.17": "caf_0_17", "CAF 1.x": "caf_1"}
NEW_PROGRAM = "<!-- new program -->"
# Pages that check_tutorial.py follows step by step.
TUTORIALS = ("docs/start/tutorial.md", "docs/guide/membership.md", "docs/guide/sharing-state.md",
             "docs/guide/complete-program.md", "README.md")
FENCE = re.compile(r"^( *)```([^\n]*)\n(.*?)^\1```$", re.MULTILINE | re.DOTALL)
MAIN = re.compile(r"int main\(|CAF_MAIN\(|CAF_GOSSIP_(CLUSTER_)?MAIN\(|BOOST_TEST_MODULE")


@dataclasses.dataclass
class Block:
    language: str
    text: str
    line: int
    title: str
    file: str  # The file name that ends the sentence before the block, if any.
    seam: str  # Empty if the block is for both versions of CAF.
    starts_program: bool


def enclosing_tab(before, indent):
    """The label of the tab that has a block with this indentation after the text `before`."""
    for line in reversed(before.splitlines()):
        if line.strip() and not line.startswith(indent):
            if tab := re.fullmatch(r' *=== "(.*)"', line):
                return tab[1]
            indent = line[:len(line) - len(line.lstrip())]
    return ""


def read_blocks(page):
    text, end = page.read_text("utf-8"), 0
    for fence in FENCE.finditer(text):
        indent, opening, code = fence.groups()
        line = text.count("\n", 0, fence.start(3)) + 1
        if not (parts := re.fullmatch(r'(\w*)(?: title="([^"]+)")?', opening)):
            sys.exit(f'{page}:{line}: a block opens with \'{opening}\'; expected LANGUAGE or LANGUAGE title="TITLE"')
        labels = (parts[2] or "", enclosing_tab(text[:fence.start()], indent))
        version = next((label for label in labels if label.startswith("CAF")), "")
        if version and version not in SEAMS:
            sys.exit(f"{page}:{line}: a block is for '{version}'; expected {' or '.join(SEAMS)}")
        prose = text[end:fence.start()]
        file = re.search(r"`([\w-]+\.[\w.-]+)`:\n\n\Z", prose)
        yield Block(parts[1], textwrap.dedent(code), line, labels[0], file[1] if file else "", SEAMS.get(version, ""),
                    NEW_PROGRAM in prose)
        end = fence.end()


def first_block(page, language):
    return next(block.text for block in read_blocks(page) if block.language == language)


def manual_pages(source, seam):
    pages = sorted((source / "docs").rglob("*.md"))
    return [source / "README.md", *pages, *sorted(source.glob(f"examples/{seam}/manual/*.cpp"))]


def snippet_blocks(page):
    """Omits the files that a tutorial builds itself, unless further blocks continue them, and excerpts from them."""
    blocks = list(read_blocks(page))
    if not page.as_posix().endswith(TUTORIALS):
        return blocks
    saved = {line.strip() for block in blocks if block.file for line in block.text.splitlines()}
    further = [block for block in blocks if not saved.issuperset(map(str.strip, block.text.splitlines()))]
    code = [block.text for block in further if block.language == "cpp"]
    continues_file = code and not code[0].startswith("#include")
    return [block for block in blocks if block in further or (continues_file and block.file)]


def programs(page, seam, line_markers=True):
    """With `line_markers`, compilers report the lines of the page."""
    if page.suffix == ".cpp":
        return [page.read_text("utf-8")]
    found = [""]
    for block in snippet_blocks(page):
        if block.starts_program:
            found.append("")
        if block.language == "cpp" and block.seam in ("", seam):
            if MAIN.search(block.text) and MAIN.search(found[-1]):
                found.append("")
            found[-1] += (f'#line {block.line} "{page}"\n' if line_markers else "") + block.text
    return [text for text in found if text]
