package io.quorate.sql.access;

import io.quorate.common.check.Check;
import io.quorate.sql.catalog.Relation;
import io.quorate.sql.catalog.RoutineDescriptor;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.SequenceDescriptor;
import io.quorate.sql.catalog.SystemView;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.ViewDescriptor;
import io.quorate.sql.catalog.builtin.ExtensionFunction;
import io.quorate.sql.catalog.part.PolicyDescriptor;
import io.quorate.sql.catalog.part.RightsDescriptor.Kind;
import io.quorate.sql.catalog.part.RightsDescriptor.Right;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The privileges that a bound statement needs, independent of the role that runs it, and the policies that it was
/// bound with. Thread-safe.
public final class RequiredPrivileges {
    /// For plans that the system makes for itself.
    public static final RequiredPrivileges NONE =
            new RequiredPrivileges(List.of(), List.of(), List.of(), AppliedPolicies.NONE);

    /// Stands for the role that runs the statement, where else the oid of a view stands for that view's owner.
    public static final long INVOKER = 0;

    private final List<String> namespaces;
    private final List<Need> needs;
    private final List<Named> named;
    private final AppliedPolicies policies;

    /// The last check that passed. Its answer holds as long as the catalog does.
    private volatile @Nullable Passed passed;

    /// A table or view that the statement names, itself or through a view, a policy or an inlined function.
    public record Named(long oid, boolean isView) {}

    private record Passed(WeakReference<Schema> schema, long role) {}

    /// @param by [#INVOKER] or a view
    /// @param columns empty if any will do; 0 stands for the whole relation
    record Need(long by, Securable object, Right right, int[] columns) {
        boolean isMetBy(Principal principal) {
            if (principal.has(right, object)) {
                return true;
            }
            return columns.length == 0
                    ? principal.hasOnAnyColumn(right, object)
                    : Arrays.stream(columns)
                            .allMatch(column -> principal.hasOnColumn(right, object, column));
        }
    }

    private RequiredPrivileges(
            List<String> namespaces,
            List<Need> needs,
            List<Named> named,
            AppliedPolicies policies) {
        this.named = named;
        this.namespaces = namespaces;
        this.needs = needs;
        this.policies = policies;
    }

    /// In the order in which they were bound.
    public List<Named> named() {
        return named;
    }

    /// Whether the statement needs a right to change or lock the rows of a relation.
    public boolean needsWriteAccessTo(long relation) {
        return needs.stream()
                .anyMatch(need -> need.object().oid() == relation && need.right() != Right.SELECT);
    }

    List<Need> needs() {
        return needs;
    }

    List<String> namespaces() {
        return namespaces;
    }

    public AppliedPolicies policies() {
        return policies;
    }

    /// Whose privileges a view's query needs: its owner's, as a rule.
    public static long readerOf(ViewDescriptor view) {
        return view.isSecurityInvoker() ? INVOKER : view.oid();
    }

    /// Throws INSUFFICIENT_PRIVILEGE. The owners of views are checked for a superuser too.
    public void check(Principal invoker) {
        Passed last = passed;
        if ((needs.isEmpty() && namespaces.isEmpty())
                || (last != null
                        && last.role() == invoker.oid()
                        && last.schema().refersTo(invoker.schema()))) {
            return;
        }
        Check.that(!policies.areLeftOut(), "a statement that a role runs was bound for a role");
        if (!invoker.isSuperuser()) {
            for (String namespace : namespaces) {
                invoker.requireOnSchema(Right.USAGE, namespace);
            }
        }
        for (Need need : needs) {
            if (!need.isMetBy(
                    need.by() == INVOKER ? invoker : ownerOf(need.by(), invoker.schema()))) {
                throw need.object().denied();
            }
        }
        passed = new Passed(new WeakReference<>(invoker.schema()), invoker.oid());
    }

    /// Throws INSUFFICIENT_PRIVILEGE unless the role may execute the statement's routines.
    public void checkCalls(Principal invoker) {
        for (Need need : needs) {
            if (need.right() == Right.EXECUTE && !need.isMetBy(invoker)) {
                throw need.object().denied();
            }
        }
    }

    /// Whether a privilege was missing at an old snapshot, on a relation that has been redefined since. The grant was
    /// then meant for the new definition.
    public boolean wereGrantedAfterChange(Principal then, Schema now) {
        for (Need need : needs) {
            long oid = need.object().oid();
            if (need.object().kind() == Kind.TABLE
                    && !need.isMetBy(
                            need.by() == INVOKER ? then : ownerOf(need.by(), then.schema()))
                    && !Objects.equals(then.schema().relation(oid), now.relation(oid))) {
                return true;
            }
        }
        return false;
    }

    /// A transaction with an old snapshot may still see a view that has been dropped with its owner's record.
    static Principal ownerOf(long view, Schema schema) {
        return Principal.of(
                schema,
                schema.objects().views().containsKey(view)
                        ? Acls.owner(schema, view)
                        : Principal.NOBODY);
    }

    /// Collects them while one statement is bound.
    public static final class Builder {
        private final Set<String> namespaces = new LinkedHashSet<>();
        private final Map<Long, Securable> relations = new HashMap<>();
        private final Set<Named> named = new LinkedHashSet<>();
        private final Map<Long, Base> bases = new HashMap<>();
        private final Map<Key, BitSet> needs = new LinkedHashMap<>();
        private final AppliedPolicies.Builder policies = new AppliedPolicies.Builder();

        private record Key(long by, long relation, Right right) {}

        /// The relation below an updatable view.
        ///
        /// @param columns for each column of the view, the number of the base's; 0 if it is computed
        private record Base(long by, long relation, int[] columns) {}

        /// Every relation is announced before rights on it are asked for.
        ///
        /// @param isLookedUp whether the statement itself names it, which takes USAGE of its schema
        public void relation(Relation relation, boolean isLookedUp, Schema schema) {
            SequenceDescriptor sequence =
                    relation instanceof SystemView ? schema.sequence(relation.oid()) : null;
            Securable object = sequence == null ? Securable.of(relation) : Securable.of(sequence);
            relations.put(relation.oid(), object);
            if (relation instanceof SystemView && sequence == null) {
                // It takes no lock, and every role may use its schema.
                return;
            }
            named.add(new Named(relation.oid(), relation instanceof ViewDescriptor));
            if (isLookedUp) {
                namespaces.add(relation.schema());
            }
        }

        /// Even inside a view, it is the role of the statement that must be allowed to call a routine.
        ///
        /// @param isLookedUp as in [#relation]
        public void call(RoutineDescriptor routine, boolean isLookedUp) {
            relations.put(routine.oid(), Securable.of(routine));
            need(INVOKER, routine.oid(), Right.EXECUTE, -1);
            if (isLookedUp) {
                namespaces.add(routine.schema());
            }
        }

        /// Requires EXECUTE on a function of an extension, whose schema needs no USAGE.
        public void call(ExtensionFunction function) {
            relations.put((long) function.oid(), Securable.of(function));
            need(INVOKER, function.oid(), Right.EXECUTE, -1);
        }

        /// Requires USAGE of a schema in which the statement looks up a name.
        public void lookUpIn(String namespace) {
            namespaces.add(namespace);
        }

        /// Changes through a view need the same right on its base.
        public void base(long view, long by, long relation, int[] columns) {
            bases.put(view, new Base(by, relation, columns));
        }

        /// @param column 0 for any; negative for a system column, which takes the right on the whole relation
        public void need(long by, long relation, Right right, int column) {
            if (!relations.containsKey(relation)) {
                return;
            }
            BitSet columns = needs.computeIfAbsent(new Key(by, relation, right), _ -> new BitSet());
            if (column != 0) {
                columns.set(Math.max(0, column));
            }
            Base base = right == Right.SELECT ? null : bases.get(relation);
            if (base != null) {
                need(
                        base.by(),
                        base.relation(),
                        right,
                        column == 0 ? 0 : base.columns()[column - 1]);
            }
        }

        /// Whose privileges count for the table below an updatable view.
        ///
        /// @param by whose count for the relation itself
        public long readerBelow(long relation, long by) {
            Base base = bases.get(relation);
            return base == null ? by : readerBelow(base.relation(), base.by());
        }

        /// The policies that limit a table's rows; null if the role is exempt.
        ///
        /// @param invoker null where no role runs the statement
        /// @param exemptsOwners whether FORCE ROW LEVEL SECURITY is suspended
        public @Nullable List<PolicyDescriptor> policies(
                TableDescriptor table,
                long by,
                @Nullable Principal invoker,
                boolean exemptsOwners) {
            return policies.use(table, by, invoker, exemptsOwners);
        }

        public RequiredPrivileges build() {
            List<Need> all = new ArrayList<>(needs.size());
            needs.forEach((key, columns) ->
                    all.add(
                            new Need(
                                    key.by(),
                                    Check.present(
                                            relations.get(key.relation()), "it was announced"),
                                    key.right(),
                                    columns.stream().toArray())));
            return new RequiredPrivileges(
                    List.copyOf(namespaces), all, List.copyOf(named), policies.build());
        }
    }
}
