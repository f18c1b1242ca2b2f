package io.quorate.sql.session.routine;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.builtin.BuiltInTrigger;
import io.quorate.sql.catalog.dialect.Difference;
import io.quorate.sql.catalog.part.ColumnDescriptor;
import io.quorate.sql.catalog.part.TriggerDescriptor;
import io.quorate.sql.catalog.part.TriggerDescriptor.Event;
import io.quorate.sql.function.CallContext;
import io.quorate.sql.function.textanalysis.Configurations;
import io.quorate.sql.nested.TriggerCall;
import io.quorate.sql.textsearch.BuiltIns;
import io.quorate.sql.textsearch.Configuration;
import io.quorate.sql.textsearch.Stemming;
import io.quorate.sql.textsearch.Vectorizer;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.TextSearchTypes;
import io.quorate.sql.type.TypeKind;
import io.quorate.sql.type.TypedDatum;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/// One firing of `tsvector_update_trigger` or `tsvector_update_trigger_column`. The trigger's arguments name the target
/// column, the configuration or its column, and the source columns.
public final class TsVectorTrigger {
    private static final Set<TypeKind> SOURCE_KINDS =
            Set.of(TypeKind.TEXT, TypeKind.VARCHAR, TypeKind.CITEXT);

    private final TriggerCall call;
    private final CallContext context;
    private final Stemming stemming;
    private final List<ColumnDescriptor> columns;
    private final List<TypedDatum> row = new ArrayList<>();

    public TsVectorTrigger(TriggerCall call, CallContext context, Schema schema) {
        stemming = new Stemming(schema.has(Difference.NEWER_STEMS), schema.hasExactLocales());
        this.call = call;
        this.context = context;
        columns = call.table().visibleColumns();
        if (call.newRow() instanceof List<?> fields) {
            fields.forEach(field -> row.add((TypedDatum) field));
        }
    }

    /// The new row. An update that sets no source column leaves the target as it is.
    public List<TypedDatum> fire(BuiltInTrigger function) {
        TriggerDescriptor trigger = call.trigger();
        List<String> arguments = trigger.arguments();
        require(trigger.isForEachRow(), "must be fired for row");
        require(trigger.isBefore(), "must be fired BEFORE event");
        require(call.event() != Event.DELETE, "must be fired for INSERT or UPDATE");
        require(
                arguments.size() >= 3,
                "arguments must be tsvector_field, ts_config, text_field1, ...");
        int target = position("tsvector column", arguments.getFirst());
        requireType(target, typeAt(target).sameTypeAs(TextSearchTypes.TSVECTOR), "tsvector");
        Configuration configuration =
                function == BuiltInTrigger.TSVECTOR_UPDATE_TRIGGER
                        ? named(arguments.get(1))
                        : inColumn(arguments.get(1));
        List<String> texts = new ArrayList<>();
        boolean isStale = call.event() == Event.INSERT;
        for (String name : arguments.subList(2, arguments.size())) {
            int source = position("column", name);
            requireType(source, SOURCE_KINDS.contains(typeAt(source).kind()), "a character");
            isStale |= call.updatedColumnIds().contains(columns.get(source).id());
            if (row.get(source).value() instanceof String text) {
                texts.add(text);
            }
        }
        if (isStale) {
            Vectorizer vectorizer =
                    new Vectorizer(
                            BuiltIns.edition(stemming).apply(configuration), context::notice);
            texts.forEach(vectorizer::add);
            row.set(
                    target,
                    new TypedDatum(arguments.getFirst(), typeAt(target), vectorizer.build()));
        }
        return row;
    }

    /// The search path must not change what the trigger stores.
    private Configuration named(String name) {
        if (!name.contains(".")) {
            throw new QuorateException(
                    ErrorCode.INVALID_PARAMETER_VALUE,
                    "text search configuration name \"" + name + "\" must be schema-qualified");
        }
        return Configurations.byName(context, name);
    }

    private Configuration inColumn(String name) {
        int position = position("configuration column", name);
        requireType(position, typeAt(position).sameTypeAs(SqlType.REGCONFIG), "regconfig");
        if (!(row.get(position).value() instanceof Long oid)) {
            throw new QuorateException(
                    ErrorCode.NULL_VALUE_NOT_ALLOWED,
                    "configuration column \"" + name + "\" must not be null");
        }
        return Configurations.byOid(context, oid);
    }

    private int position(String noun, String name) {
        for (int i = 0; i < columns.size(); i++) {
            if (columns.get(i).name().equals(name)) {
                return i;
            }
        }
        throw new QuorateException(
                ErrorCode.UNDEFINED_COLUMN, noun + " \"" + name + "\" does not exist");
    }

    private SqlType typeAt(int position) {
        return columns.get(position).type();
    }

    private void requireType(int position, boolean suits, String wanted) {
        if (!suits) {
            throw new QuorateException(
                    ErrorCode.DATATYPE_MISMATCH,
                    "column \"%s\" is not of %s type"
                            .formatted(columns.get(position).name(), wanted));
        }
    }

    private static void require(boolean holds, String rule) {
        if (!holds) {
            throw new QuorateException(
                    ErrorCode.INVALID_OBJECT_DEFINITION, "tsvector_update_trigger: " + rule);
        }
    }
}
