// The FIX session of a test venue, on another engine than the adapter's: Philadelphia. The test decides what the venue does.
//
//   venue → test   listening PORT | logon MESSAGE | in MESSAGE
//   test → venue   send TYPE FIELDS | logout TEXT | cut | skip | freeze
import com.paritytrading.philadelphia.*;
import java.io.*;
import java.net.InetSocketAddress;
import java.nio.channels.*;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.*;

public class TestVenue {
  private static final String SOH = "\u0001";
  private static final int HEARTBEAT_SECONDS = 3;
  private static final PrintStream OUT = new PrintStream(System.out, true, StandardCharsets.ISO_8859_1);
  private static final BlockingQueue<String[]> ORDERS = new LinkedBlockingQueue<>();
  private static String password;

  /** @param arguments the version of FIX, "keep" or "restart" for the sequence numbers after a lost connection, and the password, if any */
  public static void main(String[] arguments) throws Exception {
    password = arguments[2];
    var server = ServerSocketChannel.open().bind(new InetSocketAddress("127.0.0.1", 0));
    OUT.println("listening\t" + server.socket().getLocalPort());
    new Thread(TestVenue::readOrders).start();
    boolean restarts = arguments[1].equals("restart");
    long in = 1;
    long out = 1;
    while (true) {
      SocketChannel channel = server.accept();
      channel.configureBlocking(false);
      var session = new Session(channel, arguments[0], restarts ? 1 : in, restarts ? 1 : out);
      session.run();
      in = session.connection.getInMsgSeqNum();
      out = session.connection.getOutMsgSeqNum();
    }
  }

  private static void readOrders() {
    try (var lines = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.ISO_8859_1))) {
      for (String line; (line = lines.readLine()) != null; ) ORDERS.add(line.split("\t", 3));
    } catch (IOException error) {
      throw new UncheckedIOException(error);
    }
    System.exit(0);
  }

  private static String textOf(FIXMessage message) {
    var text = new StringBuilder();
    for (int i = 0; i < message.getFieldCount(); i++) text.append(message.tagAt(i)).append('=').append(message.valueAt(i).asString()).append(SOH);
    return text.toString();
  }

  private static class Session implements FIXConnectionStatusListener {
    final FIXConnection connection;
    private final SocketChannel channel;
    private boolean isOpen = true;
    private boolean isFrozen = false;
    private boolean isAdmitted = password.isEmpty();

    Session(SocketChannel channel, String version, long in, long out) {
      this.channel = channel;
      var config = FIXConfig.newBuilder().setBeginString(version).setHeartBtInt(HEARTBEAT_SECONDS).setInMsgSeqNum(in).setOutMsgSeqNum(out)
          .setMaxFieldCount(100).setFieldCapacity(300).setRxBufferCapacity(65536).setTxBufferCapacity(65536).build();
      connection = new FIXConnection(channel, config, message -> OUT.println("in\t" + textOf(message)), this, System.currentTimeMillis());
    }

    void run() throws IOException, InterruptedException {
      while (isOpen) {
        connection.setCurrentTimeMillis(System.currentTimeMillis());
        try {
          if (!isFrozen && connection.receive() < 0) break;
          // Ends a session whose other side is silent, so that the next one can begin.
          if (!isFrozen) connection.keepAlive();
          if (!isAdmitted) Thread.sleep(1);
          String[] order = isAdmitted ? ORDERS.poll(1, TimeUnit.MILLISECONDS) : null;
          if (order != null) obey(order);
        } catch (IOException error) {
          break;
        }
      }
      channel.close();
    }

    private void obey(String[] order) throws IOException {
      switch (order[0]) {
        case "logout" -> connection.sendLogout(order[1]);
        case "cut" -> isOpen = false;
        case "skip" -> connection.setOutMsgSeqNum(connection.getOutMsgSeqNum() + 1);
        case "freeze" -> isFrozen = true;
        case "send" -> {
          FIXMessage message = connection.create();
          connection.prepare(message, order[1]);
          for (String field : order[2].split(SOH)) {
            int equals = field.indexOf('=');
            message.addField(Integer.parseInt(field.substring(0, equals))).setString(field.substring(equals + 1));
          }
          connection.send(message);
        }
        default -> throw new IllegalArgumentException(order[0]);
      }
    }

    @Override public void close(FIXConnection connection, String reason) { isOpen = false; }
    @Override public void sequenceReset(FIXConnection connection) {}
    @Override public void tooLowMsgSeqNum(FIXConnection connection, long received, long expected) { isOpen = false; }
    @Override public void reject(FIXConnection connection, FIXMessage message) { OUT.println("in\t" + textOf(message)); }
    @Override public void logout(FIXConnection connection, FIXMessage message) throws IOException { connection.sendLogout(); isOpen = false; }

    @Override
    public void logon(FIXConnection connection, FIXMessage message) throws IOException {
      OUT.println("logon\t" + textOf(message));
      FIXValue given = message.valueOf(554);
      if (!password.isEmpty() && (given == null || !given.contentEquals(password))) {
        isOpen = false;
        return;
      }
      FIXValue reset = message.valueOf(141);
      connection.sendLogon(reset != null && reset.asBoolean());
      isAdmitted = true;
    }
  }
}
