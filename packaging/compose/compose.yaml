# Three nodes of the example service, and PostgreSQL. Docs: docs/operate/deployment.md.
#
#   packaging/make_secrets packaging/compose
#   docker compose -f packaging/compose/compose.yaml up --wait
name: caf-gossip

x-node: &node
  build:
    context: ../..
    dockerfile: packaging/container/Containerfile
  # Compose mounts secrets with the owner and mode that they have on the host.
  user: ${NODE_UID:?run packaging/make_secrets packaging/compose}
  # $$HOSTNAME is the node's name in Compose's DNS. `exec` lets the service get SIGTERM.
  entrypoint: ["sh", "-c", 'exec counter_service --gossip.node-id="$$HOSTNAME" --gossip.bind-address="$$HOSTNAME" "$$@"', "sh"]
  command:
    - --gossip.port=4711
    - --gossip.seeds=["node1:4711","node2:4711","node3:4711"]
    - --gossip.bootstrap-expect=2 # more than half of the nodes
    - --gossip.security-keyring-file=/run/secrets/keys
    - --gossip.admin-address=0.0.0.0:8558
    - --gossip.admin-token-file=/run/secrets/admin-token
    # For the dashboard: a published port leads through the engine's bridge, which stays on this machine.
    - --gossip.admin-insecure=true
    - --gossip.log-file=stdout
    - --gossip.shutdown-timeout=25s
  stop_grace_period: 30s
  environment:
    # Without TLS, because the database is on this machine. Remove sslmode for any other server.
    DATABASE_URL: host=postgres user=counters dbname=counters sslmode=disable
    PGPASSWORD: ${POSTGRES_PASSWORD:?run packaging/make_secrets packaging/compose}
    CAF_GOSSIP_ADMIN_TOKEN_FILE: /run/secrets/admin-token
  secrets: [keys, admin-token]
  healthcheck:
    test: ["CMD", "gossipctl", "wait", "--seconds=1"]
    interval: 5s
    timeout: 3s
    start_period: 30s
  depends_on:
    postgres:
      condition: service_healthy
  restart: on-failure
  init: true
  read_only: true
  cap_drop: [ALL]

services:
  node1:
    <<: *node
    hostname: node1
    ports: ["127.0.0.1:8558:8558"]
  node2:
    <<: *node
    hostname: node2
  node3:
    <<: *node
    hostname: node3
  postgres:
    image: postgres:15
    environment:
      POSTGRES_USER: counters
      POSTGRES_PASSWORD: ${POSTGRES_PASSWORD:?run packaging/make_secrets packaging/compose}
    healthcheck:
      # Over TCP, because the server that initializes the database listens on its Unix socket only.
      test: ["CMD", "pg_isready", "--host=127.0.0.1", "--username=counters"]
      interval: 2s
      retries: 30
    volumes: ["postgres:/var/lib/postgresql/data"]

volumes:
  postgres:

secrets:
  keys:
    file: secrets/keys
  admin-token:
    file: secrets/admin-token
