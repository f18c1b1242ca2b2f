package io.quorate.sql.restore;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.catalog.CatalogObject;
import io.quorate.sql.catalog.OperatorDescriptor;
import io.quorate.sql.catalog.RoutineDescriptor;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.SequenceDescriptor;
import io.quorate.sql.catalog.TypeDescriptor;
import io.quorate.sql.catalog.ViewDescriptor;
import io.quorate.sql.catalog.listing.DefaultNames;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// Gives restored objects names that are free.
final class RestoredNames {
    private static final int NAME_BYTES_MAX = 63;

    private final Schema live;
    private final Set<List<String>> given = new HashSet<>();

    RestoredNames(Schema live) {
        this.live = live;
    }

    /// Throws DUPLICATE_TABLE unless the name is free.
    void require(String schema, String name) {
        if (!isFree(schema, name)) {
            throw taken(ErrorCode.DUPLICATE_TABLE, "relation", name);
        }
        given.add(List.of(schema, name));
    }

    /// Throws unless the name of an object is free among those of its kind.
    ///
    /// @param object with its new ids
    void require(String schema, CatalogObject object) {
        String name = object.name();
        boolean isTaken =
                switch (object) {
                    case TypeDescriptor _, SequenceDescriptor _, ViewDescriptor _ -> {
                        require(schema, name);
                        yield false;
                    }
                    case RoutineDescriptor routine ->
                            live.findRoutines(schema, name, List.of()).stream()
                                    .anyMatch(
                                            each -> each.inputTypes().equals(routine.inputTypes()));
                    case OperatorDescriptor operator ->
                            live.findOperator(schema, name, operator.operandTypes(), List.of())
                                    != null;
                    case CatalogObject.InSchema _ ->
                            live.findObject(object.catalogKind(), schema, name, List.of()) != null;
                    default ->
                            live.all(object.catalogKind()).stream()
                                    .anyMatch(each ->
                                            each.name().equals(name)
                                                    && each.schemaIn(live).equals(schema));
                };
        if (isTaken) {
            throw taken(
                    object instanceof RoutineDescriptor
                            ? ErrorCode.DUPLICATE_FUNCTION
                            : ErrorCode.DUPLICATE_OBJECT,
                    object.noun(),
                    name);
        }
    }

    static QuorateException taken(ErrorCode code, String noun, String name) {
        return new QuorateException(code, noun + " \"" + name + "\" already exists")
                .withHint("Rename it, or restore under another name.");
    }

    /// For an index, a sequence or a partition: its own name if that is free, or else one that follows its table's new
    /// name, or else one with a suffix.
    String choose(String schema, String name, String oldTable, String newTable) {
        String chosen = name;
        if (!isFree(schema, chosen) && name.startsWith(oldTable)) {
            String following = newTable + name.substring(oldTable.length());
            chosen = ByteSlice.utf8(following).length() <= NAME_BYTES_MAX ? following : name;
        }
        if (!isFree(schema, chosen)) {
            chosen = DefaultNames.choose(chosen, "", "restored", each -> isFree(schema, each));
        }
        given.add(List.of(schema, chosen));
        return chosen;
    }

    private boolean isFree(String schema, String name) {
        return !given.contains(List.of(schema, name))
                && !live.isTaken(schema, name)
                && live.findType(schema, name, List.of()) == null;
    }
}
