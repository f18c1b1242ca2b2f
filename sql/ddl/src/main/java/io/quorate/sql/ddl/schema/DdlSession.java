package io.quorate.sql.ddl.schema;

import io.quorate.common.env.RandomSource;
import io.quorate.sql.catalog.SequenceDescriptor;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.part.SequencePosition;
import io.quorate.sql.parse.ast.Expression;
import io.quorate.sql.parse.ast.Query;
import io.quorate.sql.type.SqlType;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// All that a statement may need of its session. A class takes the smallest interface that has what
/// it uses: [NoticeSink], [CatalogSession], [StoredCodeSession], [BuildSession] or this one.
public interface DdlSession extends BuildSession {
    /// The value of an expression without columns, as the type.
    @Nullable Object evaluate(Expression expression, SqlType type);

    /// Runs the statements of CREATE SCHEMA or of an extension's script with another role's privileges.
    void actAs(long role, Runnable work);

    /// Runs work with another value of a setting.
    <T> T withSetting(String name, String value, Supplier<T> work);

    /// As [#firstRow], with the session's role, for a constraint that the running statement adds.
    @Nullable Object @Nullable [] firstRowAsCaller(Query query);

    /// Throws 55006 where deferred constraints still have to look at rows of the table.
    ///
    /// @param command that would change it
    void refusePending(TableDescriptor table, String command);

    /// Where a sequence stands now.
    SequencePosition positionOf(SequenceDescriptor sequence);

    RandomSource random();

    /// Whether the session seems to restore a dump of PostgreSQL 17 or later. This guess may only decide about warnings.
    boolean restoresNewerDump();

    /// Fires a table's TRUNCATE triggers.
    void fireTruncate(TableDescriptor table, boolean isBefore);
}
