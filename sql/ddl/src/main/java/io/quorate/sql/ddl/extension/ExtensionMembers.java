package io.quorate.sql.ddl.extension;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.common.internal.PersistentTreeMap.Change;
import io.quorate.sql.access.Principal;
import io.quorate.sql.catalog.Catalog;
import io.quorate.sql.catalog.CatalogObject;
import io.quorate.sql.catalog.DatabaseDescriptor.Extension;
import io.quorate.sql.catalog.Installation;
import io.quorate.sql.catalog.OperatorDescriptor;
import io.quorate.sql.catalog.RoutineDescriptor;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.SchemaObjects;
import io.quorate.sql.catalog.TypeDescriptor;
import io.quorate.sql.catalog.ViewDescriptor;
import io.quorate.sql.catalog.dependency.Uses;
import io.quorate.sql.catalog.part.RightsDescriptor;
import io.quorate.sql.catalog.reference.Reference;
import io.quorate.sql.ddl.schema.CatalogSession;
import io.quorate.sql.ddl.schema.RunningScript;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Keeps the members of an extension current while one of its scripts runs.
public final class ExtensionMembers {
    /// Each new member rewrites the list, and the transaction holds all those versions.
    private static final int MEMBERS_MAX = 5_000;

    private ExtensionMembers() {}

    /// Records what a statement of a script has created, dropped, granted and revoked. Does nothing
    /// outside a script.
    ///
    /// @param before what the transaction saw when the statement began
    /// @param committed the node's newest catalog, which has what other transactions have created meanwhile
    public static void record(Schema before, Catalog committed, CatalogSession session) {
        RunningScript script = session.script();
        if (script == null) {
            return;
        }
        Schema after = session.changes().known();
        Extension extension = after.database().extension(script.extension());
        if (extension == null) {
            throw new QuorateException(
                    ErrorCode.OBJECT_NOT_IN_PREREQUISITE_STATE,
                    "cannot drop extension \"%s\" because it is being modified"
                            .formatted(script.extension()));
        }
        SchemaObjects was = before.catalog().objects(after.databaseOid());
        SchemaObjects is = after.catalog().objects(after.databaseOid());
        List<CatalogObject> changed = new ArrayList<>(after.database().searchConfigurations());
        is.changesSince(was).stream()
                .map(Change::after)
                .filter(Objects::nonNull)
                .forEach(changed::add);

        Schema others = committed.schema(after.databaseOid());
        Set<Long> members = new LinkedHashSet<>(extension.members());
        members.removeIf(oid -> after.object(oid) == null);
        changed.stream()
                .map(CatalogObject::oid)
                .filter(oid -> before.object(oid) == null && others.object(oid) == null)
                .forEach(members::add);
        if (members.size() > MEMBERS_MAX) {
            throw new QuorateException(
                    ErrorCode.PROGRAM_LIMIT_EXCEEDED,
                    "an extension has at most " + MEMBERS_MAX + " members");
        }
        changed.stream()
                .filter(object -> members.contains(object.oid()))
                .forEach(member -> refuseDistrustedCode(member, members, before, session));

        Extension updated = extension.withMembers(List.copyOf(members));
        Installation installation = extension.installation();
        if (installation != null) {
            Map<Long, RightsDescriptor> rights = new TreeMap<>();
            installation.initialRights().forEach(each -> rights.put(each.object(), each));
            // The default privileges of a new object are the database's choice, which a dump must
            // keep.
            for (Change<Long, RightsDescriptor> change : is.rights().changesSince(was.rights())) {
                RightsDescriptor now = change.after();
                if (now != null && now.grants() != null && before.object(now.object()) != null) {
                    rights.put(now.object(), now);
                }
            }
            rights.keySet().retainAll(members);
            Map<Long, String> dumped = new LinkedHashMap<>(installation.dumped());
            dumped.keySet().retainAll(members);
            updated = updated.with(installation.with(dumped, List.copyOf(rights.values())));
        }
        if (!updated.equals(extension)) {
            session.changes().put(updated);
        }
    }

    /// Throws 42501 if a member has begun to use a routine, operator, domain or view that the script's role
    /// [distrusts][Principal#distrusts]. Its owner may have put it in the way of an unqualified name.
    private static void refuseDistrustedCode(
            CatalogObject member, Set<Long> members, Schema before, CatalogSession session) {
        Schema after = session.changes().known();
        Set<Long> used = usedBy(member, after);
        used.removeAll(usedBy(before.object(member.oid()), before));
        used.removeAll(members);
        for (long oid : used) {
            CatalogObject code = after.holderOf(oid);
            if (code instanceof RoutineDescriptor
                    || code instanceof OperatorDescriptor
                    || code instanceof TypeDescriptor.DomainType
                    || code instanceof ViewDescriptor) {
                session.principal().requireTrusted(code, after);
            }
        }
    }

    private static Set<Long> usedBy(@Nullable CatalogObject object, Schema schema) {
        Set<Long> oids = new TreeSet<>();
        if (object != null) {
            Uses.of(object.references().stream().map(Reference::target).toList(), schema)
                    .forEach(use -> oids.add(use.object()));
        }
        return oids;
    }
}
