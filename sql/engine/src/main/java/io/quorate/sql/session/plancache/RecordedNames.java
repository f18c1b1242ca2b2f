package io.quorate.sql.session.plancache;

import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.SchemaReads;
import io.quorate.sql.type.ObjectNames;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.TypeKind;
import org.jspecify.annotations.Nullable;

/// Makes a plan depend on the objects behind its constants: on the type of an enum's label, and on the whole database for a
/// `reg…` name.
///
/// @param recorded the view of the schema that [SchemaReads#record] gave
public record RecordedNames(ObjectNames names, Schema recorded) implements ObjectNames {
    @Override
    public @Nullable String nameOf(SqlType regType, long oid) {
        read(regType);
        return names.nameOf(regType, oid);
    }

    @Override
    public @Nullable Long oidOf(SqlType regType, String name) {
        read(regType);
        return names.oidOf(regType, name);
    }

    @Override
    public boolean listsRoutine(long oid) {
        return names.listsRoutine(oid);
    }

    private void read(SqlType type) {
        if (type.kind() == TypeKind.ENUM) {
            recorded.type(type.oid());
        } else {
            recorded.objects();
        }
    }
}
