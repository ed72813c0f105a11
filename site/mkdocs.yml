# The manual as a web site: see CONTRIBUTING.md.
site_name: Krill Manager
# Symbolic links with the layout of the repository, so that links between docs/ and the README work here, too.
docs_dir: pages
site_dir: ../dist/site
strict: true

theme:
  name: mkdocs
  # It would be loaded from a CDN.
  highlightjs: false

markdown_extensions:
  # For code blocks in lists.
  - pymdownx.superfences
  # The steps of a runbook keep their numbers after a paragraph.
  - sane_lists
  - toc:
      permalink: "#"
      # The same anchors as on GitHub. Alerts and messages link to them.
      slugify: !!python/object/apply:pymdownx.slugs.slugify { kwds: { case: lower } }

validation:
  links:
    anchors: warn

# Pages that are not listed here, such as the decisions, are built and searched, too.
nav:
  - Index: docs/README.md
  - Main path:
      - docs/install.md
      - docs/first-roa.md
      - docs/certificates.md
      - docs/concepts.md
      - docs/operations.md
      - docs/monitoring.md
      - docs/holds.md
      - docs/backup-and-restore.md
      - docs/upgrading.md
      - docs/troubleshooting.md
  - Guides:
      - Set up:
          - docs/sizing.md
          - docs/other-setups.md
          - docs/special-upgrades.md
          - docs/packages.md
          - docs/ansible.md
          - docs/moving-in.md
          - docs/leaving.md
          - docs/service-address.md
          - docs/which-krill.md
          - docs/krill-settings.md
          - docs/logins.md
          - docs/hsm.md
      - ROAs and CAs:
          - docs/roas.md
          - docs/roas-in-ci.md
          - docs/roa-history.md
          - docs/audit.md
          - docs/tasks-in-krill.md
          - docs/host-a-customer.md
      - Investigate and repair:
          - docs/events.md
          - docs/logs.md
          - docs/probe.md
          - docs/disasters.md
          - docs/snapshots-and-clocks.md
          - docs/after-a-theft.md
      - Serve from more servers:
          - docs/mirrors.md
          - docs/krillsync.md
          - docs/caching.md
          - docs/cdn.md
  - Reference:
      - docs/commands.md
      - docs/configuration.md
      - docs/reference.md
      - docs/alerts.md
      - docs/certificate-details.md
      - docs/hold-rules.md
      - docs/backup-details.md
      - docs/requests-to-krill.md
      - docs/performance.md
      - docs/security.md
      - docs/best-practice.md
      - docs/glossary.md
      - CHANGELOG.md
  - Develop:
      - CONTRIBUTING.md
      - docs/architecture.md
      - docs/adr/README.md
      - docs/dev/lab.md
      - docs/dev/testing.md
      - docs/dev/drill.md
      - docs/dev/images.md
      - docs/dev/dependencies.md
