import org.apache.flink.api.common.serialization.SimpleStringEncoder;
import org.apache.flink.api.common.typeinfo.Types;
import org.apache.flink.api.java.tuple.Tuple2;
import org.apache.flink.connector.file.sink.FileSink;
import org.apache.flink.core.fs.Path;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;
import org.apache.flink.streaming.api.functions.sink.filesystem.bucketassigners.BasePathBucketAssigner;
import org.apache.flink.streaming.api.functions.sink.filesystem.rollingpolicies.OnCheckpointRollingPolicy;

/** Counts the numbers below RECORDS by their last digit, and writes each new count as a line "(digit,count)". */
public class Count {
  public static void main(String[] arguments) throws Exception {
    // The job would otherwise take all its slots from the first TaskManager that registers.
    Thread.sleep(2000);
    var flink = StreamExecutionEnvironment.getExecutionEnvironment();
    var sink = FileSink.forRowFormat(new Path(arguments[0]), new SimpleStringEncoder<Tuple2<Long, Long>>())
        .withBucketAssigner(new BasePathBucketAssigner<>()).withRollingPolicy(OnCheckpointRollingPolicy.build());
    flink.fromSequence(0, Long.parseLong(arguments[1]) - 1)
        .map(number -> {
          // Computing takes almost no virtual time, so without a pause the job would end before any fault.
          Thread.sleep(100);
          return Tuple2.of(number % 10, 1L);
        }).returns(Types.TUPLE(Types.LONG, Types.LONG))
        .keyBy(pair -> pair.f0, Types.LONG).sum(1).sinkTo(sink.build());
    flink.execute("count");
  }
}
