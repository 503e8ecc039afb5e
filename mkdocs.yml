# The manual as a site. `mkdocs serve` shows it, and scripts/check_site builds and checks it.
site_name: caf_gossip
site_description: Clustering and virtual actors for the C++ Actor Framework
site_dir: build/site
use_directory_urls: false
hooks: [scripts/site_hooks.py]
extra_css: [site.css]

theme:
  name: material
  font: false # The default fonts come from Google.
  palette:
    - media: "(prefers-color-scheme: light)"
      scheme: default
      toggle: {icon: material/weather-night, name: Switch to the dark theme}
    - media: "(prefers-color-scheme: dark)"
      scheme: slate
      toggle: {icon: material/weather-sunny, name: Switch to the light theme}
  features: [navigation.tabs, navigation.tabs.sticky, navigation.sections]

plugins:
  - search:
      # Also splits code, so that `start` finds `cluster.start()`.
      separator: '[\s\-.,:;=/(){}\[\]<>&"]+'

markdown_extensions:
  - admonition
  - pymdownx.highlight
  - pymdownx.superfences
  - pymdownx.tabbed:
      alternate_style: true
  - sane_lists # Keeps the numbers of the protocols' rules.
  - toc:
      permalink: true
      # The same anchors as on GitHub.
      slugify: !!python/object/apply:pymdownx.slugs.slugify {kwds: {case: lower}}

nav:
  - Start:
      - Overview: index.md
      - start/tutorial.md
      - start/concepts.md
      - start/comparison.md
      - start/installing.md
      - start/caf-versions.md
  - Guide:
      - guide/index.md
      - The cluster:
          - guide/membership.md
          - guide/sharing-state.md
          - guide/tables.md
          - guide/node-actors.md
          - guide/actors.md
      - Entities:
          - guide/entities.md
          - guide/keyed-requests.md
          - guide/durable-messages.md
          - guide/durable-requests.md
          - guide/services.md
          - guide/transactions.md
          - guide/feed.md
          - guide/testing.md
          - guide/complete-program.md
      - Data:
          - guide/serialization.md
          - guide/large-states.md
          - guide/readable-state.md
      - Integration:
          - guide/clients.md
          - guide/streams.md
          - guide/http.md
          - guide/tracing.md
      - guide/guarantees.md
  - Operate:
      - Setting up:
          - operate/deployment.md
          - operate/checklist.md
          - operate/security.md
          - operate/zones.md
      - The database:
          - operate/stores.md
          - operate/postgresql.md
          - operate/high-availability.md
          - operate/cells.md
          - operate/erasure.md
      - Running:
          - operate/administration.md
          - operate/operations.md
          - operate/weights.md
          - operate/dead-letters.md
          - operate/upgrading.md
          - operate/troubleshooting.md
  - Reference:
      - reference/configuration.md
      - reference/api.md
      - reference/messages.md
      - reference/entities.md
      - reference/exactly-once.md
      - reference/continuations.md
      - reference/errors.md
      - reference/events.md
      - reference/limits.md
      - reference/routes.md
      - reference/custom-stores.md
      - reference/feed-sql.md
      - reference/threads.md
      - reference/transport-actor.md
      - reference/benchmarks.md
      - reference/glossary.md
      - reference/compatibility.md
      - repository/CHANGELOG.md
  - Internals:
      - internals/architecture.md
      - Protocols:
          - internals/protocol.md
          - internals/protocol/members.md
          - internals/protocol/admission.md
          - internals/protocol/failure-detection.md
          - internals/protocol/suspicion.md
          - internals/protocol/self-check.md
          - internals/protocol/dissemination.md
          - internals/protocol/reconciliation.md
          - internals/protocol/leaving.md
          - internals/protocol/partition-healing.md
          - internals/protocol/voting.md
          - Zones: internals/protocol/zones.md
          - internals/protocol/state-exchange.md
          - internals/protocol/state-repair.md
          - internals/protocol/liveness-and-blocking.md
          - internals/protocol/tables.md
          - internals/protocol/entities.md
          - internals/protocol/exactly-once.md
          - internals/protocol/durable-requests.md
          - internals/protocol/call-queues.md
          - internals/protocol/feed.md
          - internals/protocol/tracing.md
      - Mechanisms:
          - internals/configuration.md
          - internals/glossary.md
          - internals/mixed-versions.md
          - internals/parking.md
          - internals/remoting.md
          - internals/security-analysis.md
          - internals/serialization.md
          - internals/shutdown.md
          - internals/store-calls.md
          - internals/threads.md
      - Formats:
          - internals/wire-format.md
          - internals/storage-format.md
      - Evidence:
          - internals/simulator.md
          - internals/fault-test.md
          - repository/tests/deployment/README.md
          - internals/measurements.md
      - Development:
          - internals/decisions/README.md
          - internals/decisions/tools.md
          - repository/CONTRIBUTING.md
          - repository/RECIPES.md
          - repository/actors/README.md
