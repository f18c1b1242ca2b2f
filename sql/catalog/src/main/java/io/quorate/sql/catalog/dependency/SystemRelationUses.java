package io.quorate.sql.catalog.dependency;

import io.quorate.common.env.Cancellation;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.catalog.CatalogObject;
import io.quorate.sql.catalog.References;
import io.quorate.sql.catalog.RoutineDescriptor;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.SystemView;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.ViewDescriptor;
import io.quorate.sql.catalog.part.CommentTarget;
import io.quorate.sql.catalog.part.StoredQuery;
import io.quorate.sql.catalog.reference.Reference;
import io.quorate.sql.type.SqlType;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/// Finds the definitions that would change their meaning in a database with another version of PostgreSQL. Stored queries
/// read the columns of system relations by name, but stored values and expressions find the fields of a row type by position.
public record SystemRelationUses(Schema from, Schema to) {
    /// Throws 2BP01 if an object of `from` uses a column or row type that is not the same in `to`.
    public void requirePortable(Collection<? extends CatalogObject> objects) {
        if (from.postgresVersion() == to.postgresVersion()) {
            return;
        }
        for (CatalogObject object : objects) {
            Cancellation.step();
            object.references().forEach(each -> checkTarget(each.target(), object));
            for (StoredQuery query : queriesOf(object)) {
                References.targetsOf(query).forEach(target -> checkTarget(target, object));
                query.sources().forEach(source -> checkColumns(source, object));
            }
        }
    }

    private static List<StoredQuery> queriesOf(CatalogObject object) {
        return switch (object) {
            case ViewDescriptor view -> List.of(view.query());
            case TableDescriptor table when table.query() != null ->
                    List.of(table.query().definition());
            case TableDescriptor table ->
                    table.rowSecurity().policies().stream()
                            .flatMap(policy -> policy.conditions().stream())
                            .toList();
            case RoutineDescriptor routine
                    when routine.body() instanceof RoutineDescriptor.Standard body ->
                    body.statements();
            default -> List.of();
        };
    }

    private void checkTarget(Reference.Target target, CatalogObject user) {
        if (target instanceof Reference.Id(CommentTarget used)
                && used.classOid() == CommentTarget.TYPE) {
            checkRowType(used.objectOid(), user);
        } else if (target instanceof Reference.Sql sql) {
            for (Reference.Target each : References.parse(sql)) {
                // A regclass constant does not depend on the columns.
                if (each instanceof Reference.Id(CommentTarget used)
                        && (used.classOid() == CommentTarget.TYPE || used.subId() != 0)) {
                    checkRowType(used.objectOid(), user);
                }
            }
        }
    }

    private void checkRowType(long oid, CatalogObject user) {
        SystemView old = from.systemView(oid % TableDescriptor.ARRAY_OID_OFFSET);
        if (old != null && !old.columns().equals(counterpartOf(old, user).columns())) {
            throw refusal(user, "type " + old.name());
        }
    }

    private void checkColumns(StoredQuery.Source source, CatalogObject user) {
        SystemView old = from.systemView(source.oid());
        if (old == null) {
            return;
        }
        SystemView now = counterpartOf(old, user);
        for (StoredQuery.SourceColumn column : source.columns()) {
            if (column.used() && !typeOf(column.name(), old).equals(typeOf(column.name(), now))) {
                throw refusal(user, "column " + old.name() + "." + column.name());
            }
        }
    }

    private static Optional<SqlType> typeOf(String column, SystemView view) {
        return view.columns().stream()
                .filter(each -> each.name().equals(column))
                .map(SystemView.SystemColumn::type)
                .findAny();
    }

    private SystemView counterpartOf(SystemView old, CatalogObject user) {
        SystemView now = to.systemView(old.oid());
        if (now == null) {
            throw refusal(user, "view " + old.name());
        }
        return now;
    }

    private QuorateException refusal(CatalogObject user, String used) {
        return new QuorateException(
                        ErrorCode.DEPENDENT_OBJECTS_STILL_EXIST,
                        "%s \"%s\" depends on %s, which differs in PostgreSQL %d"
                                .formatted(
                                        user.noun(),
                                        user.name(),
                                        used,
                                        to.postgresVersion().major()))
                .withHint("Drop it or leave it out, and create it again afterwards.");
    }
}
