package io.quorate.sql.function;

import io.quorate.common.env.RandomSource;
import io.quorate.common.text.CharacterEncoding;
import io.quorate.sql.type.SessionFormat;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.Types;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// A session that stands still at 2024-02-29 12:34:56.789 UTC.
final class TestContext implements CallContext, CatalogLookup {
    private static final long NOW = 762_525_296_789_000L;

    private SessionFormat format = SessionFormat.DEFAULT.withTransactionMicros(NOW);

    private final Map<String, String> settings =
            new TreeMap<>(
                    Map.of(
                            "client_encoding",
                            "UTF8",
                            "search_path",
                            "public",
                            "default_text_search_config",
                            "pg_catalog.english"));

    @Override
    public long transactionMicros() {
        return NOW;
    }

    @Override
    public long statementMicros() {
        return NOW + 1;
    }

    @Override
    public long clockMicros() {
        return NOW + 2;
    }

    @Override
    public Long transactionId(boolean onlyWriting) {
        return 42L;
    }

    @Override
    public void sleep(long micros) {}

    /// @param style such as `SQL DMY iso_8601`
    void useStyle(String style) {
        String[] words = style.toUpperCase(Locale.ROOT).split(" ");
        format =
                new SessionFormat(
                        format.zone(),
                        SessionFormat.DateStyle.valueOf(words[0]),
                        SessionFormat.DateOrder.valueOf(words[1]),
                        SessionFormat.IntervalStyle.valueOf(words[2]),
                        format.extraFloatDigits(),
                        format.byteaHex(),
                        format.transactionMicros(),
                        format.names(),
                        format.positions(),
                        false,
                        format.currencySymbol(),
                        CharacterEncoding.UTF8);
    }

    @Override
    public SessionFormat format() {
        return format;
    }

    @Override
    public RandomSource random() {
        return new RandomSource() {
            @Override
            public long nextLong() {
                return 0x0123456789abcdefL;
            }

            @Override
            public int nextInt(int bound) {
                return 0;
            }

            @Override
            public double nextDouble() {
                return 0.5;
            }

            @Override
            public void nextSecret(byte[] target) {
                target[0] = 1;
            }
        };
    }

    @Override
    public @Nullable String setting(String name) {
        return settings.get(name);
    }

    @Override
    public void changeSetting(String name, String value, boolean local) {
        settings.put(name, value);
    }

    @Override
    public String currentDatabase() {
        return "quorate";
    }

    @Override
    public String currentUser() {
        return "alice";
    }

    @Override
    public String sessionUser() {
        return "alice";
    }

    @Override
    public List<String> searchPath(boolean implicit) {
        return implicit ? List.of("pg_catalog", "public") : List.of("public");
    }

    @Override
    public void sendNotification(String channel, String payload) {
        throw new UnsupportedOperationException();
    }

    @Override
    public @Nullable Object callRoutine(
            int oid, Signature signature, @Nullable Object[] arguments) {
        throw new UnsupportedOperationException("routines need a session");
    }

    @Override
    public LockCalls locks() {
        throw new UnsupportedOperationException();
    }

    @Override
    public List<String> listeningChannels() {
        throw new UnsupportedOperationException();
    }

    @Override
    public int backendPid() {
        return 42;
    }

    @Override
    public boolean cancelSession(int processId) {
        return false;
    }

    @Override
    public boolean endSession(int processId, long timeoutMillis) {
        return false;
    }

    @Override
    public CatalogLookup catalog() {
        return this;
    }

    @Override
    public @Nullable SqlType typeByOid(int oid) {
        return Types.byOid(oid);
    }

    @Override
    public @Nullable String currentSchema() {
        return "public";
    }

    @Override
    public long nextSequenceValue(long sequenceOid) {
        return sequenceOid + 1;
    }

    @Override
    public long currentSequenceValue(long sequenceOid) {
        return sequenceOid;
    }

    @Override
    public void setSequenceValue(long sequenceOid, long value, boolean called) {}

    @Override
    public long lastSequenceValue() {
        return 7;
    }

    @Override
    public @Nullable Object describe(String function, @Nullable Object[] arguments) {
        return null;
    }
}
