// Written by scripts/embed-example.

extension ClusterTemplate {
  static let zookeeperStartZookeeperSh: SystemTemplate.File = SystemTemplate.File(
    path: "start-zookeeper.sh",
    text: #"""
      #!/bin/sh
      set -eu
      exec java -Xmx128m -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Dzookeeper.jmx.log4j.disable=true \
        -cp /usr/share/java/slf4j-simple.jar:/usr/share/java/zookeeper.jar \
        org.apache.zookeeper.server.quorum.QuorumPeerMain zoo.cfg

      """#)
}
