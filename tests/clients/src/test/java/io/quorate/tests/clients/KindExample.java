package io.quorate.tests.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.sql.catalog.CatalogKind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Locale;
import java.util.Random;

/// One object of a kind, made from that kind's file in `src/test/resources/kinds`. `docs/internals/extending.md` describes the files.
final class KindExample {
    private final CatalogKind kind;
    private final String reference;
    private final String creation;
    private final String query;
    private String schema = "public";
    private String name;

    KindExample(CatalogKind kind) throws IOException {
        this.kind = kind;
        String lowerCase = kind.name().toLowerCase(Locale.ROOT);
        Path file = Path.of("src/test/resources/kinds", lowerCase + ".sql");
        assertThat(file).as("the example of the kind %s", kind).exists();
        String[] sections = Files.readString(file).split("\n----\n", 3);
        reference = sections[0];
        creation = sections[1];
        query = sections[2];
        name = "a_" + lowerCase;
    }

    boolean isShared() {
        return kind.storage() == CatalogKind.Storage.CLUSTER;
    }

    boolean isInSchema() {
        return reference.contains("$schema") || kind == CatalogKind.EXTENSION;
    }

    boolean isDumped() {
        return !isShared() && !creation.contains("-- unknown to pg_dump");
    }

    void create(Connection connection) throws SQLException {
        Rows.execute(connection, filled(creation));
    }

    /// Renames the object, moves it, or changes its owner or comment, if its kind allows that.
    void alter(int action, Random random, Connection connection) throws SQLException {
        String object = filled(reference);
        if (action == 0 && reference.contains("$name")) {
            name += "_" + random.nextInt(10);
            Rows.execute(connection, "ALTER " + object + " RENAME TO " + name);
        } else if (action == 1 && reference.contains("$schema")) {
            schema = schema.equals("public") ? "other" : "public";
            Rows.execute(connection, "ALTER " + object + " SET SCHEMA " + schema);
        } else if (action == 2
                && kind != CatalogKind.ROLE
                && kind != CatalogKind.SUBSCRIPTION
                && kind != CatalogKind.EXTENSION
                && kind != CatalogKind.CAST) {
            String owner = random.nextBoolean() ? "ann" : "bob";
            Rows.execute(connection, "ALTER " + object + " OWNER TO " + owner);
            assertThat(describe(connection)).contains("|" + owner);
        } else if (action == 3) {
            String comment = "comment " + random.nextInt();
            Rows.execute(connection, "COMMENT ON %s IS '%s'".formatted(object, comment));
            assertThat(describe(connection)).contains(comment);
        }
    }

    String oid(Connection connection) throws SQLException {
        return row(connection)[0];
    }

    /// The object's identity, its comment and the query's columns, without its oid.
    String describe(Connection connection) throws SQLException {
        String[] row = row(connection);
        String sql =
                "SELECT pg_identify_object(%1$d, %2$s, 0), %3$s(%2$s, %1$d::regclass::text)"
                        .formatted(
                                kind.classOid(),
                                row[0],
                                isShared() ? "shobj_description" : "obj_description");
        return Rows.query(connection, sql) + "|" + row[1];
    }

    void drop(Connection connection) throws SQLException {
        String count =
                "SELECT count(*) FROM %s WHERE oid = %s"
                        .formatted(
                                Rows.query(connection, "SELECT " + kind.classOid() + "::regclass")
                                        .getFirst(),
                                oid(connection));
        Rows.execute(connection, "DROP " + filled(reference) + " CASCADE");
        assertThat(Rows.query(connection, count)).as(reference).containsExactly("0");
    }

    private String[] row(Connection connection) throws SQLException {
        List<String> rows = Rows.query(connection, filled(query));
        assertThat(rows).as("%s in %s", filled(reference), connection.getCatalog()).hasSize(1);
        return rows.getFirst().split("\\|", 2);
    }

    private String filled(String text) {
        return text.replace("$schema", schema).replace("$name", name);
    }
}
