import java.io.IOException;
import java.sql.*;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;
import quickfix.SessionID;

/**
 * The sequence numbers and sent messages of a session, in the tables of QuickFIX/J's JdbcStore. That class takes three statements for
 * a message and its answer, which makes a burst slow. This one stores both numbers with each message.
 */
class SessionRows {
  private static final String KEY = "beginstring, sendercompid, sendersubid, senderlocid, targetcompid, targetsubid, "
      + "targetlocid, session_qualifier";
  static final String TABLES = """
      create table if not exists sessions (NAMES, creation_time timestamp not null, incoming_seqnum integer not null,
        outgoing_seqnum integer not null, primary key (KEY));
      create table if not exists messages (NAMES, msgseqnum integer not null, message text not null, primary key (KEY, msgseqnum));
      """.replace("NAMES", KEY.replace(",", " text not null,") + " text not null").replace("KEY", KEY);
  private static final String SET_NUMBERS = "update sessions set incoming_seqnum = ?, outgoing_seqnum = ? where OWN";
  /**
   * Heartbeats, test requests and status requests are kept for this many messages, because a rejection may name only a number.
   * Orders stay: one that is missing here counts as never sent.
   */
  private static final int KEPT_ROUTINE_MESSAGES = 10_000;

  private interface RowReader {
    void read(ResultSet row) throws SQLException;
  }

  private interface Change {
    void run() throws IOException;
  }

  private final Database database;
  private final List<String> key;
  private boolean isResetPending;
  volatile long createdAtMs;
  volatile int incoming;
  volatile int outgoing;

  SessionRows(Database database, SessionID id) throws IOException {
    this.database = database;
    key = Stream.of(id.getBeginString(), id.getSenderCompID(), id.getSenderSubID(), id.getSenderLocationID(), id.getTargetCompID(),
        id.getTargetSubID(), id.getTargetLocationID(), id.getSessionQualifier()).map(part -> part.isEmpty() ? "-" : part).toList();
    change("insert into sessions (KEY, creation_time, incoming_seqnum, outgoing_seqnum) select KEY, ?, 1, 1 from own "
        + "on conflict (KEY) do nothing",
        new Timestamp(System.currentTimeMillis()));
    query("select creation_time, incoming_seqnum, outgoing_seqnum from sessions where OWN", row -> {
      createdAtMs = row.getTimestamp(1).getTime();
      incoming = row.getInt(2);
      outgoing = row.getInt(3);
    });
  }

  synchronized void setNumbers(int nextIncoming, int nextOutgoing) throws IOException {
    withRetry(() -> {
      storeReset();
      change(SET_NUMBERS, nextIncoming, nextOutgoing);
    });
    incoming = nextIncoming;
    outgoing = nextOutgoing;
  }

  /** Stores a message, and moves the outgoing number past it. There is no retry, because an order could leave after its deadline. */
  synchronized void addMessage(int number, String message, int nextIncoming) throws IOException {
    storeReset();
    change("""
        , stored as (
          insert into messages (KEY, msgseqnum, message) select KEY, ?, ? from own
          on conflict (KEY, msgseqnum) do update set message = excluded.message),
        pruned as (delete from messages where OWN and msgseqnum = ? and message ~ (chr(1) || '35=[01H]' || chr(1)))
        """ + SET_NUMBERS, number, message, number - KEPT_ROUTINE_MESSAGES, nextIncoming, number + 1);
    incoming = nextIncoming;
    outgoing = number + 1;
  }

  /** The venue may have begun the new session, so the reset counts even if this fails. Then it is stored before the next change. */
  synchronized void reset() throws IOException {
    createdAtMs = System.currentTimeMillis();
    incoming = 1;
    outgoing = 1;
    isResetPending = true;
    withRetry(this::storeReset);
  }

  private void storeReset() throws IOException {
    if (!isResetPending) return;
    change("""
        , deleted as (delete from messages where OWN)
        update sessions set creation_time = ?, incoming_seqnum = 1, outgoing_seqnum = 1 where OWN""", new Timestamp(createdAtMs));
    isResetPending = false;
  }

  void readMessages(int first, int last, Collection<String> messages) throws IOException {
    query("select message from messages where OWN and msgseqnum between ? and ? order by msgseqnum",
        row -> messages.add(row.getString(1)), first, last);
  }

  /** Every change can safely be repeated. The second try gets a new connection if the first has failed. */
  private static void withRetry(Change change) throws IOException {
    try {
      change.run();
    } catch (IOException first) {
      change.run();
    }
  }

  private void change(String text, Object... values) throws IOException {
    query(text, row -> {}, values);
  }

  /** @param text follows the table `own`, which holds the session's KEY. OWN is true for the rows of this session */
  private void query(String text, RowReader reader, Object... values) throws IOException {
    String whole = "with own (KEY) as (values (?, ?, ?, ?, ?, ?, ?, ?)) " + text.replace("OWN", "(KEY) = (select KEY from own)");
    try (PreparedStatement statement = database.connection().prepareStatement(whole.replace("KEY", KEY))) {
      int index = 0;
      for (String part : key) statement.setString(++index, part);
      for (Object value : values) statement.setObject(++index, value);
      if (!statement.execute()) return;
      for (ResultSet rows = statement.getResultSet(); rows.next(); ) reader.read(rows);
    } catch (SQLException error) {
      throw new IOException(error.getMessage(), error);
    }
  }
}
