// Keeps one FIX session for its owner, a process of Tekil. QuickFIX/J speaks FIX; lines on standard input and output carry the
// messages. A line consists of fields separated by tabs, and a message of FIX fields separated by SOH.
//
//   engine → owner   up SESSION-START | closed | down | scheduled Y-OR-N | logout TEXT | event TEXT | numbers IN OUT
//                    in NUMBER MESSAGE | missing MESSAGE | refused REJECT | store FAULT
//                    sent REFERENCE | unsent REFERENCE | lost REFERENCE | found REFERENCE ANSWER | failed REFERENCE TEXT
//   owner → engine   start SETTINGS LOGON-FIELDS STORE | ack NUMBER | numbers | reconnect | password PASSWORD
//                    send REFERENCE DEADLINE MESSAGE | find REFERENCE SINCE ID | identify REFERENCE SEQUENCE-NUMBER
//
// With a store, a message counts as received only after its `ack`. If this process or its owner dies before that, the venue sends
// it again. `missing` is a message that the venue has asked for again, and `refused` the Reject of one of its own. Without a
// store, the session begins anew with each logon, nothing is acknowledged, and heartbeats are messages like all others.
//
// The setting ReadAhead limits the messages from the oldest one without an `ack` to the newest. Logons, and the venue's messages about
// the session, wait for every `ack`.
//
// `store` follows each check of the database, with an empty FAULT if it works. The owner answers with the present password, URL-encoded.
//
// After `closed` nothing can be sent. It comes before or after `down`, and messages may still follow.
import java.io.*;
import java.nio.charset.StandardCharsets;
import java.sql.*;
import java.util.*;
import java.util.concurrent.*;
import org.apache.mina.core.session.IoSession;
import quickfix.*;
import quickfix.field.*;

public class FixEngine implements ApplicationExtended {
  private static final String SOH = "\u0001";
  static final long STOP_TIMEOUT_MS = 3_000;
  private static final long SCHEDULE_INTERVAL_MS = 1_000;
  /** The fields that belong to a message's header: its type, and who sends it on whose behalf. */
  private static final Set<Integer> HEADER = Set.of(35, 50, 57, 115, 116, 128, 129, 142, 143, 144, 145);

  private final PrintStream out = new PrintStream(new FileOutputStream(FileDescriptor.out), false, StandardCharsets.ISO_8859_1);
  /** Both are null if the session has no store. */
  private Database database;
  private SessionStore store;
  /** An owner that doesn't set ReadAhead relies on getting one message at a time, and only the last one again. */
  private long readAhead = 1;
  private volatile IoSession newestSocket;
  /** The session counts as logged on until all messages of this socket are read, even if it is closed and the next one open. */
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
    if (settings.isSetting(session, "ReadAhead")) readAhead = settings.getLong(session, "ReadAhead");
    MessageStoreFactory stores = !start[3].isEmpty() ? openStore(session, start[3]) : new MemoryStoreFactory();
    var sessions = new DefaultSessionFactory(this, stores, _ -> new GapQueue(), _ -> new EventLog(), new DefaultMessageFactory(),
        new DefaultSessionScheduleFactory());
    var initiator = new ThreadedSocketInitiator(sessions, settings);
    initiator.setIoFilterChainBuilder(chain -> newestSocket = chain.getSession());
    initiator.start();
    watchSchedule(Session.lookupSession(session));
    // Requests wait for the store. If `ack` or `identify` waited behind them, a burst would stop the reading of its own answers.
    ExecutorService requests = Executors.newSingleThreadExecutor();
    ExecutorService lookups = Executors.newSingleThreadExecutor();
    for (String line; (line = lines.readLine()) != null; ) {
      String[] fields = line.split("\t", 4);
      if (fields[0].equals("password")) database.setPassword(fields[1]);
      else if (!fields[0].equals("ack")) (fields[0].equals("identify") ? lookups : requests).execute(() -> serve(session, fields));
      else if (store != null) store.acknowledge(Long.parseLong(fields[1]));
    }
    // Standard input ends when the owner does. A message that nobody acknowledges any more must not delay the end.
    var limit = new Timer(true);
    limit.schedule(new TimerTask() { @Override public void run() { Runtime.getRuntime().halt(0); } }, STOP_TIMEOUT_MS);
    // No order may follow the logout.
    isEnding = true;
    requests.shutdown();
    requests.awaitTermination(STOP_TIMEOUT_MS, TimeUnit.MILLISECONDS);
    initiator.stop();
    if (store != null) store.save();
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
    else if (session.send(message)) tell("sent", reference, message.toString());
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
  @Override public void onBeforeSessionReset(SessionID session) {}
  @Override public boolean canLogon(SessionID session) { return store == null || store.readAhead() == 0; }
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
    // A heartbeat waits, too. So the line goes down, and somebody is told, if the owner can't store a message.
    if (store != null && !type.equals(MsgType.REJECT)) store.awaitFewerThan(1);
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
    if (store != null && readAhead == 1) store.save();
    if (store != null) store.handOver(number);
    tell("in", Long.toString(number), message);
    if (store != null) store.awaitFewerThan(readAhead);
  }

  /** @param text lines with jdbcUrl, username, password, and the schema of the tables */
  private MessageStoreFactory openStore(SessionID session, String text) throws Exception {
    var properties = new Properties();
    for (String line : text.split(SOH)) {
      int equals = line.indexOf('=');
      properties.setProperty(line.substring(0, equals), line.substring(equals + 1));
    }
    database = new Database(properties, fault -> tell("store", fault));
    store = new SessionStore(new SessionRows(database, session), new EventLog(), () -> logonSocket.closeNow());
    return id -> store;
  }

  /**
   * Holds the messages that arrive behind a gap, but hands a Reject over at once. Many venues replace a Reject with a gap fill
   * instead of resending it, and QuickFIX/J drops the queued messages that a gap fill skips.
   */
  private class GapQueue extends InMemoryMessageQueue {
    @Override
    public void enqueue(int sequence, Message message) {
      if (message.getHeader().getOptionalString(MsgType.FIELD).orElse("").equals(MsgType.REJECT)) deliver(message.toRawString());
      else super.enqueue(sequence, message);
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
