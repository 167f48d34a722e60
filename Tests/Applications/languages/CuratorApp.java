import java.io.FileOutputStream;
import java.util.HashMap;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.leader.LeaderLatch;
import org.apache.curator.retry.ExponentialBackoffRetry;

/** A candidate for `leader-election`, with Curator's LeaderLatch. */
public class CuratorApp {
  public static void main(String[] arguments) throws Exception {
    var events = new FileOutputStream(System.getenv("ORRERY_EVENTS"), true);
    var client = CuratorFrameworkFactory.newClient("zookeeper:2181", new ExponentialBackoffRetry(1000, 3));
    client.start();
    var latch = new LeaderLatch(client, "/leader");
    latch.start();
    System.err.println("the candidate runs");
    // The session in which each znode was first seen tells this bug from others. It judges nothing.
    var sessions = new HashMap<String, Long>();
    while (true) {
      String znode = latch.getOurPath();
      long session = client.getZookeeperClient().getInstanceIndex();
      sessions.putIfAbsent(znode, session);
      if (latch.hasLeadership()) {
        events.write("lead\n".getBytes());
        if (sessions.get(znode) != session) {
          System.err.println("leads with the znode of an earlier session");
        }
      }
      Thread.sleep(1000);
    }
  }
}
