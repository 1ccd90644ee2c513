// Keeps one FIX session for its owner, a process of Tekil. QuickFIX/J speaks FIX; lines on standard input and output carry the
// messages. A line consists of fields separated by tabs, and a message of FIX fields separated by SOH.
//
//   engine → owner   up SESSION-START | closed | down | scheduled Y-OR-N | logout TEXT | event TEXT | numbers IN OUT
//                    in NUMBER MESSAGE | missing MESSAGE | refused REJECT
//                    sent REFERENCE | unsent REFERENCE | lost REFERENCE | found REFERENCE ANSWER | failed REFERENCE TEXT
//   owner → engine   start SETTINGS LOGON-FIELDS STORE | ack NUMBER | numbers | reconnect
//                    send REFERENCE DEADLINE MESSAGE | find REFERENCE SINCE ID | identify REFERENCE SEQUENCE-NUMBER
//
// With a store, a message counts as received only after its `ack`. If this process or its owner dies before that, the venue sends
// it again. `missing` is a message that the venue has asked for again, and `refused` the Reject of one of its own. Without a
// store, the session begins anew with each logon, nothing is acknowledged, and heartbeats are messages like all others.
//
// After `closed` nothing can be sent. It comes before or after `down`, and messages may still follow.
import java.io.*;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.sql.*;
import java.util.*;
import java.util.concurrent.*;
import java.util.concurrent.TimeUnit;
import javax.sql.DataSource;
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
      create table if not exists messages (NAMES, msgseqnum integer not null, message text not null, primary key (KEY, msgseqnum));
      create table if not exists engine (one boolean primary key default true, number bigint not null)
      """.replace("NAMES", SESSION_NAME.replace(",", " text not null,") + " text not null").replace("KEY", SESSION_NAME);

  private final PrintStream out = new PrintStream(new FileOutputStream(FileDescriptor.out), false, StandardCharsets.ISO_8859_1);
  private final Map<Long, CountDownLatch> unacknowledged = new ConcurrentHashMap<>();
  /** Undefined if the session has no store. */
  private Database database;
  private volatile IoSession newestSocket;
  /** The session counts as logged on until all messages of this socket are stored, even if it is closed and the next one open. */
  private volatile IoSession logonSocket;
  private volatile boolean isEnding;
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
    // Requests wait for the store. If an `ack` waited behind them, a burst would stop the reading of its own answers.
    ExecutorService requests = Executors.newSingleThreadExecutor();
    for (String line; (line = lines.readLine()) != null; ) {
      String[] fields = line.split("\t", 4);
      if (fields[0].equals("ack")) acknowledge(Long.parseLong(fields[1]));
      else requests.execute(() -> serve(session, fields));
    }
    // Standard input ends when the owner does. A message that nobody acknowledges any more must not delay the end.
    var limit = new Timer(true);
    limit.schedule(new TimerTask() { @Override public void run() { Runtime.getRuntime().halt(0); } }, STOP_TIMEOUT_MS);
    // No order may follow the logout.
    isEnding = true;
    requests.shutdown();
    requests.awaitTermination(STOP_TIMEOUT_MS, TimeUnit.MILLISECONDS);
    initiator.stop();
    Runtime.getRuntime().halt(0);
  }

  private void serve(SessionID session, String[] fields) {
    try {
      if (fields[0].equals("send")) send(session, fields[1], Long.parseLong(fields[2]), fields[3]);
      if (fields[0].equals("find")) find(fields[1], Long.parseLong(fields[2]), fields[3]);
      if (fields[0].equals("identify")) identify(session, fields[1], Integer.parseInt(fields[2]));
      if (fields[0].equals("reconnect")) Session.lookupSession(session).disconnect("the owner asked for it", false);
      if (fields[0].equals("numbers")) {
        Session state = Session.lookupSession(session);
        tell("numbers", Integer.toString(state.getExpectedTargetNum()), Integer.toString(state.getExpectedSenderNum()));
      }
    } catch (IOException | RuntimeException error) {
      if (fields.length > 1) tell("failed", fields[1], error.toString());
      else tell("event", error.toString());
    }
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
    // Connecting can take seconds, so it comes before the look at the clock.
    boolean canSend = !isEnding && (database == null || database.isReachable())
        && System.currentTimeMillis() <= deadline && session != null && session.isLoggedOn() && !logonSocket.isClosing();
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
    try (PreparedStatement statement = database.connection().prepareStatement(query)) {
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
    logonSocket.getCloseFuture().addListener(closing -> tellClosed(closing.getSession()));
  }

  /** It shares the lock of `tell`, so that `closed` never follows the `up` of a later connection. */
  private synchronized void tellClosed(IoSession socket) {
    if (socket == logonSocket) tell("closed");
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
    boolean isWanted = type.equals(MsgType.REJECT) || type.equals(MsgType.SEQUENCE_RESET)
        || database == null && type.equals(MsgType.HEARTBEAT);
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

  /** @param text lines with jdbcUrl, username, password, and the schema of the tables */
  private MessageStoreFactory openStore(SessionSettings settings, String text) throws Exception {
    var properties = new Properties();
    for (String line : text.split(SOH)) {
      int equals = line.indexOf('=');
      properties.setProperty(line.substring(0, equals), line.substring(equals + 1));
    }
    database = new Database(properties);
    var factory = new JdbcStoreFactory(settings);
    factory.setDataSource(database.asDataSource());
    return session -> withoutLogons(factory.create(session));
  }

  /** Logons contain the password. They are never repeated, so they needn't be stored. */
  private static MessageStore withoutLogons(MessageStore store) {
    return implement(MessageStore.class, (proxy, method, values) -> {
      if (method.getName().equals("set") && ((String) values[1]).contains(LOGON)) return true;
      return forward(store, method, values);
    });
  }

  private static <T> T implement(Class<T> type, InvocationHandler handler) {
    return type.cast(Proxy.newProxyInstance(FixEngine.class.getClassLoader(), new Class<?>[] {type}, handler));
  }

  private static Object forward(Object target, Method method, Object[] values) throws Throwable {
    try {
      return method.invoke(target, values);
    } catch (InvocationTargetException error) {
      throw error.getCause();
    }
  }

  /**
   * The store's only connection, which also holds the session's lock. Each message is stored before it is sent, so an engine that
   * has lost the lock can't send. The newest engine takes the lock from a frozen one, which ends as soon as it notices.
   */
  private static class Database {
    private static final String NAME = "tekil FIX engine";
    private static final String KEY = "hashtextextended(current_schema() || ' FIX session', 0)";
    private static final String TAKE_NUMBER =
        "insert into engine (number) values (1) on conflict (one) do update set number = engine.number + 1 returning number";
    /** An engine of 0.3.0 has another name. It keeps the lock, because it would go on without it. */
    private static final String END_HOLDER = "select count(pg_terminate_backend(pid)) from pg_locks join pg_stat_activity using (pid) "
        + "where locktype = 'advisory' and granted and objsubid = 1 and (classid::bigint << 32 | objid::bigint) = " + KEY
        + " and datname = current_database() and application_name = '" + NAME + "'";
    private static final int CONNECT_TIMEOUT_SECONDS = 5;
    private static final int ANSWER_TIMEOUT_SECONDS = 10;
    private static final long CHECK_INTERVAL_MS = 500;

    private final Properties settings;
    private final long number;
    private Connection connection;
    private long checkedAt;

    Database(Properties settings) throws SQLException {
      this.settings = settings;
      connection = open();
      try (Statement statement = connection.createStatement()) {
        statement.execute(TABLES);
      }
      number = ask(TAKE_NUMBER);
      // The engine before may still be logging out.
      lock(STOP_TIMEOUT_MS);
      Executors.newSingleThreadScheduledExecutor(Database::daemon)
          .scheduleWithFixedDelay(this::isReachable, 0, CHECK_INTERVAL_MS, TimeUnit.MILLISECONDS);
    }

    /** Returns the connection, or a new one if it has failed. */
    synchronized Connection connection() throws SQLException {
      boolean isChecked = System.nanoTime() - checkedAt < TimeUnit.MILLISECONDS.toNanos(CHECK_INTERVAL_MS);
      if (isChecked && !connection.isClosed()) return connection;
      if (!connection.isValid(ANSWER_TIMEOUT_SECONDS)) {
        connection.close();
        connection = open();
        lock(0);
      }
      checkedAt = System.nanoTime();
      return connection;
    }

    boolean isReachable() {
      try {
        connection();
        return true;
      } catch (SQLException error) {
        return false;
      }
    }

    /** QuickFIX/J only asks for connections, and closes each after one statement. */
    DataSource asDataSource() {
      Connection shared = implement(Connection.class,
          (proxy, method, values) -> method.getName().equals("close") ? null : forward(connection(), method, values));
      return implement(DataSource.class, (proxy, method, values) -> shared);
    }

    private Connection open() throws SQLException {
      var properties = new Properties();
      properties.setProperty("user", settings.getProperty("username"));
      properties.setProperty("password", settings.getProperty("password"));
      properties.setProperty("ApplicationName", NAME);
      properties.setProperty("loginTimeout", Integer.toString(CONNECT_TIMEOUT_SECONDS));
      properties.setProperty("socketTimeout", Integer.toString(ANSWER_TIMEOUT_SECONDS));
      Connection opened = DriverManager.getConnection(settings.getProperty("jdbcUrl"), properties);
      opened.setSchema(settings.getProperty("schema"));
      return opened;
    }

    /** Takes the lock, or closes the connection. Ends the process if a newer engine has started. */
    private void lock(long patienceMs) throws SQLException {
      try {
        for (long waitedMs = 0; ; waitedMs += CHECK_INTERVAL_MS) {
          boolean isLocked = ask("select pg_try_advisory_lock(" + KEY + ")::int") == 1;
          if (ask("select coalesce(max(number), 0) from engine") > number) {
            System.err.println("a newer engine has taken over the FIX session");
            Runtime.getRuntime().halt(1);
          }
          if (isLocked) return;
          if (waitedMs >= patienceMs) ask(END_HOLDER);
          Thread.sleep(CHECK_INTERVAL_MS);
        }
      } catch (SQLException | InterruptedException error) {
        connection.close();
        throw new SQLException("the FIX session could not be locked", error);
      }
    }

    private long ask(String query) throws SQLException {
      try (Statement statement = connection.createStatement(); ResultSet result = statement.executeQuery(query)) {
        result.next();
        return result.getLong(1);
      }
    }

    private static Thread daemon(Runnable work) {
      var thread = new Thread(work);
      thread.setDaemon(true);
      return thread;
    }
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
