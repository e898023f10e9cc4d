# The look of the site. scripts/build-docs adds the pages, and takes the navigation from README.md here.
site_name: Postrider
strict: true
theme:
  name: material
  font: false  # The site loads nothing from other hosts.
  icon: {logo: material/email-fast}
  features: [content.code.copy, content.tabs.link, navigation.footer, navigation.prune, navigation.top,
             search.highlight]
  palette:
    - media: "(prefers-color-scheme)"
      toggle: {icon: material/brightness-auto, name: Switch to light mode}
    - media: "(prefers-color-scheme: light)"
      scheme: default
      primary: teal
      toggle: {icon: material/brightness-7, name: Switch to dark mode}
    - media: "(prefers-color-scheme: dark)"
      scheme: slate
      primary: teal
      toggle: {icon: material/brightness-4, name: Follow the system}
extra_css: [site.css]
validation:
  links: {absolute_links: warn, anchors: warn, unrecognized_links: warn}
markdown_extensions:
  - mdx_truly_sane_lists
  - pymdownx.highlight
  - pymdownx.superfences
  - pymdownx.tabbed: {alternate_style: true}
  - toc:
      permalink: true
      toc_depth: 3
      slugify: !!python/object/apply:pymdownx.slugs.slugify {kwds: {case: lower}}  # as on GitHub
plugins:
  - search:
      separator: '[\s\-_.,:;/()`"?]+'
      pipeline: [stopWordFilter, trimmer]  # Queries match by prefix, which fails on stemmed words.
  - mkdocstrings:
      handlers:
        python:
          paths: [../../clients/python]  # from build/docs
          options: {show_source: false, members_order: source, show_signature_annotations: true,
                    separate_signature: true, merge_init_into_class: true, show_root_toc_entry: false,
                    inherited_members: true, show_if_no_docstring: true, show_bases: false, show_overloads: false,
                    line_length: 90}
