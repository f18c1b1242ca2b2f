package io.quorate.sql.session.utility;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.part.Deferral;
import io.quorate.sql.catalog.part.ForeignKeyDescriptor;
import io.quorate.sql.catalog.part.IndexDescriptor;
import io.quorate.sql.catalog.part.TriggerDescriptor;
import io.quorate.sql.exec.constraint.DeferredChecks;
import io.quorate.sql.exec.constraint.DuplicateKey;
import io.quorate.sql.parse.ast.QualifiedName;
import io.quorate.sql.parse.ast.TransactionStatement.SetConstraints;
import io.quorate.sql.session.runner.StatementRunner;
import io.quorate.sql.session.state.SessionScope;
import java.util.ArrayList;
import java.util.List;

/// SET CONSTRAINTS.
final class ConstraintModes {
    private final SessionScope session;
    private final DeferredChecks checks;
    private final StatementRunner runner;

    ConstraintModes(SessionScope session, StatementRunner runner) {
        this.session = session;
        this.runner = runner;
        checks = session.transactions().deferred();
    }

    void set(SetConstraints set) {
        // They would fire as the owner of the running code.
        if (checks.refusesTriggers() && checks.hasTriggers()) {
            session.roles().requireUnrestricted("fire deferred trigger");
        }
        if (set.names().isEmpty()) {
            checks.setAll(set.deferred());
        } else {
            List<Long> constraints = new ArrayList<>();
            set.names().forEach(name -> constraints.addAll(find(name, set.deferred())));
            checks.set(constraints, set.deferred());
        }
        if (!set.deferred()) {
            runner.commits().runDeferred(false);
        }
    }

    /// The oids of those that have the name, in the first schema that has some.
    private List<Long> find(QualifiedName name, boolean deferred) {
        Schema schema = session.schema();
        List<String> schemas =
                name.qualifier().isEmpty()
                        ? session.searchPath()
                        : List.of(name.qualifier().getLast());
        for (String candidate : schemas) {
            List<Long> found = new ArrayList<>();
            for (TableDescriptor table : schema.tablesWithConstraint(candidate, name.last())) {
                addNamed(name.last(), table, deferred, found);
            }
            if (!found.isEmpty()) {
                return withCopies(found, schema);
            }
        }
        throw new QuorateException(
                ErrorCode.UNDEFINED_OBJECT,
                "constraint \"" + String.join(".", name.parts()) + "\" does not exist");
    }

    /// Partitions have their copies of a constraint under other names or in other schemas.
    private static List<Long> withCopies(List<Long> constraints, Schema schema) {
        List<Long> all = new ArrayList<>(constraints);
        for (int i = 0; i < all.size(); i++) {
            long constraint = all.get(i);
            TableDescriptor table = schema.tableWithPart(constraint);
            for (TableDescriptor child :
                    table == null ? List.<TableDescriptor>of() : schema.childrenOf(table)) {
                child.inheritance().links().stream()
                        .filter(link -> link.origin() == constraint)
                        .forEach(link -> all.add(link.oid()));
                child.triggers().stream()
                        .filter(clone -> clone.origin() == constraint)
                        .forEach(clone -> all.add(clone.oid()));
            }
        }
        return all;
    }

    private static void addNamed(
            String name, TableDescriptor table, boolean deferred, List<Long> found) {
        TriggerDescriptor trigger = table.trigger(name);
        if (trigger != null && trigger.constraint() != null) {
            if (deferred) {
                requireDeferrable(trigger.deferral(), name);
            }
            found.add(trigger.oid());
        }
        for (ForeignKeyDescriptor key : table.foreignKeys()) {
            if (key.name().equals(name)) {
                requireDeferrable(key.deferral(), name);
                found.add(key.oid());
            }
        }
        for (IndexDescriptor index : table.indexes()) {
            if (name.equals(index.constraint())) {
                requireDeferrable(index.deferral(), name);
                if (index.primary() && deferred) {
                    throw new QuorateException(
                                    ErrorCode.FEATURE_NOT_SUPPORTED,
                                    "primary key \"" + name + "\" cannot be deferred")
                            .withHint(DuplicateKey.REINDEX_HINT);
                }
                found.add(index.oid());
            }
        }
    }

    private static void requireDeferrable(Deferral deferral, String name) {
        if (!deferral.isDeferrable()) {
            throw new QuorateException(
                    ErrorCode.WRONG_OBJECT_TYPE, "constraint \"" + name + "\" is not deferrable");
        }
    }
}
