import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

public class Node {
  public static void main(String[] arguments) {
    ScheduledExecutorService timer = Executors.newScheduledThreadPool(2);
    new BufferedReader(new InputStreamReader(System.in)).lines().forEach(line -> {
      String reply = line.replaceFirst("\"src\"(.*?)\"dest\"(.*?\"type\":\"\\w+)", "\"dest\"$1\"src\"$2_ok")
          .replace("\"msg_id\"", "\"in_reply_to\"");
      timer.schedule(() -> System.out.println(reply), line.contains("\"echo\"") ? 50 : 0, TimeUnit.MILLISECONDS);
    });
  }
}
