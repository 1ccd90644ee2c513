import java.io.IOException;
import java.util.Calendar;
import java.util.Collection;
import java.util.Date;
import java.util.TreeMap;
import java.util.concurrent.*;
import quickfix.Log;
import quickfix.MessageStore;
import quickfix.SystemTime;

/**
 * Lets the session read ahead of its owner. The incoming number in the database never passes a message that the owner hasn't
 * acknowledged, so the next engine asks the venue for it again.
 */
class SessionStore implements MessageStore {
  private static final String LOGON = "\u000135=A\u0001";
  private static final String RESEND_REQUEST = "\u000135=2\u0001";

  /** Both numbers are written at once, so every change of one holds its lock. That is taken before the lock of this object. */
  private final SessionRows rows;
  private final Log log;
  private final Runnable disconnect;
  /** One waiting `save` is enough, because it writes the latest number. */
  private final Executor saver =
      new ThreadPoolExecutor(1, 1, 0, TimeUnit.SECONDS, new ArrayBlockingQueue<>(1), new ThreadPoolExecutor.DiscardPolicy());
  /** The sequence number that was expected when each message arrived, by the number under which the owner has it. */
  private final TreeMap<Long, Integer> unacknowledged = new TreeMap<>();
  private long newest;
  private long resets;
  private int expected;

  SessionStore(SessionRows rows, Log log, Runnable disconnect) {
    this.rows = rows;
    this.log = log;
    this.disconnect = disconnect;
    expected = rows.incoming;
  }

  synchronized void handOver(long number) {
    newest = number;
    unacknowledged.put(number, expected);
  }

  synchronized void acknowledge(long number) {
    unacknowledged.remove(number);
    notifyAll();
    saver.execute(this::save);
  }

  /** Counts the messages from the oldest unacknowledged one to the newest. */
  synchronized long readAhead() {
    return unacknowledged.isEmpty() ? 0 : newest - unacknowledged.firstKey() + 1;
  }

  /** Throws if the numbers restart meanwhile, so that QuickFIX/J doesn't count its current message for the new session. */
  synchronized void awaitFewerThan(long messages) {
    long earlierResets = resets;
    try {
      while (readAhead() >= messages) wait();
    } catch (InterruptedException error) {
      throw new IllegalStateException(error);
    }
    if (resets != earlierResets) throw new IllegalStateException("the session has ended while its messages were being stored");
  }

  /** Writes the incoming number. After a failure, it is written with the next change of either number. */
  void save() {
    synchronized (rows) {
      try {
        int number = firstUnacknowledged();
        if (number != rows.incoming) rows.setNumbers(number, rows.outgoing);
      } catch (IOException error) {
        log.onErrorEvent("the incoming sequence number could not be stored yet: " + error.getMessage());
      }
    }
  }

  private synchronized int firstUnacknowledged() {
    return unacknowledged.isEmpty() ? expected : unacknowledged.firstEntry().getValue();
  }

  @Override public synchronized int getNextTargetMsgSeqNum() { return expected; }
  @Override public synchronized void incrNextTargetMsgSeqNum() { setNextTargetMsgSeqNum(expected + 1); }

  @Override
  public synchronized void setNextTargetMsgSeqNum(int next) {
    expected = next;
    saver.execute(this::save);
  }

  @Override
  public void reset() throws IOException {
    synchronized (rows) {
      synchronized (this) {
        resets += 1;
        expected = 1;
        unacknowledged.replaceAll((number, earlier) -> 1);
      }
      rows.reset();
    }
  }

  @Override
  public void setNextSenderMsgSeqNum(int next) throws IOException {
    synchronized (rows) {
      rows.setNumbers(firstUnacknowledged(), next);
    }
  }

  /** Logons contain the password. They are never repeated, so they needn't be stored. */
  @Override
  public boolean set(int sequence, String message) throws IOException {
    try {
      synchronized (rows) {
        if (message.contains(LOGON)) setNextSenderMsgSeqNum(sequence + 1);
        else rows.addMessage(sequence, message, firstUnacknowledged());
      }
    } catch (IOException error) {
      // QuickFIX/J counts the request as sent, and would hold back all reports for as long as the connection lasts.
      if (message.contains(RESEND_REQUEST)) disconnect.run();
      throw error;
    }
    return true;
  }

  /** QuickFIX/J calls it only after `set`, which has moved the number. */
  @Override public void incrNextSenderMsgSeqNum() {}
  @Override public void get(int first, int last, Collection<String> found) throws IOException { rows.readMessages(first, last, found); }
  @Override public int getNextSenderMsgSeqNum() { return rows.outgoing; }
  @Override public Date getCreationTime() { return new Date(rows.createdAtMs); }
  @Override public Calendar getCreationTimeCalendar() { return SystemTime.getUtcCalendar(rows.createdAtMs); }
  /** Nobody else writes while this engine has the session's lock. */
  @Override public void refresh() {}
}
