package io.quorate.sql.catalog;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.codec.CorruptBytes;
import io.quorate.sql.catalog.part.ColumnDescriptor;
import io.quorate.sql.catalog.part.StoredQuery;
import io.quorate.sql.catalog.part.TriggerDescriptor;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.encoding.ValueEncoding;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Finds the oids that a descriptor may depend on, without parsing its bound SQL. It may find too many, never too few:
/// the result narrows the search for an object's dependents, which then looks at each candidate.
final class Mentions {
    /// Stands for every object.
    static final long ANY = -1;

    /// Lower oids are those of built-in objects, which are never dropped, and that of `public`.
    private static final long FIRST_ASSIGNED = 16_384;

    /// A text with more numbers than this counts as [#ANY], which bounds the size of the index.
    private static final int PER_TEXT_MAX = 16;

    /// Bound SQL has each oid in decimal, except in the constants of these types.
    private static final Set<Integer> OBJECT_TYPES =
            Set.of(
                    SqlType.REGCLASS.oid(),
                    SqlType.REGTYPE.oid(),
                    SqlType.REGNAMESPACE.oid(),
                    SqlType.REGCONFIG.oid());

    private static final Pattern NUMBER = Pattern.compile("\\d{4,9}");

    /// What follows the type in such a constant: the modifier and the encoded oid.
    private static final Pattern CONSTANT =
            Pattern.compile(", \\(-1\\), '((?:[0-9a-f]{2}){1,10})'");

    private final Set<Long> oids = new HashSet<>();

    private Mentions() {}

    static Set<Long> of(@Nullable Object descriptor) {
        Mentions found = new Mentions();
        if (descriptor instanceof TableDescriptor table) {
            found.add(table);
        } else if (descriptor instanceof ViewDescriptor view) {
            view.columns().forEach(column -> found.add(column.type()));
            found.add(view.query());
            view.triggers().forEach(found::add);
        } else if (descriptor instanceof SequenceDescriptor sequence) {
            found.add(sequence.ownerTable());
        } else if (descriptor instanceof RoutineDescriptor routine) {
            routine.referencedOids().forEach(found::add);
            routine.parameters().forEach(parameter -> found.add(parameter.defaultSql()));
            if (routine.body() instanceof RoutineDescriptor.Standard body) {
                body.uses().forEach(use -> found.add(use.object()));
            }
        } else if (descriptor instanceof TypeDescriptor type) {
            found.add(type.type());
            if (type instanceof TypeDescriptor.DomainType domain) {
                found.add(domain.domain());
                if (domain.collation() != null) {
                    found.add(domain.collation().oid());
                }
                found.add(domain.defaultSql());
                domain.checks().forEach(check -> found.add(check.expressionSql()));
            } else if (type instanceof TypeDescriptor.CompositeType composite) {
                composite.domains().forEach(field -> found.add(field.domain()));
            }
        }
        return found.oids;
    }

    private void add(TableDescriptor table) {
        for (ColumnDescriptor column : table.columns()) {
            add(column.type());
            add(column.domain());
            add(column.defaultSql());
        }
        table.collations().forEach(collation -> add(collation.oid()));
        table.checks().forEach(check -> add(check.expressionSql()));
        for (TriggerDescriptor trigger : table.triggers()) {
            add(trigger);
            // It may depend on columns.
            add(table.oid());
        }
        table.rowSecurity().policies().forEach(policy -> policy.conditions().forEach(this::add));
        table.foreignKeys().forEach(key -> add(key.referencedTable()));
        table.inheritance().keys().forEach(this::add);
        if (table.partitioning() != null) {
            table.partitioning().allKeys().forEach(this::add);
        }
        if (table.query() != null) {
            add(table.query().definition());
        }
    }

    private void add(TriggerDescriptor trigger) {
        add(trigger.functionOid());
        add(trigger.expressionSql());
        add(trigger.referencedTable());
    }

    private void add(StoredQuery query) {
        query.sources().forEach(source -> add(source.oid()));
        add(query.sql());
    }

    private void add(SqlType type) {
        add(type.oid());
        if (type.element() != null) {
            add(type.element());
        }
        type.fields().forEach(field -> add(field.type()));
    }

    private void add(@Nullable String sql) {
        if (sql == null) {
            return;
        }
        int before = oids.size();
        for (Matcher number = NUMBER.matcher(sql); number.find(); ) {
            if (oids.size() - before >= PER_TEXT_MAX) {
                oids.add(ANY);
                return;
            }
            int id = Integer.parseInt(number.group());
            if (OBJECT_TYPES.contains(id)) {
                oids.add(constantAt(sql, number.end()));
            } else {
                add(id);
            }
        }
    }

    private static long constantAt(String sql, int position) {
        Matcher constant = CONSTANT.matcher(sql).region(position, sql.length());
        if (!constant.lookingAt()) {
            return ANY;
        }
        ByteSlice encoded = ByteSlice.wrap(HexFormat.of().parseHex(constant.group(1)));
        try {
            return (Long) ValueEncoding.decode(SqlType.REGCLASS, encoded);
        } catch (CorruptBytes partOfAQuotedName) {
            return ANY;
        }
    }

    private void add(long oid) {
        if (isIndexed(oid)) {
            oids.add(oid);
        }
    }

    /// Whether every mention of the oid is found.
    static boolean isIndexed(long oid) {
        return oid >= FIRST_ASSIGNED;
    }
}
