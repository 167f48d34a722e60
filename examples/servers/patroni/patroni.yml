# What all members share. The scenario gives each its name and addresses, in PATRONI_* variables.
scope: main
etcd3:
  host: etcd:2379
restapi:
  listen: 0.0.0.0:8008
bootstrap:
  dcs:
    postgresql:
      use_pg_rewind: true
  post_bootstrap: psql --command 'CREATE TABLE elements (element int, padding text)' --dbname
postgresql:
  listen: 0.0.0.0:5432
  bin_dir: /usr/lib/postgresql/15/bin
  data_dir: /var/lib/postgresql/15/main
  authentication:
    superuser: { username: postgres }
    replication: { username: replicator, password: replicator }
  pg_hba:
    - local all all trust
    - host all all all trust
    - host replication all all trust
