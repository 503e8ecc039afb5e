# /etc/patroni/config.yml. `configure` fills in the words between at signs. Docs: docs/operate/high-availability.md.
scope: caf-gossip
name: "@NAME@"

restapi:
  listen: "@ADDRESS@:8008"
  connect_address: "@ADDRESS@:8008"
  cafile: /etc/patroni/ca.pem
  certfile: /etc/patroni/server.pem
  keyfile: /etc/patroni/server.key
  verify_client: optional # Health checks need no certificate, but changes do.

ctl:
  cacert: /etc/patroni/ca.pem
  certfile: /etc/patroni/server.pem
  keyfile: /etc/patroni/server.key

# Not `etcd3`: with that API, a primary of Patroni 3.0.2 that wakes up from a freeze can overwrite the leader key.
# Its successor is then rewound, and loses acknowledged commits. Version 2 renews the key by compare-and-swap.
etcd:
  protocol: https
  hosts: ["@DB1@:2379", "@DB2@:2379", "@DB3@:2379"]
  cacert: /etc/patroni/ca.pem
  cert: /etc/patroni/server.pem
  key: /etc/patroni/server.key

# Resets a primary whose Patroni hangs, if the user postgres can write to the device.
watchdog:
  mode: automatic
  device: /dev/watchdog

bootstrap:
  initdb:
    - encoding: UTF8
    - locale: C.UTF-8
    - data-checksums
  # Only the first start reads this section. Afterwards use `patronictl edit-config`.
  dcs:
    # Seconds. A standby takes over when the leader's lease expires. Keep loop_wait + 2 * retry_timeout <= ttl.
    ttl: 20
    loop_wait: 2
    retry_timeout: 9
    # The default lets a crashed primary recover for 300 s, which outlasts the callers' retries.
    primary_start_timeout: 20
    primary_stop_timeout: 20
    # Promotes only a standby that has every acknowledged commit.
    synchronous_mode: true
    # Without any standby, commits wait instead of becoming asynchronous.
    synchronous_mode_strict: true
    postgresql:
      use_pg_rewind: true
      parameters:
        # The defaults keep the replication connections of a frozen server for 60 s.
        wal_receiver_timeout: 10s
        wal_sender_timeout: 10s

postgresql:
  listen: "@ADDRESS@:5432"
  connect_address: "@ADDRESS@:5432"
  bin_dir: "@BIN_DIR@"
  data_dir: /var/lib/postgresql/patroni
  pgpass: /var/lib/postgresql/patroni.pgpass
  basebackup:
    checkpoint: fast
  authentication:
    superuser:
      username: postgres
      password: "@SUPERUSER_PASSWORD@"
      sslmode: verify-ca
      sslrootcert: /etc/patroni/ca.pem
    replication:
      username: replicator
      password: "@REPLICATION_PASSWORD@"
      sslmode: verify-ca
      sslrootcert: /etc/patroni/ca.pem
  parameters:
    unix_socket_directories: /var/run/postgresql
    password_encryption: scram-sha-256
    ssl: "on"
    ssl_cert_file: /etc/patroni/server.pem
    ssl_key_file: /etc/patroni/server.key
  pg_hba:
    - local all postgres peer
    - hostssl replication replicator all scram-sha-256
    - hostssl all all all scram-sha-256
