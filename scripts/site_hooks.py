"""Hooks of mkdocs.yml. They make the site self-contained.

A page links to a file outside docs/ by its relative path, which works in a checkout. The site gets a page for
each such file or directory, below repository/.
"""

import json
import os
import pathlib
import re
import tempfile
from typing import Any

from mkdocs.structure.files import File, Files

ROOT = pathlib.Path(__file__).resolve().parent.parent
DOCS = ROOT / "docs"
GENERATED = tempfile.TemporaryDirectory(prefix="site-")
CODE_OR_LINK = re.compile(r"^ *```.*?^ *```$|`[^`\n]*`|(?<=\]\()(?P<path>[^):# \n]+)(?=[#)])", re.M | re.S)
LANGUAGES = {".cpp": "cpp", ".hpp": "cpp", ".py": "python", ".yml": "yaml", ".yaml": "yaml", ".json": "json"}
POLICY = """<meta http-equiv="Content-Security-Policy" content="default-src 'self' 'unsafe-inline' data:">"""


def site_path(path: pathlib.Path) -> str:
    if path.is_relative_to(DOCS):
        return str(path.relative_to(DOCS))
    return f"repository/{path.relative_to(ROOT)}".removesuffix(".md") + ".md"


def markdown_for(path: pathlib.Path) -> str:
    heading = f"# {path.relative_to(ROOT)}\n\n"
    if path.is_dir():
        names = sorted(entry.name for entry in path.iterdir() if entry.is_file() and not entry.name.startswith("."))
        return heading + "".join(f"* [{name}]({path.name}/{name})\n" for name in names)
    text = path.read_text("utf-8")
    return text if path.suffix == ".md" else f"{heading}```{LANGUAGES.get(path.suffix, 'text')}\n{text}\n```\n"


def relink(markdown: str, source: pathlib.Path) -> tuple[str, set[pathlib.Path]]:
    """Returns the text with the site's links, and the targets outside docs/."""
    outside = set()

    def replace(match: re.Match[str]) -> str:
        if not match["path"] or not (target := (source.parent / match["path"]).resolve()).exists():
            return match[0]  # mkdocs reports a missing target.
        if (target / "README.md").exists():
            target /= "README.md"
        if not target.is_relative_to(DOCS):
            outside.add(target)
        return os.path.relpath(site_path(target), os.path.dirname(site_path(source)) or ".")

    return CODE_OR_LINK.sub(replace, markdown), outside


def on_config(config: Any) -> None:
    """Shows the version in the header of each page."""
    header = (ROOT / "actors/include/caf_gossip/version.hpp").read_text("utf-8")
    config.site_name += " " + re.findall(r'VERSION_STRING "(.+)"', header)[0]


def on_files(files: Files, config: Any) -> Files:
    pending = set(DOCS.rglob("*.md"))
    seen = set(pending)
    while pending:
        source = pending.pop()
        markdown, targets = relink(markdown_for(source), source)
        pending |= targets - seen
        seen |= targets
        if not source.is_relative_to(DOCS):
            page = pathlib.Path(GENERATED.name, site_path(source))
            page.parent.mkdir(parents=True, exist_ok=True)
            page.write_text(markdown, "utf-8")
            files.append(File(site_path(source), GENERATED.name, config.site_dir, config.use_directory_urls))
    return files


def on_page_markdown(markdown: str, page: Any, **_: Any) -> str:
    source = DOCS / page.file.src_uri
    return relink(markdown, source)[0] if source.exists() else markdown


def on_post_page(output: str, **_: Any) -> str:
    """The theme's script can fetch libraries from a CDN. The policy makes browsers refuse that."""
    return output.replace("<head>", "<head>" + POLICY, 1)


def on_post_build(config: Any) -> None:
    """Names the part in each search result, and omits the repository's files except the changelog."""
    path = pathlib.Path(config.site_dir, "search/search_index.json")
    index = json.loads(path.read_text("utf-8"))
    index["docs"] = [entry for entry in index["docs"] if not re.match("repository/(?!CHANGELOG)", entry["location"])]
    for entry in index["docs"]:
        if part := re.fullmatch("(guide|operate|reference|internals)/[^#]+", entry["location"]):
            entry["title"] += f" ({part[1].title()})"
    path.write_text(json.dumps(index), "utf-8")
