package io.quorate.sql.ddl.table;

import io.quorate.common.check.Check;
import io.quorate.common.env.Cancellation;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.algebra.DeclaredType;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.catalog.collation.Collations;
import io.quorate.sql.catalog.part.ColumnDescriptor;
import io.quorate.sql.catalog.part.Partitioning;
import io.quorate.sql.catalog.part.Partitioning.Bound;
import io.quorate.sql.catalog.part.Partitioning.Limit;
import io.quorate.sql.catalog.part.Partitioning.Partition;
import io.quorate.sql.catalog.part.Partitioning.Strategy;
import io.quorate.sql.ddl.resolve.ColumnCollations;
import io.quorate.sql.ddl.resolve.DdlErrors;
import io.quorate.sql.ddl.schema.DdlSession;
import io.quorate.sql.parse.ast.Expression;
import io.quorate.sql.parse.ast.QualifiedName;
import io.quorate.sql.parse.ast.TableStatement.IndexElement;
import io.quorate.sql.parse.ast.TableStatement.PartitionBound;
import io.quorate.sql.parse.ast.TableStatement.PartitionBy;
import io.quorate.sql.parse.ast.build.Trees;
import io.quorate.sql.parse.print.Identifiers;
import io.quorate.sql.type.CastContext;
import io.quorate.sql.type.ExtensionTypes;
import io.quorate.sql.type.SessionFormat;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.TypeKind;
import io.quorate.sql.type.cast.Casts;
import io.quorate.sql.type.collation.Collation;
import io.quorate.sql.type.collation.CollationKeys;
import io.quorate.sql.type.collation.Derivation;
import io.quorate.sql.type.collation.IcuLocale;
import io.quorate.sql.type.encoding.TypeText;
import io.quorate.sql.type.value.Datums;
import io.quorate.sql.type.value.PartitionHash;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Reads how a table is parted, and the bounds of its partitions, which may not overlap.
public final class PartitionBounds {
    private final Partitioning parts;
    private final List<SqlType> types = new ArrayList<>();
    private final List<@Nullable IcuLocale> locales = new ArrayList<>();
    private final DdlSession session;

    /// @param table that holds the rows of what is parted
    public PartitionBounds(TableDescriptor table, Partitioning parts, DdlSession session) {
        this.parts = parts;
        this.session = session;
        for (String key : parts.keys()) {
            types.add(
                    session.definitions()
                            .typeOfIndexed(session.definitions().parseStored(key), false, table));
            locales.add(localeOf(key, table, session));
        }
    }

    /// What PARTITION BY says of a table, which has no partitions yet.
    public static Partitioning partitioning(
            PartitionBy by, TableDescriptor table, DdlSession session) {
        Strategy strategy =
                switch (by.strategy()) {
                    case "list" -> Strategy.LIST;
                    case "range" -> Strategy.RANGE;
                    case "hash" -> Strategy.HASH;
                    default ->
                            throw new QuorateException(
                                            ErrorCode.INVALID_PARAMETER_VALUE,
                                            "unrecognized partitioning strategy \""
                                                    + by.strategy()
                                                    + "\"")
                                    .withPosition(by.position());
                };
        if (strategy == Strategy.LIST && by.elements().size() > 1) {
            throw invalid("cannot use \"list\" partition strategy with more than one column");
        }
        List<String> keys = new ArrayList<>();
        for (IndexElement element : by.elements()) {
            keys.add(key(element, table, session));
            SqlType type = session.definitions().typeOfIndexed(element.expression(), false, table);
            if (type.isArray()
                    && strategy != Strategy.HASH
                    && Collation.localeOf(
                                    session.definitions()
                                            .bindKey(keys.getLast(), table)
                                            .collation()
                                            .result())
                            != null) {
                throw DdlErrors.unsupported(
                        "partitioning by an array with an ICU collation", element.position());
            }
            if (strategy == Strategy.RANGE
                    ? DeclaredType.PLAIN.hasLocale(type, session.changes().known())
                    : DeclaredType.PLAIN.isNondeterministic(type, session.changes().known())) {
                throw DdlErrors.unsupported(
                        "partitioning by a row with an ICU collation", element.position());
            }
            if (strategy == Strategy.HASH && !PartitionHash.supports(type)) {
                throw DdlErrors.unsupported(
                        "hash partitioning by type " + type.format(), element.position());
            }
            // The condition of a range is written with `<` and `>=`, which hstore lacks.
            if (strategy == Strategy.RANGE && type.sameTypeAs(ExtensionTypes.HSTORE)) {
                throw DdlErrors.unsupported(
                        "range partitioning by type hstore", element.position());
            }
        }
        return new Partitioning(strategy, keys, List.of());
    }

    private static String key(IndexElement element, TableDescriptor table, DdlSession session) {

        if (element.operatorClass() != null) {
            throw DdlErrors.unsupported("an operator class in PARTITION BY", element.position());
        }
        for (String name : Trees.columnNames(element.expression())) {
            ColumnDescriptor column = table.column(name);
            if (column == null) {
                boolean alone = element.expression() instanceof Expression.ColumnReference;
                throw new QuorateException(
                                ErrorCode.UNDEFINED_COLUMN,
                                "column \""
                                        + name
                                        + "\" "
                                        + (alone ? "named in partition key " : "")
                                        + "does not exist")
                        .withPosition(element.position());
            }
            if (column.isGenerated()) {
                throw invalid("cannot use generated column in partition key")
                        .withDetail("Column \"" + name + "\" is a generated column.");
            }
        }
        if (Trees.columnNames(element.expression()).isEmpty()) {
            throw invalid("cannot use constant expression as partition key");
        }
        SqlType type = session.definitions().typeOfIndexed(element.expression(), false, table);
        if (!Datums.isComparable(type)) {
            throw new QuorateException(
                    ErrorCode.UNDEFINED_OBJECT,
                    "data type "
                            + type.format()
                            + " has no default operator class for access method \"btree\"");
        }
        String key = session.definitions().key(element.expression(), false, table);
        Derivation own = session.definitions().bindKey(key, table).collation();
        QualifiedName name = element.collation();
        if (name == null && !own.isDetermined()) {
            throw Derivation.undetermined("partition expression");
        }
        if (name == null
                || (!Collations.differ(
                                type,
                                own.result(),
                                ColumnCollations.named(name, type, session),
                                session.changes().known())
                        && own.isDetermined())) {
            return key;
        }
        return session.definitions()
                .key(
                        new Expression.Collate(element.expression(), name, element.position()),
                        false,
                        table);
    }

    private static @Nullable IcuLocale localeOf(
            String key, TableDescriptor table, DdlSession session) {
        return Collation.localeOf(session.definitions().bindKey(key, table).effective());
    }

    /// A bound that no partition has a part of.
    public Bound bound(String name, PartitionBound written) {
        if (written instanceof PartitionBound.Default && parts.strategy() == Strategy.HASH) {
            throw new QuorateException(
                    ErrorCode.INVALID_TABLE_DEFINITION,
                    "a hash-partitioned table may not have a default partition");
        }
        Bound bound =
                switch (written) {
                    case PartitionBound.Default _ -> new Bound.Default();
                    case PartitionBound.In in -> in(in);
                    case PartitionBound.Range range -> range(name, range);
                    case PartitionBound.Hash hash -> hash(hash);
                };
        for (Partition each : parts.partitions()) {
            if (overlap(bound, each.bound())) {
                throw invalid(
                        bound instanceof Bound.Default
                                ? "partition \""
                                        + name
                                        + "\" conflicts with existing default partition \""
                                        + each.name()
                                        + "\""
                                : "partition \""
                                        + name
                                        + "\" would overlap partition \""
                                        + each.name()
                                        + "\"");
            }
        }
        return bound;
    }

    /// Whether the ranges of the partitions are neither empty nor overlapping.
    public boolean areRangesDisjoint() {
        List<Bound.Range> ranges =
                parts.partitions().stream()
                        .map(Partition::bound)
                        .filter(Bound.Range.class::isInstance)
                        .map(Bound.Range.class::cast)
                        .sorted((one, other) -> compare(one.from(), other.from()))
                        .toList();
        for (int i = 0; i < ranges.size(); i++) {
            Bound.Range range = ranges.get(i);
            if (compare(range.from(), range.to()) >= 0
                    || (i > 0 && overlap(ranges.get(i - 1), range))) {
                return false;
            }
        }
        return true;
    }

    private QuorateException wrongKind() {
        return new QuorateException(
                ErrorCode.INVALID_TABLE_DEFINITION,
                "invalid bound specification for a "
                        + parts.strategy().name().toLowerCase(Locale.ROOT)
                        + " partition");
    }

    private Bound hash(PartitionBound.Hash written) {
        if (parts.strategy() != Strategy.HASH) {
            throw wrongKind();
        }
        int modulus = written.modulus();
        if (modulus <= 0 || written.remainder() >= modulus) {
            throw new QuorateException(
                    ErrorCode.INVALID_TABLE_DEFINITION,
                    modulus <= 0
                            ? "modulus for hash partition must be an integer value greater than zero"
                            : "remainder for hash partition must be less than modulus");
        }
        for (Partition each :
                parts.partitions().stream()
                        .sorted(
                                Comparator.comparingInt(one ->
                                        one.bound() instanceof Bound.Hash hash
                                                ? hash.modulus()
                                                : 0))
                        .toList()) {
            if (each.bound() instanceof Bound.Hash other
                    && Math.max(modulus, other.modulus()) % Math.min(modulus, other.modulus())
                            != 0) {
                throw invalid(
                                "every hash partition modulus must be a factor of the next larger modulus")
                        .withDetail(
                                "The new modulus %d is not %s %d, the modulus of existing partition \"%s\"."
                                        .formatted(
                                                modulus,
                                                modulus < other.modulus()
                                                        ? "a factor of"
                                                        : "divisible by",
                                                other.modulus(),
                                                each.name()));
            }
        }
        return new Bound.Hash(modulus, written.remainder());
    }

    private Bound in(PartitionBound.In written) {
        if (parts.strategy() != Strategy.LIST) {
            throw wrongKind();
        }
        List<@Nullable String> values = new ArrayList<>();
        for (Expression each : written.values()) {
            String value = value(each, 0);
            if (!values.contains(value)) {
                values.add(value);
            }
        }
        return new Bound.In(values);
    }

    private Bound range(String name, PartitionBound.Range written) {
        if (parts.strategy() != Strategy.RANGE) {
            throw wrongKind();
        }
        Bound.Range range =
                new Bound.Range(limits(written.from(), "FROM"), limits(written.to(), "TO"));
        if (compare(range.from(), range.to()) >= 0) {
            throw invalid("empty range bound specified for partition \"" + name + "\"")
                    .withDetail(
                            "Specified lower bound (%s) is greater than or equal to upper bound (%s)."
                                    .formatted(shown(range.from()), shown(range.to())));
        }
        return range;
    }

    private String shown(List<Limit> limits) {
        List<String> all = new ArrayList<>();
        for (Limit limit : limits) {
            String text = limit.text();
            SqlType type = types.get(all.size());
            String value =
                    text == null
                            ? null
                            : TypeText.encode(type, decoded(text, all.size()), session.format());
            all.add(
                    value == null
                            ? limit.side() < 0 ? "MINVALUE" : "MAXVALUE"
                            : type.kind() == TypeKind.INT4 && !value.startsWith("-")
                                    ? value
                                    : Identifiers.literal(value));
        }
        return String.join(", ", all);
    }

    private List<Limit> limits(List<Expression> written, String word) {
        if (written.size() != types.size()) {
            throw new QuorateException(
                    ErrorCode.INVALID_TABLE_DEFINITION,
                    word + " must specify exactly one value per partitioning column");
        }
        List<Limit> limits = new ArrayList<>();
        for (int i = 0; i < written.size(); i++) {
            Limit limit = limit(written.get(i), i);
            int before = i == 0 ? 0 : limits.getLast().side();
            if (before != 0 && limit.side() != before) {
                String open = before < 0 ? "MINVALUE" : "MAXVALUE";
                throw new QuorateException(
                        ErrorCode.DATATYPE_MISMATCH,
                        "every bound following " + open + " must also be " + open);
            }
            limits.add(limit);
        }
        return limits;
    }

    private Limit limit(Expression written, int key) {
        if (written instanceof Expression.ColumnReference word && word.parts().size() == 1) {
            if (word.last().equals("minvalue")) {
                return Limit.LEAST;
            }
            if (word.last().equals("maxvalue")) {
                return Limit.GREATEST;
            }
        }
        String value = value(written, key);
        if (value == null) {
            throw invalid("cannot specify NULL in range bound");
        }
        return new Limit(value, 0);
    }

    private @Nullable String value(Expression written, int key) {
        if (!Trees.columnNames(written).isEmpty()) {
            throw new QuorateException(
                            ErrorCode.FEATURE_NOT_SUPPORTED,
                            "cannot use column reference in partition bound expression")
                    .withPosition(written.position());
        }
        SqlType type = types.get(key);
        // A cast with the modifier would cut a long string, which an assignment refuses.
        SqlType wide = type.kind() == TypeKind.INTERVAL ? type : type.withTypmod(-1);
        Object value =
                Check.present(
                                Casts.find(wide, type, CastContext.ASSIGNMENT),
                                "only the modifier differs")
                        .apply(session.evaluate(written, wide), SessionFormat.DEFAULT);
        return value == null ? null : TypeText.encode(type, value, SessionFormat.DEFAULT);
    }

    private boolean overlap(Bound one, Bound other) {
        return switch (one) {
            case Bound.Default _ -> other instanceof Bound.Default;
            case Bound.Hash hash ->
                    other instanceof Bound.Hash taken
                            && (hash.remainder() - taken.remainder())
                                            % Math.min(hash.modulus(), taken.modulus())
                                    == 0;
            case Bound.In in ->
                    other instanceof Bound.In taken
                            && in.values().stream()
                                    .anyMatch(value ->
                                            taken.values().stream()
                                                    .anyMatch(each -> isSame(value, each)));
            case Bound.Range range ->
                    other instanceof Bound.Range taken
                            && compare(range.from(), taken.to()) < 0
                            && compare(taken.from(), range.to()) < 0;
        };
    }

    private boolean isSame(@Nullable String one, @Nullable String other) {
        Cancellation.step();
        return one == null || other == null
                ? Objects.equals(one, other)
                : CollationKeys.compare(
                                types.getFirst(),
                                locales.getFirst(),
                                decoded(one, 0),
                                decoded(other, 0))
                        == 0;
    }

    /// As rows are compared.
    private int compare(List<Limit> one, List<Limit> other) {
        for (int i = 0; i < one.size(); i++) {
            String left = one.get(i).text();
            String right = other.get(i).text();
            int order =
                    left == null || right == null
                            ? Integer.compare(one.get(i).side(), other.get(i).side())
                            : CollationKeys.compare(
                                    types.get(i),
                                    locales.get(i),
                                    decoded(left, i),
                                    decoded(right, i));
            if (order != 0 || left == null) {
                return order;
            }
        }
        return 0;
    }

    private Object decoded(String text, int key) {
        return Partitioning.value(types.get(key), text);
    }

    private static QuorateException invalid(String message) {
        return new QuorateException(ErrorCode.INVALID_OBJECT_DEFINITION, message);
    }
}
