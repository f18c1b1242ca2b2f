package io.quorate.sql.script;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.sql.catalog.Catalog;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.SystemView;
import io.quorate.sql.catalog.store.CatalogStore;
import io.quorate.txn.api.Isolation;
import io.quorate.txn.api.LockMode;
import io.quorate.txn.api.TransactionOptions;
import io.quorate.txn.internal.Transaction;
import io.quorate.txn.internal.TransactionManager;
import java.util.Collection;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Knows the schema as another node does, which reads only what changed.
public final class CatalogFollower {
    private final TransactionManager transactions;
    private final CatalogStore store = new CatalogStore(new NoViews());
    private @Nullable Catalog known;

    public CatalogFollower(TransactionManager transactions) {
        this.transactions = transactions;
    }

    public Catalog follow() {
        Catalog read = read(transaction -> store.load(transaction, known));
        known = read;
        return read;
    }

    /// Asserts that following the changes has given the catalog that reading all of it gives.
    public void expectAllOfIt() {
        List<Catalog> both =
                read(transaction ->
                        List.of(store.load(transaction), store.load(transaction, known)));
        Catalog stored = both.getFirst();
        Catalog followed = both.getLast();
        assertThat(followed.version()).isEqualTo(stored.version());
        assertThat(followed.databases()).containsExactlyElementsOf(stored.databases());
        assertThat(followed.schemas().stream().map(Schema::objects))
                .containsExactlyElementsOf(stored.schemas().stream().map(Schema::objects).toList());
    }

    private <T> T read(Function<Transaction, T> reading) {
        Transaction transaction =
                transactions.begin(
                        new TransactionOptions(
                                Isolation.REPEATABLE_READ, LockMode.PESSIMISTIC, true, false, 0));
        try {
            return reading.apply(transaction);
        } finally {
            transaction.rollback();
        }
    }

    private record NoViews() implements Schema.SystemViews {
        @Override
        public @Nullable SystemView find(String schema, String name) {
            return null;
        }

        @Override
        public Collection<SystemView> all() {
            return List.of();
        }
    }
}
