package io.quorate.sql.catalog.copy;

import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.collation.Collation;
import java.util.function.LongUnaryOperator;

/// Replaces the ids in a descriptor that is copied or restored: oids, storage numbers and sequence counters, also inside types and
/// bound SQL. The oids of roles stay.
public interface IdMap {
    /// Keeps all ids.
    IdMap SAME = outsideSql(old -> old);

    /// Returns a map that replaces ids with a function, and leaves bound SQL as it is.
    static IdMap outsideSql(LongUnaryOperator ids) {
        return new IdMap() {
            @Override
            public long id(long old) {
                return ids.applyAsLong(old);
            }

            @Override
            public String expression(String sql) {
                return sql;
            }

            @Override
            public String statement(String sql) {
                return sql;
            }
        };
    }

    /// Returns the id in the copy. 0 and built-in oids stay.
    long id(long old);

    /// Replaces the ids in an expression of bound SQL.
    String expression(String sql);

    /// Replaces the ids in a statement of bound SQL.
    String statement(String sql);

    default SqlType type(SqlType type) {
        return RecordCopy.of(type)
                .map(SqlType::oid, oid -> (int) id(oid))
                .map(SqlType::arrayOid, oid -> (int) id(oid))
                .map(SqlType::element, this::type)
                .mapEach(SqlType::fields, this::field)
                .build();
    }

    default SqlType.Field field(SqlType.Field field) {
        return new SqlType.Field(field.number(), field.name(), type(field.type()));
    }

    default Collation collation(Collation collation) {
        return new Collation(id(collation.oid()), collation.locale());
    }
}
