import java.net.ServerSocket;
import java.net.Socket;

/** A server that tells each client an identity hash and the time, or with an argument its client. */
public class Hashes {
  public static void main(String[] arguments) throws Exception {
    if (arguments.length > 0) {
      try (Socket socket = new Socket(arguments[0], 7000)) {
        socket.getInputStream().transferTo(System.out);
      }
      return;
    }
    try (ServerSocket listener = new ServerSocket(7000)) {
      while (true) {
        try (Socket socket = listener.accept()) {
          String line = String.join(" ", "hash", Integer.toString(new Object().hashCode()), Long.toString(System.nanoTime()));
          socket.getOutputStream().write(line.concat("\n").getBytes());
        }
      }
    }
  }
}
