package io.quorate.sql.system.view;

import io.quorate.sql.catalog.Schema;
import io.quorate.sql.catalog.SystemView.SystemContext;
import java.util.regex.Pattern;

/// What `pg_namespace`, `pg_class` and `pg_attribute` describe to one statement.
///
/// Dump tools, ORMs and scripts take every schema but PostgreSQL's own for a user's, and would dump,
/// drop or grant `quorate_internal`. So only psql's describing commands see it. Scripts run through
/// psql too, which is why the name of the application is not enough.
///
/// @param showsInternal whether the schema `quorate_internal` and its views are listed
public record CatalogListing(Schema schema, boolean showsInternal) {
    /// The layout of the queries behind psql's describing commands.
    private static final Pattern PSQL_QUERY =
            Pattern.compile(
                    "\\ASELECT .*^FROM pg_catalog\\.pg_(namespace n|class c|attribute a)$",
                    Pattern.DOTALL | Pattern.MULTILINE);

    public static CatalogListing of(SystemContext context) {
        return new CatalogListing(
                context.schema(),
                context.application().equals("psql")
                        && PSQL_QUERY.matcher(context.query().get()).find());
    }
}
