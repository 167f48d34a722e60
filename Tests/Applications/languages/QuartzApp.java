import java.io.FileOutputStream;
import java.io.PrintStream;
import java.sql.SQLException;
import org.quartz.CronScheduleBuilder;
import org.quartz.Job;
import org.quartz.JobBuilder;
import org.quartz.JobExecutionContext;
import org.quartz.TriggerBuilder;
import org.quartz.impl.StdSchedulerFactory;
import org.quartz.utils.DBConnectionManager;

/** Has one cron trigger in Quartz's JDBC store, for `scheduled-jobs`. */
public class QuartzApp implements Job {
  private static PrintStream events;
  private static volatile long lastFiring = System.nanoTime();

  @Override
  public void execute(JobExecutionContext context) {
    lastFiring = System.nanoTime();
    events.print("fire " + context.getScheduledFireTime().getTime() + "\n");
  }

  private static void start() throws Exception {
    events = new PrintStream(new FileOutputStream(System.getenv("ORRERY_EVENTS"), true));
    var scheduler = new StdSchedulerFactory(System.getenv("ORRERY_FOLDER") + "/quartz.properties").getScheduler();
    var job = JobBuilder.newJob(QuartzApp.class).withIdentity("job").build();
    if (!scheduler.checkExists(job.getKey())) {
      var schedule = CronScheduleBuilder.cronSchedule("0/2 * * * * ?");
      scheduler.scheduleJob(job, TriggerBuilder.newTrigger().withSchedule(schedule).build());
    }
    scheduler.start();
    System.err.println("the scheduler runs");
  }

  /** Tells a trigger that is stuck from other causes of a stall. It judges nothing. */
  private static void logOverdueTrigger() {
    String query = "SELECT trigger_state FROM qrtz_triggers WHERE next_fire_time < " + System.currentTimeMillis();
    try (var connection = DBConnectionManager.getInstance().getConnection("db");
        var rows = connection.createStatement().executeQuery(query)) {
      if (rows.next()) {
        System.err.println("the overdue trigger is " + rows.getString(1));
      }
    } catch (SQLException error) {
      System.err.println(error);
    }
  }

  public static void main(String[] arguments) throws InterruptedException {
    try {
      start();
    } catch (Throwable error) {
      // Quartz's threads would keep the process alive.
      error.printStackTrace();
      System.exit(1);
    }
    while (true) {
      Thread.sleep(5000);
      if (System.nanoTime() - lastFiring > 60_000_000_000L) {
        logOverdueTrigger();
      }
    }
  }
}
