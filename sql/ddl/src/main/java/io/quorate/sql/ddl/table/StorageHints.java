package io.quorate.sql.ddl.table;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.part.AccessMethod.Capability;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.ddl.resolve.ObjectNames;
import io.quorate.sql.ddl.resolve.Relations;
import io.quorate.sql.ddl.schema.DdlSession;
import io.quorate.sql.parse.ast.AlterAction;
import io.quorate.sql.parse.ast.Name;
import io.quorate.sql.parse.ast.ObjectStatement;
import io.quorate.sql.parse.ast.Option;
import io.quorate.sql.parse.ast.QualifiedName;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The clauses that tell PostgreSQL how to lay data out and mean nothing here. They are accepted with
/// a notice so that its scripts run; this is the whole list.
public final class StorageHints {
    private static final Set<String> KNOWN =
            Set.of(
                    "autosummarize",
                    "autovacuum_analyze_scale_factor",
                    "autovacuum_analyze_threshold",
                    "autovacuum_enabled",
                    "autovacuum_freeze_max_age",
                    "autovacuum_freeze_min_age",
                    "autovacuum_freeze_table_age",
                    "autovacuum_multixact_freeze_max_age",
                    "autovacuum_multixact_freeze_min_age",
                    "autovacuum_multixact_freeze_table_age",
                    "autovacuum_vacuum_cost_delay",
                    "autovacuum_vacuum_cost_limit",
                    "autovacuum_vacuum_insert_scale_factor",
                    "autovacuum_vacuum_insert_threshold",
                    "autovacuum_vacuum_max_threshold",
                    "autovacuum_vacuum_scale_factor",
                    "autovacuum_vacuum_threshold",
                    "buffering",
                    "deduplicate_items",
                    "fastupdate",
                    "fillfactor",
                    "gin_pending_list_limit",
                    "log_autovacuum_min_duration",
                    "pages_per_range",
                    "parallel_workers",
                    "toast_tuple_target",
                    "user_catalog_table",
                    "vacuum_index_cleanup",
                    "vacuum_max_eager_freeze_failure_rate",
                    "vacuum_truncate");

    /// Before an option that is about long values only.
    private static final String OF_LONG_VALUES = "toast.";

    /// The values of SET STORAGE and SET COMPRESSION.
    private static final Set<String> STORAGE_TYPES =
            Set.of("default", "plain", "external", "extended", "main");

    private static final Set<String> COMPRESSION_METHODS = Set.of("default", "pglz", "lz4");

    private StorageHints() {}

    /// The options of CREATE TABLE without `oids = false`, which old dumps have.
    public static List<Option> withoutOids(List<Option> options) {
        for (Option option : options) {
            if (option.name().equals("oids") && option.flag()) {
                throw new QuorateException(
                        ErrorCode.FEATURE_NOT_SUPPORTED,
                        "tables declared WITH OIDS are not supported");
            }
        }
        return options.stream().filter(option -> !option.name().equals("oids")).toList();
    }

    static void accept(AlterAction.ColumnHint hint, TableDescriptor table, DdlSession session) {
        ColumnChanges.columnOf(table, hint.column().text());
        acceptOfColumn(hint.hint(), session);
    }

    /// Checks a column's hint, which is a keyword and its value.
    static void acceptOfColumn(String hint, DdlSession session) {
        int space = hint.indexOf(' ');
        String value = hint.substring(space + 1);
        String error =
                switch (hint.substring(0, Math.max(space, 0))) {
                    case "statistics" ->
                            Integer.parseInt(value) < -1
                                    ? "statistics target " + value + " is too low"
                                    : null;
                    case "storage" ->
                            STORAGE_TYPES.contains(value.toLowerCase(Locale.ROOT))
                                    ? null
                                    : "invalid storage type \"" + value + "\"";
                    case "compression" ->
                            COMPRESSION_METHODS.contains(value)
                                    ? null
                                    : "invalid compression method \"" + value + "\"";
                    default -> null;
                };
        if (error != null) {
            throw new QuorateException(ErrorCode.INVALID_PARAMETER_VALUE, error);
        }
        session.notice("01000", "\"" + hint + "\" has no effect");
    }

    public static void accept(List<Option> options, @Nullable Name tablespace, DdlSession session) {
        for (Option option : options) {
            String name = option.name();
            if (name.startsWith(OF_LONG_VALUES)) {
                name = name.substring(OF_LONG_VALUES.length());
            }
            if (!KNOWN.contains(name)) {
                throw new QuorateException(
                                ErrorCode.INVALID_PARAMETER_VALUE,
                                "unrecognized parameter \"" + option.name() + "\"")
                        .withPosition(option.position());
            }
            session.notice("01000", "storage parameter \"" + option.name() + "\" has no effect");
        }
        if (tablespace != null) {
            session.notice("01000", "tablespace \"" + tablespace.text() + "\" has no effect");
        }
    }

    static void accept(AlterAction.ClusterOn cluster, TableDescriptor table, DdlSession session) {
        requireIndex(cluster.index(), table);
        session.notice("01000", "CLUSTER ON has no effect");
    }

    /// Checks what the statement names, and returns its command tag.
    public static String accept(ObjectStatement.Tuning statement, DdlSession session) {
        QualifiedName name = statement.table();
        if (name != null) {
            TableDescriptor table = Relations.findTable(name, session);
            if (table == null) {
                throw new QuorateException(
                        ErrorCode.UNDEFINED_TABLE,
                        "relation \"" + String.join(".", name.parts()) + "\" does not exist");
            }
            statement.keys().forEach(key -> session.definitions().key(key, false, table));
            if (statement.index() != null) {
                requireIndex(statement.index(), table);
            }
        }
        session.notice("01000", "this " + statement.command() + " has no effect");
        return statement.command();
    }

    /// False unless the name is that of an index or sequence, and the action only tunes it.
    public static boolean acceptOnIndexOrSequence(
            QualifiedName name, AlterAction action, DdlSession session) {
        Schema schema = session.changes().known();
        String namespace = ObjectNames.schemaOf(name);
        TableDescriptor table =
                schema.findTableOfIndex(namespace, name.last(), session.searchPath());
        if (table == null) {
            return false;
        }
        IndexDescriptor index =
                table.indexes().stream()
                        .filter(each -> each.name().equals(name.last()))
                        .findFirst()
                        .orElse(null);
        switch (action) {
            case AlterAction.SetStorage set -> alter(table, index, set.options(), false, session);
            case AlterAction.ResetStorage reset ->
                    alter(table, index, reset.options(), true, session);
            case AlterAction.SetTablespace set -> accept(List.of(), set.tablespace(), session);
            case AlterAction.ColumnHint hint ->
                    session.notice("01000", "\"" + hint.hint() + "\" has no effect");
            default -> {
                return false;
            }
        }
        return true;
    }

    private static void alter(
            TableDescriptor table,
            @Nullable IndexDescriptor index,
            List<Option> options,
            boolean resets,
            DdlSession session) {
        if (index != null && index.offers(Capability.NEAREST_SEARCH)) {
            VectorIndexes.alterOptions(table, index, options, resets, session);
            return;
        }
        accept(options, null, session);
        if (index != null) {
            new KeptHints(session).alter(table, index, options, resets);
        }
    }

    private static void requireIndex(Name index, TableDescriptor table) {
        if (table.indexes().stream().noneMatch(each -> each.name().equals(index.text()))) {
            throw new QuorateException(
                    ErrorCode.UNDEFINED_OBJECT,
                    "index \"%s\" for table \"%s\" does not exist"
                            .formatted(index.text(), table.name()));
        }
    }
}
