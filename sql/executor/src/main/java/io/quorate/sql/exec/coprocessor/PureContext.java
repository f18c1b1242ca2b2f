package io.quorate.sql.exec.coprocessor;

import io.quorate.common.env.RandomSource;
import io.quorate.common.error.QuorateException;
import io.quorate.common.error.Restart;
import io.quorate.sql.function.CallContext;
import io.quorate.sql.function.CatalogLookup;
import io.quorate.sql.function.LockCalls;
import io.quorate.sql.function.Signature;
import io.quorate.sql.type.SessionFormat;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// What functions find at a region, where there is no session: one that asks for it makes the region give
/// up.
public final class PureContext implements CallContext {
    public static final PureContext INSTANCE = new PureContext(null, null, true);

    /// For constants. A call that has a notice to send is left to the run, which has a client.
    public static final PureContext FOLDING = new PureContext(null, null, false);

    private final @Nullable SessionFormat format;
    private final @Nullable Function<String, @Nullable String> settings;
    private final boolean dropsNotices;

    private PureContext(
            @Nullable SessionFormat format,
            @Nullable Function<String, @Nullable String> settings,
            boolean dropsNotices) {
        this.settings = settings;
        this.dropsNotices = dropsNotices;
        this.format = format;
    }

    /// One that knows a session's formats and the time of its transaction, and nothing else.
    public static PureContext at(SessionFormat format) {
        return new PureContext(format, null, true);
    }

    /// One that also reads the session's settings.
    public static PureContext at(
            SessionFormat format, Function<String, @Nullable String> settings) {
        return new PureContext(format, settings, true);
    }

    private static QuorateException noSession() {
        return Restart.NEEDS_SESSION.error("there is no session where the rows are");
    }

    @Override
    public long transactionMicros() {
        return format().transactionMicros();
    }

    @Override
    public void notice(String sqlState, String message, @Nullable String detail) {
        if (!dropsNotices) {
            throw noSession();
        }
    }

    @Override
    public void requireSession() {
        throw noSession();
    }

    @Override
    public void takeCpuSlot() {
        throw noSession();
    }

    @Override
    public String currentQuery() {
        throw noSession();
    }

    @Override
    public long statementMicros() {
        throw noSession();
    }

    @Override
    public long clockMicros() {
        throw noSession();
    }

    @Override
    public Long transactionId(boolean onlyWriting) {
        throw noSession();
    }

    @Override
    public void sleep(long micros) {
        throw noSession();
    }

    /// Never a default: a function that reads a setting must not be folded or pushed down with another value.
    @Override
    public SessionFormat format() {
        if (format == null) {
            throw noSession();
        }
        return format;
    }

    @Override
    public RandomSource random() {
        throw noSession();
    }

    @Override
    public @Nullable String setting(String name) {
        if (settings == null) {
            throw noSession();
        }
        return settings.apply(name);
    }

    @Override
    public void changeSetting(String name, @Nullable String value, boolean local) {
        throw noSession();
    }

    @Override
    public String currentDatabase() {
        throw noSession();
    }

    @Override
    public String currentUser() {
        throw noSession();
    }

    @Override
    public String sessionUser() {
        throw noSession();
    }

    @Override
    public List<String> searchPath(boolean implicit) {
        throw noSession();
    }

    @Override
    public void sendNotification(String channel, String payload) {
        throw noSession();
    }

    @Override
    public @Nullable Object callRoutine(
            int oid, Signature signature, @Nullable Object[] arguments) {
        throw noSession();
    }

    @Override
    public LockCalls locks() {
        throw noSession();
    }

    @Override
    public List<String> listeningChannels() {
        throw noSession();
    }

    @Override
    public int backendPid() {
        throw noSession();
    }

    @Override
    public boolean cancelSession(int processId) {
        throw noSession();
    }

    @Override
    public boolean endSession(int processId, long timeoutMillis) {
        throw noSession();
    }

    @Override
    public CatalogLookup catalog() {
        throw noSession();
    }
}
