package io.quorate.sql.session.runner;

import io.quorate.sql.exec.spill.HeldRows;
import io.quorate.sql.nested.RowStore;
import java.util.Iterator;
import org.jspecify.annotations.Nullable;

/// The result of a set-returning function, in the workspace of the calling statement.
record HeldRowStore(HeldRows rows) implements RowStore {
    @Override
    public void add(@Nullable Object[] row) {
        rows.add(row);
    }

    @Override
    public Iterator<@Nullable Object[]> read() {
        Iterator<@Nullable Object[]> rest = rows.iterator();
        return new Iterator<>() {
            @Override
            public boolean hasNext() {
                if (!rest.hasNext()) {
                    rows.close();
                }
                return rest.hasNext();
            }

            @Override
            public @Nullable Object[] next() {
                return rest.next();
            }
        };
    }
}
