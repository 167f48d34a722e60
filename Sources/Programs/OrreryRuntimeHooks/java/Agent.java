package orrery.hooks;

import java.io.DataInputStream;
import java.io.File;
import java.io.FileInputStream;
import java.lang.instrument.ClassFileTransformer;
import java.lang.instrument.Instrumentation;
import java.security.ProtectionDomain;

/** Puts sites into the application's own classes. It uses no lambdas, which would slow the JVM's start. */
public final class Agent implements ClassFileTransformer {
  private static final int MOST_CLASSES = 2000;
  /** These are foreign even in the application's jar. */
  private static final String[] FOREIGN_PACKAGES =
      ("java/ javax/ jdk/ sun/ com/sun/ jakarta/ kotlin/ kotlinx/ scala/ groovy/ clojure/ junit/ org/junit/"
              + " org/opentest4j/ org/testng/ org/hamcrest/ org/assertj/ org/mockito/ org/jacoco/ net/bytebuddy/"
              + " org/objectweb/ org/gradle/ org/apache/maven/ org/codehaus/ org/slf4j/ ch/qos/ org/apache/log4j/"
              + " org/apache/logging/ org/apache/commons/ org/springframework/ org/hibernate/ org/eclipse/jetty/"
              + " com/fasterxml/ com/google/common/ com/google/protobuf/ io/netty/ io/grpc/ io/opentelemetry/")
          .split(" ");
  private static final String[] DEPENDENCY_FOLDERS =
      "/.m2/ /.gradle/ /.ivy2/ /coursier/ /usr/share/ /lib/ /libs/ /dependency/".split(" ");

  /** The main class or jar. */
  private final String main = System.getProperty("sun.java.command", "").split(" ")[0];
  private final String project = projectOf(main.replace('.', '/'));
  private int classes;

  public static void premain(String options, Instrumentation jvm) {
    try {
      DataInputStream random = new DataInputStream(new FileInputStream("/dev/urandom"));
      Sites.state = random.readLong();
      random.close();
      // Retransforming agents come last, so JaCoCo still knows a class by the checksum of its file.
      jvm.addTransformer(new Agent(), true);
      // A site without a name; `File` would drop a slash at the end.
      new File(Sites.PREFIX + "|").canRead();
    } catch (Throwable ignored) {
      // It would end the JVM. The supervisor names a process that has no hook.
    }
  }

  @Override
  public byte[] transform(ClassLoader loader, String name, Class<?> old, ProtectionDomain domain, byte[] bytes) {
    try {
      if (loader == null || name == null || classes >= MOST_CLASSES || !isOwn(name, domain)) return null;
      // An isolating loader may hide the class that sites call.
      if (Class.forName(Sites.class.getName(), false, loader) != Sites.class) return null;
      classes++;
      return new ClassRewriter(bytes).rewrite(name);
    } catch (Throwable ignored) {
      return null;
    }
  }

  private boolean isOwn(String name, ProtectionDomain domain) {
    if (domain == null || domain.getCodeSource() == null || domain.getCodeSource().getLocation() == null) return false;
    String source = domain.getCodeSource().getLocation().toString();
    if (source.startsWith("jrt:/java.") || source.startsWith("jrt:/jdk.")) return false;
    if (!source.contains(".jar")) return true;
    if (startsWithAny(name, FOREIGN_PACKAGES)) return false;
    if (source.endsWith("/" + new File(main).getName()) || projectOf(name).equals(project)) return true;
    for (String folder : DEPENDENCY_FOLDERS) {
      if (source.contains(folder) && !source.contains("/build/libs/")) return false;
    }
    return true;
  }

  /** The start of a class's package, such as `com/example/`. */
  private static String projectOf(String name) {
    int parts = name.startsWith("org/apache/") ? 3 : name.indexOf('/') > 3 ? 1 : 2, end = 0;
    while (parts-- > 0) end = Math.max(end, name.indexOf('/', end) + 1);
    return name.substring(0, end);
  }

  static boolean startsWithAny(String name, String[] prefixes) {
    for (String prefix : prefixes) {
      if (name.startsWith(prefix)) return true;
    }
    return false;
  }
}
