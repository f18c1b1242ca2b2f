package io.quorate.sql.system.view;

import io.quorate.common.check.Check;
import io.quorate.sql.catalog.InformationDomains;
import io.quorate.sql.catalog.SystemView;
import io.quorate.sql.catalog.SystemView.Readership;
import io.quorate.sql.catalog.SystemView.SystemColumn;
import io.quorate.sql.catalog.SystemView.SystemContext;
import io.quorate.sql.catalog.SystemView.Traits;
import io.quorate.sql.catalog.TypeDescriptor.DomainType;
import io.quorate.sql.catalog.dialect.PostgresVersion;
import io.quorate.sql.type.ResourceLines;
import io.quorate.sql.type.SqlType;
import io.quorate.sql.type.Types;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.BiConsumer;

/// Name, oid and columns of a system relation, as the files `*.relations` list them.
///
/// @param positions of the columns, by name; [#ABSENT] for one that only another version of PostgreSQL has
public record Shape(
        String schema,
        String name,
        long oid,
        Traits traits,
        List<SystemColumn> columns,
        Map<String, Integer> positions) {
    static final int ABSENT = -1;

    /// For a view that every role may read.
    public Shape(String schema, String name, long oid, List<SystemColumn> columns) {
        this(schema, name, oid, Traits.PUBLIC_VIEW, columns);
    }

    private Shape(String schema, String name, long oid, Traits traits, List<SystemColumn> columns) {
        this(schema, name, oid, traits, List.copyOf(columns), new HashMap<>());
        columns.forEach(column -> positions.put(column.name(), positions.size()));
    }

    /// Whether PostgreSQL stores the relation, and does not compute it as a view.
    public boolean table() {
        return traits.isTable();
    }

    /// Returns a view of this shape, whose rows are computed at each scan.
    public SystemView streamed(BiConsumer<SystemContext, RowSet> fill) {
        SystemView.Rows rows =
                (context, scan) ->
                        RowSet.stream(this, context, scan, set -> fill.accept(context, set));
        return new SystemView(oid, schema, name, columns, rows);
    }

    int positionOf(String column) {
        return Check.present(positions.get(column), column);
    }

    /// All relations of a schema in one version of PostgreSQL.
    public static List<Shape> read(String schema, PostgresVersion version) {
        Map<String, Shape> shapes = new LinkedHashMap<>();
        List<Shape> ofAllVersions = new ArrayList<>();
        for (PostgresVersion each : PostgresVersion.values()) {
            String suffix = each == PostgresVersion.V15 ? "" : "-" + each.major();
            for (Shape shape : readFile(schema, schema + suffix + ".relations")) {
                ofAllVersions.add(shape);
                if (each.major() <= version.major()) {
                    shapes.merge(shape.name(), shape, Shape::withColumnsOf);
                }
            }
        }
        for (Shape other : ofAllVersions) {
            Shape chosen = shapes.get(other.name());
            if (chosen != null) {
                other.columns.forEach(
                        column -> chosen.positions.putIfAbsent(column.name(), ABSENT));
            }
        }
        return List.copyOf(shapes.values());
    }

    private Shape withColumnsOf(Shape later) {
        return new Shape(schema, name, oid, traits, later.columns);
    }

    /// A file has, for each relation, a line `table pg_am 2601` (or `view …`) and
    /// indented lines of `column type`, with `!` behind the type of a column that is never null.
    /// The first line may end with the options `since=6` and `readers=superusers`; see [Traits].
    private static List<Shape> readFile(String schema, String file) {
        List<Shape> shapes = new ArrayList<>();
        String[] head = {};
        List<SystemColumn> columns = new ArrayList<>();
        for (String line : ResourceLines.of(Shape.class, file)) {
            if (line.startsWith(" ")) {
                for (String column : line.strip().split(", *")) {
                    columns.add(column(column));
                }
            } else {
                add(shapes, schema, head, columns);
                head = line.split(" ");
                columns = new ArrayList<>();
            }
        }
        add(shapes, schema, head, columns);
        return shapes;
    }

    private static void add(
            List<Shape> shapes, String schema, String[] head, List<SystemColumn> columns) {
        if (head.length >= 3) {
            shapes.add(
                    new Shape(schema, head[1], Long.parseLong(head[2]), traitsOf(head), columns));
        }
    }

    private static Traits traitsOf(String[] head) {
        int since = 0;
        Readership readers = Readership.PUBLIC;
        for (int i = 3; i < head.length; i++) {
            String[] option = head[i].split("=", 2);
            switch (option[0]) {
                case "since" -> since = Integer.parseInt(option[1]);
                case "readers" -> readers = Readership.valueOf(option[1].toUpperCase(Locale.ROOT));
                default -> throw Check.unreachable("an unknown option: " + head[i]);
            }
        }
        return new Traits(head[0].equals("table"), since, readers);
    }

    private static SystemColumn column(String text) {
        int blank = text.indexOf(' ');
        boolean notNull = text.endsWith("!");
        String typeName = text.substring(blank + 1, text.length() - (notNull ? 1 : 0));
        DomainType domain = InformationDomains.named(typeName);
        if (domain != null) {
            return new SystemColumn(
                    text.substring(0, blank), domain.type().withTypmod(-1), notNull, domain.oid());
        }
        SqlType type = Check.present(Types.byName(typeName), "a known type: " + text);
        return new SystemColumn(text.substring(0, blank), type, notNull);
    }
}
