package io.quorate.sql.row;

import io.quorate.common.check.Check;
import io.quorate.sql.catalog.IndexAttribute;
import io.quorate.sql.catalog.IndexDescriptor;
import io.quorate.sql.inverted.OperatorClass;
import io.quorate.sql.inverted.opclass.OperatorClasses;
import java.util.List;

/// The operator classes of an index.
public final class IndexTerms {
    private IndexTerms() {}

    /// One for each column; none for an ordered index.
    public static List<OperatorClass> classesOf(IndexDescriptor index) {
        IndexAttribute.Inverted inverted = index.attribute(IndexAttribute.Inverted.class);
        if (inverted == null) {
            return List.of();
        }
        return inverted.classes().stream()
                .map(each ->
                        Check.present(
                                OperatorClasses.named(inverted.method(), each.name()),
                                "a stored operator class exists"))
                .toList();
    }
}
