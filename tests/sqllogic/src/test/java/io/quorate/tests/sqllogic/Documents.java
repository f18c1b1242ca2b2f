package io.quorate.tests.sqllogic;

import io.quorate.sql.compare.Chance;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Generates a table of documents with inverted indexes, and statements that search it. The first words of the vocabulary
/// are frequent and the last are rare.
final class Documents {
    private static final List<String> WORDS =
            List.of(
                    "cat", "cats", "running", "the", "catalog", "dog", "Dogma", "runner", "a",
                    "über", "x_y", "null", "true", "1", "scatter", "ÜBERALL", "zebra");
    private static final List<String> KEYS = List.of("a", "b", "cat", "", "1", "list", "ü");

    private final Chance random;

    Documents(long seed, long number) {
        random = new Chance(seed, number);
    }

    /// Creates the tables `doc` and `wanted`. Some indexes are built from rows, and others grow with them.
    List<String> schema(int rows) {
        List<String> indexes =
                List.of(
                        random.oneOf("(j)", "(j jsonb_path_ops)"),
                        "((j -> 'a')" + random.oneOf(")", " jsonb_path_ops)"),
                        random.oneOf("(tags, n, nums)", "(n, nums, tags)"),
                        "(nums) WHERE n < 3",
                        "(tsv)",
                        "(to_tsvector('english', body))",
                        "(body gin_trgm_ops)",
                        "(h)",
                        "(tags) WHERE body IS NOT NULL");
        List<String> before = new ArrayList<>();
        List<String> after = new ArrayList<>();
        for (String index : indexes) {
            (random.in100(50) ? before : after).add("CREATE INDEX ON doc USING gin " + index);
        }
        List<String> statements = new ArrayList<>();
        statements.add("DROP TABLE IF EXISTS doc, wanted");
        for (String extension : List.of("btree_gin", "pg_trgm", "hstore")) {
            statements.add("CREATE EXTENSION IF NOT EXISTS " + extension);
        }
        statements.add(
                "CREATE TABLE doc (id int, n int, k int, j jsonb, tags varchar(20)[], nums int[], body text"
                        + ", tsv tsvector GENERATED ALWAYS AS (setweight(to_tsvector('simple', left(body, 9)), 'A')"
                        + " || to_tsvector('simple', body)) STORED"
                        + ", h hstore"
                        + random.oneOf(", PRIMARY KEY (id))", ", PRIMARY KEY (k, id))", ")"));
        statements.add("CREATE INDEX ON doc (k)");
        statements.addAll(before);
        statements.add(insert(0, rows));
        statements.addAll(after);
        statements.add("CREATE TABLE wanted (w int PRIMARY KEY, word text, wj jsonb, wn int[])");
        for (int i = 0; i < 5; i++) {
            statements.add(
                    "INSERT INTO wanted VALUES (%d, %s, %s, %s)"
                            .formatted(
                                    i,
                                    orNull(quoted(word())),
                                    orNull(quoted(json(2))),
                                    orNull(numbers())));
        }
        return statements;
    }

    private String insert(int firstId, int rows) {
        List<String> tuples = new ArrayList<>();
        for (int id = firstId; id < firstId + rows; id++) {
            tuples.add(
                    Stream.of(
                                    "" + id,
                                    orNull("" + skewed(12)),
                                    "" + random.below(50),
                                    orNull(quoted(json(3))),
                                    orNull(words()),
                                    orNull(numbers()),
                                    orNull(pairs()),
                                    orNull(quoted(list(7, " ", this::word))))
                            .collect(Collectors.joining(", ", "(", ")")));
        }
        return "INSERT INTO doc (id, n, k, j, tags, nums, h, body) VALUES "
                + String.join(", ", tuples);
    }

    /// Changes rows, and returns their ids.
    ///
    /// @param freeId the first of five that no row has
    String change(int freeId) {
        String where = " WHERE id % 3 = " + random.below(3) + " AND " + condition(1);
        return switch (random.below(5)) {
                    case 0 -> insert(freeId, 5);
                    case 1 -> "DELETE FROM doc" + where + " AND id % 7 = " + random.below(7);
                    case 2 -> "UPDATE doc SET j = " + quoted(json(3)) + ", n = n + 1" + where;
                    case 3 -> "UPDATE doc SET nums = nums || " + skewed(40) + ", k = k + 1" + where;
                    default ->
                            "UPDATE doc SET tags = tags[2:], body = body || "
                                    + quoted(" " + word())
                                    + where;
                }
                + " RETURNING id";
    }

    String query() {
        String where = condition(2);
        return switch (random.below(10)) {
            case 0 -> "SELECT count(*), min(id), max(id) FROM doc WHERE " + where;
            case 1 ->
                    "SELECT id, j, body FROM doc WHERE %s ORDER BY %s LIMIT %d"
                            .formatted(
                                    where,
                                    random.oneOf("id", "id DESC", "k, id"),
                                    1 + random.below(40));
            case 2 ->
                    "SELECT w, id FROM wanted %s doc ON %s AND %s"
                            .formatted(random.oneOf("JOIN", "LEFT JOIN"), joining(), condition(0));
            case 3 ->
                    "SELECT w FROM wanted WHERE %s (SELECT FROM doc WHERE %s AND %s)"
                            .formatted(random.oneOf("EXISTS", "NOT EXISTS"), joining(), where);
            case 4 ->
                    "SELECT w, (SELECT sum(id) FROM doc WHERE %s %s %s) FROM wanted"
                            .formatted(joining(), random.oneOf("AND", "OR"), condition(0));
            default -> "SELECT id FROM doc WHERE " + where;
        };
    }

    private String joining() {
        return random.oneOf(
                "j @> wj",
                "wj <@ j",
                "j ? word",
                "nums && wn",
                "nums @> wn",
                "nums <@ wn",
                "tsv @@ plainto_tsquery('simple', word)",
                "body ILIKE '%' || word || '%'",
                "tags @> ARRAY[word]::varchar[]");
    }

    private String condition(int depth) {
        if (depth == 0 || random.in100(35)) {
            return switch (random.below(12)) {
                case 0, 1, 2 -> jsonCondition();
                case 3, 4 -> arrayCondition();
                case 5, 6 -> textSearch();
                case 7, 8 -> pattern();
                case 9 -> hstoreCondition();
                default -> scalarCondition();
            };
        }
        String operator = random.oneOf(" AND ", " AND ", " OR ");
        return (random.in100(5) ? "NOT (" : "(")
                + condition(depth - 1)
                + operator
                + condition(depth - 1)
                + ")";
    }

    private String jsonCondition() {
        String value = random.oneOf("j", "j", "j", "(j -> 'a')");
        String part = argument(quoted(json(random.below(3))) + "::jsonb");
        return switch (random.below(9)) {
            case 0 -> value + " ? " + quoted(random.in100(70) ? key() : word());
            case 1 -> value + random.oneOf(" ?| ", " ?& ") + array(this::key, "text");
            case 2 -> part + " <@ " + value;
            case 3 -> value + " @? " + quoted(mode() + path() + " ? (@ == " + scalar() + ")");
            case 4 ->
                    value
                            + " @@ "
                            + quoted(
                                    mode()
                                            + pathTest()
                                            + random.oneOf(
                                                    "", " && " + pathTest(), " || " + pathTest()));
            default -> value + " @> " + part;
        };
    }

    private String mode() {
        return random.in100(30) ? "strict " : "";
    }

    private String pathTest() {
        return random.in100(20)
                ? random.oneOf("", "!") + "exists(" + path() + ")"
                : path() + random.oneOf(" == ", " == ", " != ") + scalar();
    }

    private String path() {
        return "$" + list(2, "", () -> random.oneOf(".\"" + key() + "\"", ".a", "[*]", ".*"));
    }

    private String arrayCondition() {
        String operator = random.oneOf(" @> ", " @> ", " && ", " <@ ", " = ");
        boolean isText = random.in100(40);
        String column = isText ? "tags" : "nums";
        String values = argument(isText ? words() : numbers());
        return random.in100(80) ? column + operator + values : values + operator + column;
    }

    private String textSearch() {
        boolean isStored = random.in100(50);
        String query =
                "to_tsquery('%s', %s)".formatted(isStored ? "simple" : "english", quoted(terms(2)));
        String vector = isStored ? "tsv" : "to_tsvector('english', body)";
        return random.in100(80) ? vector + " @@ " + argument(query) : query + " @@ " + vector;
    }

    private String terms(int depth) {
        if (depth == 0 || random.in100(35)) {
            return random.in100(20)
                    ? random.oneOf("c", "cat", "do", "run", "z") + ":*"
                    : word() + (random.in100(10) ? ":A" : "");
        }
        return (random.in100(15) ? "!(" : "(")
                + terms(depth - 1)
                + random.oneOf(" & ", " & ", " | ", " <-> ", " & !")
                + terms(depth - 1)
                + ")";
    }

    private String pattern() {
        String word = word();
        String part = word.substring(random.below(Math.min(3, word.length())));
        return switch (random.below(7)) {
            case 0 ->
                    "body"
                            + random.oneOf(" ~ ", " ~* ")
                            + quoted(part + random.oneOf("", "|" + word(), ".*" + word(), "s?$"));
            case 1 ->
                    "body"
                            + random.oneOf(" % ", " %> ")
                            + quoted(word + random.oneOf("", " " + word()));
            case 2 -> "body ILIKE ANY (" + array(() -> "%" + word() + "%", "text") + ")";
            default ->
                    "body"
                            + random.oneOf(" LIKE ", " ILIKE ")
                            + argument(
                                    quoted(
                                            random.oneOf("%", "%", "", "_")
                                                    + part
                                                    + random.oneOf(
                                                            "%",
                                                            "%",
                                                            "",
                                                            "%" + word() + "%",
                                                            " " + word() + "%")));
        };
    }

    private String hstoreCondition() {
        return switch (random.below(3)) {
            case 0 -> "h ? " + quoted(key());
            case 1 -> "h" + random.oneOf(" ?| ", " ?& ") + array(this::key, "text");
            default -> "h @> " + argument(pairs());
        };
    }

    private String scalarCondition() {
        return switch (random.below(5)) {
            case 0 -> "k = " + random.below(50);
            case 1 -> "n IN (" + skewed(12) + ", " + orNull("" + skewed(12)) + ")";
            case 2 -> random.oneOf("body IS NOT NULL", "n < 3", "id % 2 = 0");
            default -> "n" + random.oneOf(" = ", " < ", " >= ") + argument("" + skewed(12));
        };
    }

    /// A subquery hides the value from the planner.
    private String argument(String value) {
        return random.in100(20) ? "(SELECT " + value + " WHERE " + random.in100(90) + ")" : value;
    }

    private String json(int depth) {
        if (depth == 0 || random.in100(10)) {
            return scalar();
        }
        return random.in100(75)
                ? "{"
                        + list(
                                depth + 1,
                                ", ",
                                () -> '"' + key() + "\": " + json(random.below(depth)))
                        + "}"
                : "[" + list(depth + 1, ", ", () -> json(random.below(depth))) + "]";
    }

    private String scalar() {
        return random.in100(50)
                ? '"' + word() + '"'
                : random.oneOf("1", "1.0", "2", "0", "1e1", "10", "true", "false", "null");
    }

    private String words() {
        return array(this::word, "varchar");
    }

    private String numbers() {
        return array(() -> "" + skewed(40), "int");
    }

    private String pairs() {
        return quoted(list(2, ", ", () -> '"' + key() + "\" => " + orNull('"' + word() + '"')))
                + "::hstore";
    }

    private String array(Supplier<String> element, String type) {
        return "ARRAY[" + list(3, ", ", () -> orNull(quoted(element.get()))) + "]::" + type + "[]";
    }

    /// Seldom empty.
    private String list(int sizeMax, String separator, Supplier<String> element) {
        int size = random.in100(7) ? 0 : 1 + random.below(sizeMax);
        return Stream.generate(element).limit(size).collect(Collectors.joining(separator));
    }

    private String word() {
        return WORDS.get(skewed(WORDS.size()));
    }

    private String key() {
        return KEYS.get(skewed(KEYS.size()));
    }

    private int skewed(int bound) {
        return random.below(1 + random.below(bound));
    }

    private String orNull(String value) {
        return random.in100(5) ? "NULL" : value;
    }

    private static String quoted(String text) {
        return "'" + text + "'";
    }
}
