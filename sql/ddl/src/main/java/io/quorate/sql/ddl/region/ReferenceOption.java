package io.quorate.sql.ddl.region;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.TableDescriptor;
import io.quorate.sql.parse.ast.Option;
import java.util.List;

/// Reads and checks the storage parameter `reference`.
public final class ReferenceOption {
    private static final String PARAMETER = "reference";

    private ReferenceOption() {}

    /// The options other than this one.
    public static List<Option> others(List<Option> options) {
        return options.stream().filter(option -> !option.name().equals(PARAMETER)).toList();
    }

    /// Whether the table is a reference table after SET of the options.
    public static boolean set(List<Option> options, TableDescriptor table) {
        Option given = PlacementOptions.find(PARAMETER, options);
        if (given == null) {
            return table.isReference();
        }
        if (given.flag() && (table.hasPartitionKey() || Schema.isTemporary(table.schema()))) {
            throw new QuorateException(
                    ErrorCode.FEATURE_NOT_SUPPORTED,
                    "a %s table cannot be a reference table"
                            .formatted(table.hasPartitionKey() ? "partitioned" : "temporary"));
        }
        return given.flag();
    }

    /// The same after RESET.
    public static boolean reset(List<Option> options, TableDescriptor table) {
        return table.isReference() && others(options).size() == options.size();
    }
}
