site_name: FlowCut
site_dir: target/site
strict: true
use_directory_urls: false
# The hook adds the pages outside docs/ and the help of the commands, and takes the navigation from docs/README.md.
hooks:
  - tools/docs/site_hooks.py
theme:
  name: material
  font: false
  features: [navigation.tabs, content.code.copy, search.highlight]
validation:
  absolute_links: warn
  unrecognized_links: warn
  anchors: warn
markdown_extensions:
  - toc:
      permalink: true
      # The same anchors as on GitHub.
      slugify: !!python/object/apply:pymdownx.slugs.slugify {kwds: {case: lower}}
  - pymdownx.highlight
  - pymdownx.superfences:
      custom_fences:
        - name: mermaid
          class: mermaid
          format: !!python/name:pymdownx.superfences.fence_code_format
