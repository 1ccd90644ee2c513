// Keeps one FIX session for its owner, a process of Tekil. QuickFIX/J speaks FIX; lines on standard input and output carry the
// messages. A line consists of fields separated by tabs, and a message of FIX fields separated by SOH.
//
//   engine → owner   up SESSION-START | down | scheduled Y-OR-N | logout TEXT | event TEXT | numbers IN OUT
//                    in NUMBER MESSAGE | missing MESSAGE | refused REJECT
//                    sent REFERENCE | unsent REFERENCE | lost REFERENCE | found REFERENCE ANSWER | failed REFERENCE TEXT
//   owner → engine   start SETTINGS LOGON-FIELDS STORE | ack NUMBER | numbers | reconnect
//                    send REFERENCE DEADLINE MESSAGE | find REFERENCE SINCE ID | identify REFERENCE SEQUENCE-NUMBER
//
// With a store, a message counts as received only after its `ack`. If this process or its owner dies before that, the venue sends
// it again. `missing` is a message that the venue has asked for again, and `refused` the Reject of one of its own. Without a
// store, the session begins anew with each logon, nothing is acknowledged, and heartbeats are messages like all others.
import java.io.*;
import java.nio.charset.StandardCharsets;
import java.sql.*;
import java.util.*;
import java.util.concurrent.*;
import java.util.concurrent.TimeUnit;
import com.zaxxer.hikari.*;
import org.apache.mina.core.session.IoSession;
import quickfix.*;
import quickfix.field.*;

public class FixEngine implements Application {
  private static final String SOH = "\u0001";
  private static final String LOGON = SOH + "35=A" + SOH;
  private static final long STOP_TIMEOUT_MS = 3_000;
  private static final long SCHEDULE_INTERVAL_MS = 1_000;
  /** The fields that belong to a message's header: its type, and who sends it on whose behalf. */
  private static final Set<Integer> HEADER = Set.of(35, 50, 57, 115, 116, 128, 129, 142, 143, 144, 145);
  /** QuickFIX/J keeps the sequence numbers and the sent messages here. */
  private static final String SESSION_NAME = "beginstring, sendercompid, sendersubid, senderlocid, targetcompid, targetsubid, "
      + "targetlocid, session_qualifier";
  private static final String TABLES = """
      create table if not exists sessions (NAMES, creation_time timestamp not null, incoming_seqnum integer not null,
        outgoing_seqnum integer not null, primary key (KEY));
      create table if not exists messages (NAMES, msgseqnum integer not null, message text not null, primary key (KEY, msgseqnum))
      """.replace("NAMES", SESSION_NAME.replace(",", " text not null,") + " text not null").replace("KEY", SESSION_NAME);
  /** Held as long as this process lives, so that the next one can't read the numbers too early. */
  private static final String LOCK = "select pg_advisory_lock(hashtextextended(current_schema() || ' FIX session', 0))";

  private final PrintStream out = new PrintStream(new FileOutputStream(FileDescriptor.out), false, StandardCharsets.ISO_8859_1);
  private final Map<Long, CountDownLatch> unacknowledged = new ConcurrentHashMap<>();
  /** Undefined if the session has no store. */
  private HikariDataSource database;
  private volatile IoSession newestSocket;
  /** The session counts as logged on until all messages of this socket are stored, even if it is closed and the next one open. */
  private volatile IoSession logonSocket;
  private long received = 0;
  private String[] logonFields = {};

  public static void main(String[] arguments) throws Exception {
    new FixEngine().run();
  }

  private void run() throws Exception {
    var lines = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.ISO_8859_1));
    String[] start = lines.readLine().split("\t", 4);
    logonFields = start[2].isEmpty() ? logonFields : start[2].split(SOH);
    var settings = new SessionSettings(linesOf(start[1]));
    SessionID session = settings.sectionIterator().next();
    MessageStoreFactory store = !start[3].isEmpty() ? openStore(settings, start[3]) : new MemoryStoreFactory();
    var initiator = new ThreadedSocketInitiator(this, store, settings, id -> new EventLog(), new DefaultMessageFactory());
    initiator.setIoFilterChainBuilder(chain -> newestSocket = chain.getSession());
    initiator.start();
    watchSchedule(Session.lookupSession(session));
    for (String line; (line = lines.readLine()) != null; ) {
      String[] fields = line.split("\t", 4);
      if (fields[0].equals("ack")) acknowledge(Long.parseLong(fields[1]));
      if (fields[0].equals("send")) send(session, fields[1], Long.parseLong(fields[2]), fields[3]);
      if (fields[0].equals("find")) find(fields[1], Long.parseLong(fields[2]), fields[3]);
      if (fields[0].equals("identify")) identify(session, fields[1], Integer.parseInt(fields[2]));
      if (fields[0].equals("reconnect")) Session.lookupSession(session).disconnect("the owner asked for it", false);
      if (fields[0].equals("numbers")) {
        Session state = Session.lookupSession(session);
        tell("numbers", Integer.toString(state.getExpectedTargetNum()), Integer.toString(state.getExpectedSenderNum()));
      }
    }
    // Standard input ends when the owner does. A message that nobody acknowledges any more must not delay the end.
    var limit = new Timer(true);
    limit.schedule(new TimerTask() { @Override public void run() { Runtime.getRuntime().halt(0); } }, STOP_TIMEOUT_MS);
    initiator.stop();
    Runtime.getRuntime().halt(0);
  }

  private void watchSchedule(Session session) {
    Runnable report = () -> tell("scheduled", session.isSessionTime() ? "Y" : "N");
    Executors.newSingleThreadScheduledExecutor().scheduleWithFixedDelay(report, 0, SCHEDULE_INTERVAL_MS, TimeUnit.MILLISECONDS);
  }

  private static InputStream linesOf(String text) {
    return new ByteArrayInputStream(text.replace(SOH, "\n").getBytes(StandardCharsets.ISO_8859_1));
  }

  private synchronized void tell(String... fields) {
    for (int i = 0; i < fields.length; i++) fields[i] = fields[i].replaceAll("[\t\r\n]", " ");
    out.print(String.join("\t", fields) + "\n");
    out.flush();
  }

  private void send(SessionID id, String reference, long deadline, String text) throws IOException {
    Session session = Session.lookupSession(id);
    Message message = new Message();
    addFields(message, List.of(text.split(SOH)).iterator());
    boolean canSend = System.currentTimeMillis() <= deadline && session != null && session.isLoggedOn() && !logonSocket.isClosing();
    if (!canSend) tell("unsent", reference);
    else if (session.send(message)) tell("sent", reference);
    else {
      tell("lost", reference);
      // After the next logon, both sides find out what is missing.
      session.disconnect("a message could not be sent", false);
    }
  }

  /** Answers N if no message with this ClOrdID was sent since a time. Any session may have sent it, and forgets it at a reset. */
  private void find(String reference, long since, String id) {
    String query = "select exists (select from messages where strpos(message, ?) > 0) or exists (select from sessions where creation_time >= ?)";
    boolean isPossible = true;
    try (Connection connection = database.getConnection(); PreparedStatement statement = connection.prepareStatement(query)) {
      statement.setString(1, SOH + "11=" + id + SOH);
      statement.setTimestamp(2, new Timestamp(since));
      ResultSet result = statement.executeQuery();
      isPossible = !result.next() || result.getBoolean(1);
    } catch (SQLException error) {
      tell("event", error.getMessage());
    }
    tell("found", reference, isPossible ? "Y" : "N");
  }

  /** Answers with the message that this session has sent with a number; empty if there is none. */
  private void identify(SessionID session, String reference, int sequenceNumber) {
    var messages = new ArrayList<String>();
    try {
      Session.lookupSession(session).getStore().get(sequenceNumber, sequenceNumber, messages);
      tell("found", reference, messages.isEmpty() ? "" : messages.get(0));
    } catch (IOException error) {
      tell("failed", reference, error.toString());
    }
  }

  /** A repeating group is written as `453{`, the fields of one entry, and `}`. */
  private static void addFields(FieldMap target, Iterator<String> fields) {
    while (fields.hasNext()) {
      String field = fields.next();
      if (field.equals("}")) return;
      if (field.endsWith("{")) {
        var entry = new FieldList();
        addFields(entry, fields);
        target.addGroup(entry.asGroup(Integer.parseInt(field.substring(0, field.length() - 1))));
        continue;
      }
      int equals = field.indexOf('=');
      int tag = Integer.parseInt(field.substring(0, equals));
      FieldMap part = target instanceof Message message && HEADER.contains(tag) ? message.getHeader() : target;
      part.setString(tag, field.substring(equals + 1));
    }
  }

  /** The fields of a group's entry, which must keep their order. */
  @SuppressWarnings("serial")
  private static class FieldList extends FieldMap {
    private final List<Integer> tags = new ArrayList<>();

    @Override
    public void setString(int tag, String value) {
      tags.add(tag);
      super.setString(tag, value);
    }

    Group asGroup(int countTag) {
      int[] order = tags.stream().mapToInt(Integer::intValue).toArray();
      var group = new Group(countTag, order[0], order);
      group.setFields(this);
      group.setGroups(this);
      return group;
    }
  }

  @Override public void onCreate(SessionID session) {}
  @Override public void onLogout(SessionID session) { tell("down"); }

  @Override
  public void onLogon(SessionID session) {
    try {
      tell("up", Long.toString(Session.lookupSession(session).getStartTime().getTime()));
    } catch (IOException error) {
      throw new UncheckedIOException(error);
    }
  }

  @Override
  public void toAdmin(Message message, SessionID session) {
    String type = message.getHeader().getOptionalString(MsgType.FIELD).orElse("");
    if (type.equals(MsgType.LOGON)) {
      logonSocket = newestSocket;
      addFields(message, List.of(logonFields).iterator());
    }
    if (type.equals(MsgType.REJECT)) tell("refused", message.toString());
  }

  @Override
  public void fromAdmin(Message message, SessionID session) throws FieldNotFound {
    String type = message.getHeader().getString(MsgType.FIELD);
    if (type.equals(MsgType.LOGOUT)) tell("logout", message.isSetField(Text.FIELD) ? message.getString(Text.FIELD) : "");
    boolean isWanted = type.equals(MsgType.REJECT) || database == null && type.equals(MsgType.HEARTBEAT);
    if (isWanted) deliver(message.toRawString());
  }

  /** An order must not reach the venue late. So nothing is repeated: the venue gets a gap fill, and the owner decides. */
  @Override
  public void toApp(Message message, SessionID session) throws DoNotSend {
    if (!message.getHeader().isSetField(PossDupFlag.FIELD)) return;
    tell("missing", message.toString());
    throw new DoNotSend();
  }

  @Override
  public void fromApp(Message message, SessionID session) {
    deliver(message.toRawString());
  }

  private void deliver(String message) {
    long number = ++received;
    var acknowledgement = new CountDownLatch(1);
    if (database != null) unacknowledged.put(number, acknowledgement);
    tell("in", Long.toString(number), message);
    if (database == null) return;
    try {
      acknowledgement.await();
    } catch (InterruptedException error) {
      throw new IllegalStateException(error);
    }
  }

  private void acknowledge(long number) {
    CountDownLatch acknowledgement = unacknowledged.remove(number);
    if (acknowledgement != null) acknowledgement.countDown();
  }

  /** @param text the settings of HikariCP. "schema" is the one in which the tables are. */
  private MessageStoreFactory openStore(SessionSettings settings, String text) throws Exception {
    var properties = new Properties();
    for (String line : text.split(SOH)) {
      int equals = line.indexOf('=');
      properties.setProperty(line.substring(0, equals), line.substring(equals + 1));
    }
    database = new HikariDataSource(new HikariConfig(properties));
    // Never returned to the pool, because the lock belongs to it.
    Connection owner = database.getConnection();
    try (Statement statement = owner.createStatement()) {
      statement.execute(LOCK);
      statement.execute(TABLES);
    }
    var factory = new JdbcStoreFactory(settings);
    factory.setDataSource(database);
    return session -> withoutLogons(factory.create(session));
  }

  /** Logons contain the password. They are never repeated, so they needn't be stored. */
  private static MessageStore withoutLogons(MessageStore store) {
    return (MessageStore) java.lang.reflect.Proxy.newProxyInstance(
        FixEngine.class.getClassLoader(),
        new Class<?>[] {MessageStore.class},
        (proxy, method, values) -> {
          if (method.getName().equals("set") && ((String) values[1]).contains(LOGON)) return true;
          try {
            return method.invoke(store, values);
          } catch (java.lang.reflect.InvocationTargetException error) {
            throw error.getCause();
          }
        });
  }

  /** Messages aren't logged, because a logon contains the password. */
  private class EventLog implements Log {
    @Override public void clear() {}
    @Override public void onIncoming(String message) {}
    @Override public void onOutgoing(String message) {}
    @Override public void onEvent(String text) { tell("event", text); }
    @Override public void onErrorEvent(String text) { tell("event", text); }
  }
}
