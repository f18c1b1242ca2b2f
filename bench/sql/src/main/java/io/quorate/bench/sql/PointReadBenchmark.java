package io.quorate.bench.sql;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.check.Check;
import io.quorate.common.codec.ByteWriter;
import io.quorate.sql.api.Portal;
import io.quorate.sql.api.Prepared;
import io.quorate.sql.api.Session;
import java.util.List;
import org.openjdk.jmh.annotations.Benchmark;

/// What SQL adds to reading one row by its key, from the decoded message to the encoded row.
public class PointReadBenchmark extends SqlBenchmark {
    private static final String QUERY = "SELECT abalance FROM pgbench_accounts WHERE aid = ";

    private final Prepared byKey = session.prepare(QUERY + "$1", new int[0]);
    private int account;

    @Benchmark
    public ByteSlice prepared() {
        ByteSlice key = ByteSlice.utf8(Integer.toString(nextAccount()));
        return session.attend(() -> read(byKey, List.of(key), new boolean[1]));
    }

    @Benchmark
    public ByteSlice text() {
        return session.attend(this::readByText);
    }

    private ByteSlice readByText() {
        List<Session.ScriptStatement> script = session.parseScript(QUERY + nextAccount());
        session.expectSync();
        return read(session.prepare(script.getFirst()), List.of(), new boolean[0]);
    }

    private int nextAccount() {
        account = account % ACCOUNTS + 1;
        return account;
    }

    private ByteSlice read(Prepared query, List<ByteSlice> values, boolean[] binary) {
        ByteWriter out = new ByteWriter(32);
        try (Portal portal = session.bind(query, List.copyOf(values), binary)) {
            portal.execute(0, row -> portal.columns().getFirst().writeText(row[0], out));
        }
        session.sync();
        ByteSlice balance = out.toSlice();
        Check.that(balance.length() > 0, "a row was read");
        return balance;
    }
}
