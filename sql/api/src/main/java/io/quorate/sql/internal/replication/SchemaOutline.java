package io.quorate.sql.internal.replication;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;

/// A hash for each relation, routine, type, schema and role of a database. A standby compares the outlines of its primary at two
/// times, to find the changes that the stream does not carry.
public final class SchemaOutline {
    /// An extension's built-in function counts only once it has another owner or other privileges.
    /// Release 0.5.0 showed those functions in `pg_catalog`, so the outlines that it stored lack them.
    private static final String DEFINITIONS =
            """
            WITH n AS (SELECT * FROM pg_namespace WHERE nspname !~ '^pg_' AND nspname NOT IN ('information_schema', 'quorate_internal')),
            r AS (SELECT c.*, format('%I.%I', nspname, relname) AS name FROM pg_class c JOIN n ON n.oid = relnamespace WHERE relkind NOT IN ('i', 'I')),
            t AS (SELECT t.*, format('%I.%I', nspname, typname) AS name FROM pg_type t JOIN n ON n.oid = typnamespace WHERE typtype IN ('d', 'e', 'r'))
            SELECT name, concat_ws(' ', oid, relowner, relacl, reloptions, relrowsecurity, relforcerowsecurity, relreplident,
                pg_get_expr(relpartbound, oid), CASE WHEN relkind IN ('v', 'm') THEN pg_get_viewdef(oid) END) FROM r
            UNION ALL SELECT name, concat_ws(' ', attnum, attname, atttypid, atttypmod, attcollation, attnotnull, attidentity, attacl)
                FROM r JOIN pg_attribute ON attrelid = r.oid WHERE attnum > 0 AND NOT attisdropped
            UNION ALL SELECT name, concat_ws(' ', adnum, pg_get_expr(adbin, adrelid)) FROM r JOIN pg_attrdef ON adrelid = r.oid
            UNION ALL SELECT name, concat_ws(' ', conname, pg_get_constraintdef(c.oid)) FROM r JOIN pg_constraint c ON conrelid = r.oid
            UNION ALL SELECT name, pg_get_indexdef(indexrelid) FROM r JOIN pg_index ON indrelid = r.oid
            UNION ALL SELECT name, inhparent::text FROM r JOIN pg_inherits ON inhrelid = r.oid
            UNION ALL SELECT name, concat_ws(' ', tgenabled, pg_get_triggerdef(g.oid)) FROM r JOIN pg_trigger g ON tgrelid = r.oid WHERE NOT tgisinternal
            UNION ALL SELECT name, concat_ws(' ', polname, polcmd, polpermissive, polroles, pg_get_expr(polqual, polrelid), pg_get_expr(polwithcheck, polrelid))
                FROM r JOIN pg_policy ON polrelid = r.oid
            UNION ALL SELECT name, concat_ws(' ', seqtypid, seqincrement, seqmin, seqmax, seqcycle) FROM r JOIN pg_sequence ON seqrelid = r.oid
            UNION ALL SELECT name, concat_ws(' ', oid, typowner, typacl, typnotnull, typdefault) FROM t
            UNION ALL SELECT name, enumlabel::text FROM t JOIN pg_enum ON enumtypid = t.oid
            UNION ALL SELECT name, pg_get_constraintdef(c.oid) FROM t JOIN pg_constraint c ON contypid = t.oid
            UNION ALL SELECT format('%I.%I', nspname, proname), concat_ws(' ', p.oid, proowner, proacl, CASE WHEN prokind <> 'a' THEN md5(pg_get_functiondef(p.oid)) END)
                FROM pg_proc p JOIN n ON n.oid = pronamespace LEFT JOIN pg_init_privs ON objoid = p.oid AND classoid = 'pg_proc'::regclass
                WHERE p.oid >= 16384 OR proowner <> 10 OR proacl::text IS DISTINCT FROM initprivs::text
            UNION ALL SELECT format('collation %I.%I', nspname, collname), c.oid::text FROM pg_collation c JOIN n ON n.oid = collnamespace
            UNION ALL SELECT format('operator %I.%s', nspname, oprname), o.oid::text FROM pg_operator o JOIN n ON n.oid = oprnamespace
            UNION ALL SELECT format('extension %I', extname), extnamespace::text FROM pg_extension
            UNION ALL SELECT format('schema %I', nspname), concat_ws(' ', nspowner, nspacl) FROM n
            UNION ALL SELECT format('role %I', rolname), concat_ws(' ', rolsuper, rolinherit, rolcreaterole, rolcreatedb, rolcanlogin, rolreplication, rolbypassrls, rolconnlimit, rolvaliduntil, rolconfig) FROM pg_roles
            UNION ALL SELECT 'role ' || member::regrole, concat_ws(' ', roleid, admin_option) FROM pg_auth_members
            UNION ALL SELECT 'role ' || defaclrole::regrole, concat_ws(' ', defaclnamespace, defaclobjtype, defaclacl) FROM pg_default_acl
            """;

    private static final String MEMBERS =
            """
            UNION ALL SELECT name, concat_ws(' ', pubname, pubinsert, pubupdate, pubdelete, pubtruncate)
                FROM r JOIN pg_publication_rel ON prrelid = r.oid JOIN pg_publication p ON p.oid = prpubid WHERE pubname =
            """;

    /// Replaces the hash of a table's definition.
    private static final String UNSTREAMED = "%x:unstreamed";

    /// Stands for a relation or schema that the standby leaves out.
    private static final String EXCLUDED = "%x:excluded";

    /// The start of the name of an object that lies in a schema.
    private static final Pattern SCHEMA =
            Pattern.compile("(?:collation |operator )?((?:\"[^\"]*+\")++|[^\". ]++)\\.");

    private final Map<String, Integer> definitions = new TreeMap<>();

    /// Each row has an object and a part of its definition. The text depends on `search_path` and on the formats of values.
    ///
    /// @param publication the standby's, as an SQL literal. A table that leaves it counts as changed
    public static String query(String publication) {
        return DEFINITIONS + MEMBERS + publication;
    }

    /// Takes a row of [#query], in any order.
    public void add(String object, String part) {
        definitions.merge(object, hash(part), Integer::sum);
    }

    /// For each object, the hashes of its name and of its definition.
    ///
    /// @param unstreamed the tables that [#changesSince] is to report for as long as they exist
    /// @param excluded the relations, and the schemas as `schema NAME`, of which it is to report nothing
    public String hashes(Set<String> unstreamed, List<String> excluded) {
        Set<String> entries = new LinkedHashSet<>();
        excluded.forEach(object -> entries.add(EXCLUDED.formatted(hash(object))));
        for (String object : definitions.keySet()) {
            if (!isExcluded(object, entries)) {
                entries.add(
                        unstreamed.contains(object)
                                ? UNSTREAMED.formatted(hash(object))
                                : entryOf(object));
            }
        }
        return String.join(" ", entries);
    }

    /// Describes what is new, changed or dropped.
    ///
    /// @param earlier the [#hashes] of the same database
    public List<String> changesSince(String earlier) {
        Set<String> entries = Set.copyOf(List.of(earlier.split(" ", -1)));
        Set<String> dropped = new HashSet<>();
        entries.stream()
                .filter(entry -> !entry.endsWith(":excluded"))
                .forEach(entry -> dropped.add(entry.split(":", 2)[0]));
        List<String> changes = new ArrayList<>();
        for (String object : definitions.keySet()) {
            if (isExcluded(object, entries)) {
                continue;
            }
            boolean existed = dropped.remove(Integer.toHexString(hash(object)));
            if (entries.contains(UNSTREAMED.formatted(hash(object)))) {
                changes.add(object + " is not streamed completely");
            } else if (!entries.contains(entryOf(object))) {
                changes.add(object + (existed ? " has changed" : " is new"));
            }
        }
        if (!dropped.isEmpty()) {
            changes.add("objects dropped or renamed: " + dropped.size());
        }
        return changes;
    }

    private static boolean isExcluded(String object, Set<String> entries) {
        Matcher schema = SCHEMA.matcher(object);
        return entries.contains(EXCLUDED.formatted(hash(object)))
                || (schema.lookingAt()
                        && entries.contains(EXCLUDED.formatted(hash("schema " + schema.group(1)))));
    }

    private String entryOf(String object) {
        return "%x:%x".formatted(hash(object), definitions.get(object));
    }

    private static int hash(String text) {
        CRC32C crc = new CRC32C();
        crc.update(text.getBytes(StandardCharsets.UTF_8));
        return (int) crc.getValue();
    }
}
