package io.quorate.sql.ddl.table;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.part.AccessMethod;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.ddl.backfill.IndexRebuilds;
import io.quorate.sql.ddl.schema.DdlSession;
import io.quorate.sql.parse.ast.Option;
import io.quorate.sql.row.Buckets;
import java.util.List;

/// The storage parameter `hash_buckets`. It belongs to an index; on a table it stands for the index of the hidden row ids.
public final class HashSharding {
    private static final String NAME = "hash_buckets";

    private HashSharding() {}

    /// The number of buckets in WITH or SET; 0 if there is none.
    public static int bucketsIn(List<Option> options) {
        int buckets = 0;
        for (Option option : options) {
            if (!option.name().equals(NAME)) {
                continue;
            }
            if (buckets != 0) {
                throw IndexOptions.repeated(NAME).withPosition(option.position());
            }
            String value = option.value() == null ? "true" : option.text();
            buckets =
                    IndexOptions.requireBetween(Buckets.COUNT_MIN, Buckets.COUNT_MAX, NAME, value);
        }
        return buckets;
    }

    public static boolean isIn(List<Option> options) {
        return options.stream().anyMatch(option -> option.name().equals(NAME));
    }

    public static List<Option> others(List<Option> options) {
        return options.stream().filter(option -> !option.name().equals(NAME)).toList();
    }

    /// Throws if the parameter is given for an index that cannot have buckets.
    static void refuse(List<Option> options, String what) {
        if (isIn(options)) {
            throw unsupported(what);
        }
    }

    private static QuorateException unsupported(String what) {
        return new QuorateException(
                ErrorCode.FEATURE_NOT_SUPPORTED, what + " cannot be hash-sharded");
    }

    /// Throws unless the parameter may be set on the table itself.
    public static void requireHiddenRowIds(TableDescriptor table) {
        if (!table.hasHiddenRowId()) {
            throw new QuorateException(
                            ErrorCode.INVALID_PARAMETER_VALUE,
                            "parameter \"%s\" of table \"%s\" belongs on its primary key"
                                    .formatted(NAME, table.name()))
                    .withHint(
                            "Write PRIMARY KEY (...) WITH (hash_buckets = n), or use ALTER INDEX on the primary key.");
        }
    }

    /// ALTER TABLE … SET or RESET of the parameter.
    ///
    /// @param buckets 0 for RESET
    static void setOnTable(TableDescriptor table, int buckets, DdlSession session) {
        requireHiddenRowIds(table);
        IndexRebuilds.reshard(table, table.primary().oid(), buckets, session);
    }

    /// ALTER INDEX … SET or RESET of the parameter, for one table's index.
    ///
    /// @param buckets 0 for RESET
    public static void setOnIndex(
            TableDescriptor table, IndexDescriptor index, int buckets, DdlSession session) {
        if (buckets > 0 && index.isExclusion()) {
            throw unsupported("an exclusion constraint");
        }
        if (buckets > 0 && index.method() == AccessMethod.INVERTED) {
            throw unsupported("an inverted index");
        }
        if (buckets > 0 && index.method() == AccessMethod.VECTOR) {
            throw unsupported("a vector index");
        }
        IndexRebuilds.reshard(table, index.oid(), buckets, session);
    }
}
