package io.quorate.sql.system.pgcatalog;

import io.quorate.sql.access.RoleDirectory;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.part.PolicyDescriptor;
import io.quorate.sql.catalog.part.RightsDescriptor;
import io.quorate.sql.catalog.part.StoredQuery;
import io.quorate.sql.parse.print.AstPrinter;
import io.quorate.sql.system.view.RowSet;
import io.quorate.sql.type.SqlArray;
import io.quorate.sql.type.SqlType;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// `pg_policy` and `pg_policies`.
public final class PolicyFamily {
    /// A condition as a `pg_node_tree`. Its text needs the policy's range table, so it names the policy.
    private static final Pattern NODE_TREE =
            Pattern.compile("POLICY (\\d{1,18}) (USING|CHECK) .*", Pattern.DOTALL);

    private PolicyFamily() {}

    public static void register(Contents contents) {
        contents.ofSchema(Schema.PG_CATALOG, "pg_policy", PolicyFamily::stored);
        contents.ofDefinitions(Schema.PG_CATALOG, "pg_policies", PolicyFamily::listed);
    }

    private static void stored(Schema schema, RowSet rows) {
        for (TableDescriptor table : rows.subjects().tables()) {
            for (PolicyDescriptor policy : table.rowSecurity().policiesByOid()) {
                rows.row()
                        .set("oid", policy.oid())
                        .set("polname", policy.name())
                        .set("polrelid", table.oid())
                        .set("polcmd", letterOf(policy.command()))
                        .set("polpermissive", policy.isPermissive())
                        .set("polroles", SqlArray.of(SqlType.OID, policy.roles()))
                        .set("polqual", nodeTree(policy, "USING", policy.using()))
                        .set("polwithcheck", nodeTree(policy, "CHECK", policy.check()));
            }
        }
    }

    private static String letterOf(PolicyDescriptor.Command command) {
        return switch (command) {
            case ALL -> "*";
            case SELECT -> "r";
            case INSERT -> "a";
            case UPDATE -> "w";
            case DELETE -> "d";
        };
    }

    private static @Nullable String nodeTree(
            PolicyDescriptor policy, String clause, @Nullable StoredQuery condition) {
        return condition == null
                ? null
                : "POLICY " + policy.oid() + " " + clause + " " + condition.sql();
    }

    private static void listed(Schema schema, Definitions definitions, RowSet rows) {
        for (TableDescriptor table : rows.subjects().tables()) {
            for (PolicyDescriptor policy : table.rowSecurity().policiesByOid()) {
                List<String> roles =
                        policy.roles().stream()
                                .map(role ->
                                        role == RightsDescriptor.PUBLIC
                                                ? "public"
                                                : RoleDirectory.name(schema, role))
                                .distinct()
                                .sorted()
                                .toList();
                rows.row()
                        .set("schemaname", table.schema())
                        .set("tablename", table.name())
                        .set("policyname", policy.name())
                        .set("permissive", policy.isPermissive() ? "PERMISSIVE" : "RESTRICTIVE")
                        .set("roles", SqlArray.of(SqlType.NAME, roles))
                        .set("cmd", policy.command().name())
                        .set("qual", shown(policy.using(), table, definitions, false))
                        .set("with_check", shown(policy.check(), table, definitions, false));
            }
        }
    }

    static boolean isCondition(String nodeTree) {
        return nodeTree.startsWith("POLICY ");
    }

    /// `pg_get_expr` of a condition; null if the table has no such policy.
    static @Nullable String condition(
            String nodeTree, long tableOid, Definitions definitions, boolean pretty) {
        Matcher parts = NODE_TREE.matcher(nodeTree);
        TableDescriptor table = definitions.names().schema().table(tableOid);
        if (table == null || !parts.matches()) {
            return null;
        }
        for (PolicyDescriptor policy : table.rowSecurity().policies()) {
            if (policy.oid() == Long.parseLong(parts.group(1))) {
                return shown(
                        parts.group(2).equals("USING") ? policy.using() : policy.check(),
                        table,
                        definitions,
                        pretty);
            }
        }
        return null;
    }

    private static @Nullable String shown(
            @Nullable StoredQuery condition,
            TableDescriptor table,
            Definitions definitions,
            boolean pretty) {
        return condition == null
                ? null
                : AstPrinter.definition(
                        definitions.stored().deparsePolicyCondition(condition, table), pretty);
    }
}
