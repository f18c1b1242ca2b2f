package io.quorate.sql.backup;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.ByteWriter;
import io.quorate.common.codec.CorruptBytes;
import io.quorate.common.env.Cancellation;
import io.quorate.common.env.Env;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.api.BackupService;
import io.quorate.sql.api.BackupWire;
import io.quorate.sql.api.Portal;
import io.quorate.sql.api.Prepared;
import io.quorate.sql.api.ResultColumn;
import io.quorate.sql.api.Session;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The session of a backup connection. It belongs to no database, runs no SQL, and takes only [BackupWire#STATEMENT].
public final class BackupSession implements Session {
    private static final int BYTEA = 17;

    /// What drivers insist on.
    private static final Map<String, String> REPORTED =
            Map.of(
                    "server_version",
                    "15.0",
                    "client_encoding",
                    "UTF8",
                    "DateStyle",
                    "ISO, MDY",
                    "integer_datetimes",
                    "on",
                    "standard_conforming_strings",
                    "on");

    private final Env env;
    private final int processId;
    private final BackupService service;
    private final Runnable authorize;
    private final Runnable onClose;
    private final Set<String> names = new TreeSet<>();
    private volatile Cancellation cancellation = new Cancellation();
    private volatile boolean abandoned;
    private boolean closed;

    /// @param authorize throws if the user may not make a call now
    public BackupSession(
            Env env, int processId, BackupService service, Runnable authorize, Runnable onClose) {
        this.env = env;
        this.processId = processId;
        this.service = service;
        this.authorize = authorize;
        this.onClose = onClose;
    }

    @Override
    public int processId() {
        return processId;
    }

    @Override
    public Map<String, String> reportedSettings() {
        return REPORTED;
    }

    @Override
    public List<ScriptStatement> parseScript(String sql) {
        throw noSql();
    }

    @Override
    public Prepared prepare(ScriptStatement statement) {
        throw noSql();
    }

    @Override
    public Prepared prepare(String sql, int[] parameterTypes) {
        if (!sql.equals(BackupWire.STATEMENT)) {
            throw noSql();
        }
        return new Call();
    }

    @Override
    public Prepared prepare(String name, String sql, int[] parameterTypes) {
        Prepared call = prepare(sql, parameterTypes);
        if (!names.add(name)) {
            throw new QuorateException(
                    ErrorCode.DUPLICATE_PREPARED_STATEMENT,
                    "prepared statement \"" + name + "\" already exists");
        }
        return call;
    }

    @Override
    public Prepared prepareCall(int functionOid) {
        throw noSql();
    }

    @Override
    public @Nullable Prepared prepared(String name) {
        return names.contains(name) ? new Call() : null;
    }

    @Override
    public void deallocate(String name) {
        names.remove(name);
    }

    @Override
    public Portal bind(Prepared prepared, List<@Nullable ByteSlice> values, boolean[] binary) {
        ByteSlice request = values.getFirst();
        if (request == null || !binary[0]) {
            throw new QuorateException(
                    ErrorCode.PROTOCOL_VIOLATION, "a backup request is a binary value");
        }
        return new CallPortal(request);
    }

    /// This and the next two: each call commits by itself.
    @Override
    public void expectSync() {}

    @Override
    public void sync() {}

    @Override
    public void fail() {}

    @Override
    public TransactionStatus transactionStatus() {
        return TransactionStatus.IDLE;
    }

    @Override
    public <T> T attend(Supplier<T> request) {
        cancellation = new Cancellation();
        if (abandoned) {
            cancel();
        }
        return cancellation.call(env, request);
    }

    @Override
    public void cancel() {
        cancellation.cancel("canceling statement due to user request");
    }

    @Override
    public void abandon() {
        abandoned = true;
        cancel();
    }

    @Override
    public List<Notice> takeNotices() {
        return List.of();
    }

    @Override
    public void close() {
        if (!closed) {
            closed = true;
            onClose.run();
        }
    }

    private static QuorateException noSql() {
        return new QuorateException(
                ErrorCode.FEATURE_NOT_SUPPORTED, "a backup connection runs no SQL");
    }

    private record Call() implements Prepared {
        @Override
        public int[] parameterTypes() {
            return new int[] {BYTEA};
        }

        @Override
        public List<ResultColumn> columns() {
            return List.of(new Reply());
        }

        @Override
        public boolean returnsRows() {
            return true;
        }

        @Override
        public boolean isEmpty() {
            return false;
        }
    }

    private final class CallPortal implements Portal {
        private @Nullable ByteSlice request;

        CallPortal(ByteSlice request) {
            this.request = request;
        }

        @Override
        public List<ResultColumn> columns() {
            return List.of(new Reply());
        }

        @Override
        public boolean returnsRows() {
            return true;
        }

        @Override
        public Outcome execute(int rowsMax, RowSink sink) {
            ByteSlice pending = request;
            if (pending == null) {
                return new Outcome.Complete("SELECT 0");
            }
            request = null;
            authorize.run();
            try {
                sink.row(new Object[] {BackupWire.serve(service, pending)});
            } catch (CorruptBytes unreadable) {
                throw new QuorateException(
                        ErrorCode.DATA_CORRUPTED,
                        "this release cannot read the data: " + unreadable.getMessage(),
                        unreadable);
            }
            return new Outcome.Complete("SELECT 1");
        }

        @Override
        public void close() {
            request = null;
        }
    }

    private record Reply() implements ResultColumn {
        @Override
        public String name() {
            return "reply";
        }

        @Override
        public int tableOid() {
            return 0;
        }

        @Override
        public int columnNumber() {
            return 0;
        }

        @Override
        public int typeOid() {
            return BYTEA;
        }

        @Override
        public int typeSize() {
            return -1;
        }

        @Override
        public int typeModifier() {
            return -1;
        }

        @Override
        public void writeText(Object value, ByteWriter out) {
            out.putRaw(ByteSlice.utf8("\\x" + value));
        }

        @Override
        public void writeBinary(Object value, ByteWriter out) {
            out.putRaw((ByteSlice) value);
        }
    }
}
