import com.zaxxer.hikari.HikariDataSource;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Map;
import java.util.Timer;
import java.util.TimerTask;
import org.json.simple.JSONValue;

/** A driver for `set` with HikariCP's pool. SOCKET_TIMEOUT is in seconds; by default there is none. */
public class HikariDriver {
    static final HikariDataSource pool = new HikariDataSource();
    static final Timer timer = new Timer(true);

    static void perform(Map<?, ?> request, Map<String, Object> reply) throws SQLException {
        TimerTask warning = new TimerTask() {
            public void run() {
                System.err.println("a connection has been active for over two minutes");
            }
        };
        try (var connection = pool.getConnection(); var statement = connection.createStatement()) {
            timer.schedule(warning, 120_000, 5_000);
            if (request.get("type").equals("add")) {
                statement.execute("INSERT INTO elements VALUES (" + request.get("element") + ")");
                return;
            }
            var elements = new ArrayList<Integer>();
            var rows = statement.executeQuery("SELECT element FROM elements");
            while (rows.next()) elements.add(rows.getInt(1));
            reply.put("value", elements);
        } finally {
            warning.cancel();
        }
    }

    public static void main(String[] arguments) throws Exception {
        String timeout = System.getenv().getOrDefault("SOCKET_TIMEOUT", "0");
        pool.setJdbcUrl("jdbc:postgresql://postgres/postgres?user=postgres&socketTimeout=" + timeout);
        var input = new BufferedReader(new InputStreamReader(System.in));
        for (String line; (line = input.readLine()) != null; ) {
            var message = (Map<?, ?>) JSONValue.parse(line);
            var request = (Map<?, ?>) message.get("body");
            var reply = new HashMap<String, Object>();
            reply.put("type", request.get("type") + "_ok");
            reply.put("in_reply_to", request.get("msg_id"));
            try {
                if (!request.get("type").equals("init")) perform(request, reply);
            } catch (SQLException | RuntimeException error) {
                reply.putAll(Map.of("type", "error", "code", 13, "text", error.toString()));
            }
            var envelope = Map.of("src", message.get("dest"), "dest", message.get("src"), "body", reply);
            System.out.println(JSONValue.toJSONString(envelope));
        }
    }
}
