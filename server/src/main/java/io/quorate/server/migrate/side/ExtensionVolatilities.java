package io.quorate.server.migrate.side;

import java.sql.SQLException;
import java.util.List;
import java.util.Map;

/// The volatility of each function that belongs to an extension. No dump has it, although an index
/// or a generated column may rely on `ALTER FUNCTION unaccent(text) IMMUTABLE`.
///
/// @param bySignature the keyword for each qualified signature
public record ExtensionVolatilities(Map<String, String> bySignature) {
    static final ExtensionVolatilities NONE = new ExtensionVolatilities(Map.of());

    private static final String MEMBERS =
            """
            SELECT p.oid::regprocedure, CASE provolatile WHEN 'i' THEN 'IMMUTABLE' WHEN 's' THEN 'STABLE' ELSE 'VOLATILE' END
            FROM pg_proc p WHERE prokind = 'f' AND p.oid IN (SELECT objid FROM pg_depend WHERE classid = 'pg_proc'::regclass AND deptype = 'e')
            """;

    /// @param side its search path must have only `pg_catalog`
    static ExtensionVolatilities of(SqlClient side) throws SQLException {
        return new ExtensionVolatilities(side.pairs(MEMBERS));
    }

    /// Returns the statements that give these volatilities to the functions that a copy has.
    public List<String> changesFor(SqlClient copy) throws SQLException {
        return of(copy).bySignature.entrySet().stream()
                .filter(each ->
                        bySignature.containsKey(each.getKey())
                                && !each.getValue().equals(bySignature.get(each.getKey())))
                .map(each ->
                        "ALTER FUNCTION " + each.getKey() + " " + bySignature.get(each.getKey()))
                .sorted()
                .toList();
    }
}
