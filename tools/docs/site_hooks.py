"""Lets MkDocs take the Markdown files where they lie, so that the same links work on GitHub and on the site."""

import posixpath
import re
import subprocess
from pathlib import Path

from mkdocs.config.defaults import MkDocsConfig
from mkdocs.exceptions import PluginError
from mkdocs.structure.files import File, Files, InclusionLevel
from mkdocs.structure.pages import Page

ROOT = Path(__file__).resolve().parents[2]
INDEX = "docs/README.md"
# Only the site has this page. It comes first in its group of the index.
COMMANDS = "docs/commands.md"
GROUP_OF_COMMANDS = "Reference"
# The path of a relative link, without its anchor.
LINK = re.compile(r"(?<=\]\()[^):#\s]+(?=[)#])")
AS_THEY_ARE = (".md", ".png", ".jpg", ".svg")


def target(page: str, link: str) -> str:
    return posixpath.normpath(posixpath.join(posixpath.dirname(page), link))


def on_config(config: MkDocsConfig) -> None:
    config.nav = []
    unlisted = {f"docs/{page.name}" for page in (ROOT / "docs").glob("*.md")} - {INDEX}
    for group in (ROOT / INDEX).read_text().split("\n## ")[1:]:
        pages = {
            title: target(INDEX, link) for title, link in re.findall(r"^- \[(.+?)\]\((.+?)\)", group, re.MULTILINE)
        }
        heading = group.splitlines()[0]
        if heading == GROUP_OF_COMMANDS:
            pages = {"Commands": COMMANDS, **pages}
        config.nav.append({heading: [{title: page} for title, page in pages.items()]})
        unlisted -= set(pages.values())
    if unlisted:
        raise PluginError(f"{INDEX} does not list {', '.join(sorted(unlisted))}")


def commands() -> str:
    """The help of all commands as a page. The launcher builds the program if its sources have changed."""
    sections = subprocess.run([ROOT / "flowcut", "--markdown"], check=True, stdout=subprocess.PIPE, text=True).stdout
    return (
        "# Commands\n\nThis page is generated from `flowcut COMMAND --help`. "
        "[Settings](configuration.md) and [exit codes](operations.md#exit-codes) have their own pages.\n" + sections
    )


def listing(path: Path) -> str:
    """A source file, or the files of a folder, as a page."""
    files = sorted(file for file in path.iterdir() if file.is_file()) if path.is_dir() else [path]
    blocks = (f"`{file.relative_to(ROOT)}`\n\n``````{file.suffix[1:]}\n{file.read_text()}\n``````\n" for file in files)
    return f"---\nsearch:\n  exclude: true\n---\n# {path.name}\n\n" + "\n".join(blocks)


def shown(path: str) -> str:
    # MkDocs leaves out what begins with a dot.
    return path if path.endswith(AS_THEY_ARE) else re.sub(r"(^|/)\.(?=\w)", r"\1", path.rstrip("/")) + ".md"


def on_files(files: Files, config: MkDocsConfig) -> Files:
    """The theme's files, the commands, and all that the index leads to. MkDocs reports a link to anything else."""
    site = Files([file for file in files if file.src_dir != config.docs_dir])
    site.append(File.generated(config, COMMANDS, content=commands()))
    waiting = [INDEX]
    while waiting:
        path = waiting.pop()
        if shown(path) in site.src_uris or not (ROOT / path).exists():
            continue
        if path.endswith(AS_THEY_ARE):
            site.append(
                File(path, str(ROOT), config.site_dir, config.use_directory_urls, inclusion=InclusionLevel.NOT_IN_NAV)
            )
        else:
            site.append(
                File.generated(config, shown(path), content=listing(ROOT / path), inclusion=InclusionLevel.NOT_IN_NAV)
            )
        if path.endswith(".md"):
            waiting += [target(path, link) for link in LINK.findall((ROOT / path).read_text())]
    return site


def on_page_markdown(markdown: str, page: Page, **_: object) -> str:
    if page.file.generated_by:
        return markdown
    if any(target(page.file.src_uri, link) == COMMANDS for link in LINK.findall(markdown)):
        raise PluginError(f"{page.file.src_uri} links to {COMMANDS}, which GitHub lacks; point to --help instead")
    return LINK.sub(lambda link: shown(link[0]), markdown)
