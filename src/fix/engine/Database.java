import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.sql.*;
import java.util.Properties;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * The store's only connection, which also holds the session's lock. Each message is stored before it is sent, so an engine that
 * has lost the lock can't send. The newest engine takes the lock from a frozen one, which ends as soon as it notices.
 */
class Database {
  private static final String TABLES =
      SessionRows.TABLES + "create table if not exists engine (one boolean primary key default true, number bigint not null)";
  private static final String NAME = "tekil FIX engine";
  private static final String KEY = "hashtextextended(current_schema() || ' FIX session', 0)";
  private static final String TAKE_NUMBER =
      "insert into engine (number) values (1) on conflict (one) do update set number = engine.number + 1 returning number";
  /** Ends only the session of an engine, which stops when it has lost the lock. */
  private static final String END_HOLDER = "select count(pg_terminate_backend(pid)) from pg_locks join pg_stat_activity using (pid) "
      + "where locktype = 'advisory' and granted and objsubid = 1 and (classid::bigint << 32 | objid::bigint) = " + KEY
      + " and datname = current_database() and application_name = '" + NAME + "'";
  private static final int CONNECT_TIMEOUT_SECONDS = 5;
  /** The first login also loads the driver. If it fails, the process ends, and the next one has the same work again. */
  private static final int FIRST_CONNECT_TIMEOUT_SECONDS = 30;
  private static final int ANSWER_TIMEOUT_SECONDS = 10;
  private static final long CHECK_INTERVAL_MS = 500;

  private final Properties settings;
  private final long number;
  private Connection connection;
  private long checkedAt;

  /** @param onCheck gets the reason why each regular check has failed, or an empty text */
  Database(Properties settings, Consumer<String> onCheck) throws SQLException {
    this.settings = settings;
    connection = open(FIRST_CONNECT_TIMEOUT_SECONDS);
    try (Statement statement = connection.createStatement()) {
      statement.execute(TABLES);
    }
    number = ask(TAKE_NUMBER);
    // The engine before may still be logging out.
    lock(FixEngine.STOP_TIMEOUT_MS);
    Executors.newSingleThreadScheduledExecutor(Thread.ofPlatform().daemon().factory())
        .scheduleWithFixedDelay(() -> onCheck.accept(fault()), 0, CHECK_INTERVAL_MS, TimeUnit.MILLISECONDS);
  }

  /** Returns the connection, or a new one if it has failed. */
  synchronized Connection connection() throws SQLException {
    boolean isChecked = System.nanoTime() - checkedAt < TimeUnit.MILLISECONDS.toNanos(CHECK_INTERVAL_MS);
    if (isChecked && !connection.isClosed()) return connection;
    if (!connection.isValid(ANSWER_TIMEOUT_SECONDS)) {
      connection.close();
      connection = open(CONNECT_TIMEOUT_SECONDS);
      lock(0);
    }
    checkedAt = System.nanoTime();
    return connection;
  }

  boolean isReachable() {
    return fault().isEmpty();
  }

  /** Sets the password of the next connection. It doesn't wait for one that is being opened. */
  void setPassword(String encoded) {
    settings.setProperty("password", encoded);
  }

  private String fault() {
    try {
      connection();
      return "";
    } catch (SQLException error) {
      return error.getCause() == null ? error.getMessage() : error.getMessage() + ": " + error.getCause().getMessage();
    } catch (RuntimeException error) {
      // It would end the regular checks.
      return error.toString();
    }
  }

  private Connection open(int timeoutSeconds) throws SQLException {
    var properties = new Properties();
    properties.setProperty("user", settings.getProperty("username"));
    properties.setProperty("password", URLDecoder.decode(settings.getProperty("password"), StandardCharsets.UTF_8));
    properties.setProperty("ApplicationName", NAME);
    properties.setProperty("loginTimeout", Integer.toString(timeoutSeconds));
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
}
