import java.io.FileOutputStream;
import java.io.IOException;
import java.util.StringJoiner;

/** Writes its own stack to a file, from the main thread, a lambda and a method that is hot enough to be compiled. */
public class Teller {
  static FileOutputStream log;
  static int calls;

  static byte[] stack() throws InterruptedException {
    StringJoiner own = new StringJoiner(" ");
    for (StackTraceElement frame : new Throwable().getStackTrace()) {
      if (frame.getClassName().equals("Teller") && !frame.getMethodName().equals("stack")) {
        own.add("Teller.java:" + frame.getLineNumber());
      }
    }
    Thread.sleep(10);
    return own.toString().getBytes();
  }

  static void tell() {
    try {
      log.write(stack());
    } catch (IOException | InterruptedException error) {
      throw new IllegalStateException(error);
    }
  }

  static void hot() {
    if (++calls % 5000 == 0) tell();
  }

  public static void main(String[] arguments) throws Exception {
    log = new FileOutputStream("log");
    Thread.sleep(2000);
    for (int round = 0; round < 20000; round++) hot();
    new Thread(() -> tell()).start();
    Thread.sleep(99000);
  }
}
