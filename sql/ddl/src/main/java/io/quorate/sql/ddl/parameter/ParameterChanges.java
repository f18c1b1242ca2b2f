package io.quorate.sql.ddl.parameter;

import io.quorate.common.check.Check;
import io.quorate.sql.catalog.Hierarchy;
import io.quorate.sql.catalog.Relation;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.ViewDescriptor;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.ddl.backfill.IndexRebuilds;
import io.quorate.sql.ddl.resolve.DdlErrors;
import io.quorate.sql.ddl.resolve.Relations;
import io.quorate.sql.ddl.schema.DdlLock;
import io.quorate.sql.ddl.schema.DdlSession;
import io.quorate.sql.ddl.schema.SchemaTransaction;
import io.quorate.sql.parse.ast.Option;
import io.quorate.sql.parse.ast.QualifiedName;
import io.quorate.sql.parse.ast.TableStatement;
import io.quorate.sql.parse.ast.kind.ObjectKind;
import io.quorate.tso.api.ClusterMeta;
import java.util.List;
import java.util.Set;

/// Runs SET or RESET of storage parameters. It takes the locks that the parameters need, and
/// reaches the partitions by itself.
public final class ParameterChanges {
    private final List<Option> options;
    private final boolean resets;
    private final ClusterMeta meta;
    private final DdlSession session;
    private final SchemaTransaction changes;

    public ParameterChanges(
            List<Option> options, boolean resets, ClusterMeta meta, DdlSession session) {
        this.options = options;
        this.resets = resets;
        this.meta = meta;
        this.session = session;
        this.changes = session.changes();
    }

    /// Changes the table, materialized view, view or index that a statement names. Returns false if
    /// there is none.
    public boolean applyTo(TableStatement.AlterTable statement) {
        QualifiedName name = statement.name();
        Relation found = Relations.find(name, session);
        Relations.NamedIndex indexed = Relations.findIndex(name, session);
        if (found instanceof ViewDescriptor view) {
            requireKind(ObjectKind.VIEW, statement);
            applyTo(view);
        } else if (found != null) {
            TableDescriptor table = Relations.requireTable(name, session);
            requireKind(Relations.kindOf(table), statement);
            session.refusePending(table, "ALTER TABLE");
            applyTo(table, statement.only());
        } else if (indexed != null) {
            requireKind(ObjectKind.INDEX, statement);
            applyTo(indexed.table(), indexed.index());
        }
        return found != null || indexed != null;
    }

    private static void requireKind(ObjectKind found, TableStatement.AlterTable statement) {
        ObjectKind written = statement.kind();
        if (written != found && written != ObjectKind.TABLE) {
            throw DdlErrors.notA(written, statement.name().last());
        }
    }

    public void applyTo(ViewDescriptor view) {
        WrittenParameters parameters = parse(ParameterOwner.VIEW);
        DdlLock lock = parameters.lock();
        if (lock != null) {
            changes.lock(lock, view);
            changes.put(parameters.applyTo(view));
        }
    }

    /// @param only whether the statement has ONLY, and so leaves the partitions as they are
    public void applyTo(TableDescriptor table, boolean only) {
        WrittenParameters parameters =
                parse(
                        table.isPartitioned() ? ParameterOwner.PARTITIONED : ParameterOwner.TABLE,
                        ParameterOwner.TOAST);
        change(table, parameters);
        if (!only) {
            Hierarchy.withPartitions(table, changes.known()).stream()
                    .skip(1)
                    .forEach(partition -> change(partition, parameters.copied()));
        }
    }

    private void change(TableDescriptor found, WrittenParameters parameters) {
        DdlLock lock = parameters.lock();
        if (lock == null) {
            return;
        }
        changes.lock(lock, found);
        TableDescriptor table = changes.current(found);
        put(parameters.applyTo(table), table, lock);
        if (lock != DdlLock.ONLINE) {
            parameters.checkPlacement(changes.current(table), table.placement(), meta);
        }
        if (parameters.changesBuckets()) {
            WrittenParameters.requireHiddenRowIds(table);
            IndexRebuilds.reshard(table, table.primary().oid(), parameters.buckets(), session);
        }
    }

    public void applyTo(TableDescriptor found, IndexDescriptor index) {
        ParameterOwner owner = WrittenParameters.ownerOf(index.methodName());
        // Earlier releases did not record that an ordered index was created with USING brin.
        WrittenParameters parameters =
                owner == ParameterOwner.BTREE ? parse(owner, ParameterOwner.BRIN) : parse(owner);
        DdlLock lock = parameters.lock();
        if (lock == null) {
            return;
        }
        changes.lock(
                lock,
                parameters.changesBuckets()
                        ? Hierarchy.withPartitions(found, changes.known())
                        : List.of(found));
        TableDescriptor table = changes.current(found);
        IndexDescriptor changed =
                parameters.applyTo(Check.present(table.index(index.oid()), "its table is locked"));
        put(changed.primary() ? table.withPrimary(changed) : table.withIndex(changed), table, lock);
        if (parameters.changesBuckets()) {
            reshard(table, index, parameters.buckets());
        }
    }

    /// Rebuilds an index and its copies in the partitions.
    private void reshard(TableDescriptor table, IndexDescriptor index, int buckets) {
        IndexRebuilds.reshard(table, index.oid(), buckets, session);
        for (TableDescriptor child : changes.known().childrenOf(table)) {
            IndexDescriptor copy = Hierarchy.copyOf(index.oid(), child);
            if (copy != null) {
                reshard(child, copy, buckets);
            }
        }
    }

    /// Stores a table's next version. Under the weak lock, the writers of the old one go on.
    private void put(TableDescriptor changed, TableDescriptor before, DdlLock lock) {
        changes.put(lock == DdlLock.ONLINE ? changed.compatibleWith(before) : changed);
    }

    private WrittenParameters parse(ParameterOwner... owners) {
        return WrittenParameters.of(options, resets, Set.of(owners), session);
    }
}
