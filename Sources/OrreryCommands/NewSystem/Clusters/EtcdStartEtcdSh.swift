// Written by scripts/embed-example.

extension ClusterTemplate {
  static let etcdStartEtcdSh: SystemTemplate.File = SystemTemplate.File(
    path: "start-etcd.sh",
    text: #"""
      #!/bin/sh
      # Starts one member of a static cluster; further arguments go to etcd.
      set -eu
      cluster=
      IFS=,
      for node in $ORRERY_NODES_ETCD; do cluster="$cluster,$node=http://$node:2380"; done
      exec etcd --name "$ORRERY_NODE" --data-dir data --logger zap \
        --listen-peer-urls http://0.0.0.0:2380 --initial-advertise-peer-urls "http://$ORRERY_NODE:2380" \
        --listen-client-urls http://0.0.0.0:2379 --advertise-client-urls "http://$ORRERY_NODE:2379" \
        --initial-cluster "${cluster#,}" "$@"

      """#)
}
