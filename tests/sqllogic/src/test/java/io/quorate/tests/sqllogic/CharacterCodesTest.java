package io.quorate.tests.sqllogic;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.error.QuorateException;
import io.quorate.common.text.CharacterEncoding;
import io.quorate.sql.compare.PostgresServer;
import io.quorate.testing.LongTier;
import java.io.IOException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Compares the conversion of every code, in both directions, with PostgreSQL's.
@LongTier
class CharacterCodesTest {
    private static final String CONVERTED =
            """
            CREATE FUNCTION converted(code bytea, source name, target name) RETURNS text LANGUAGE plpgsql AS $$
            BEGIN RETURN encode(convert(code, source, target), 'hex');
            EXCEPTION WHEN data_exception THEN RETURN sqlstate; END $$
            """;

    private static final String BYTES =
            "SELECT decode(to_hex(n), 'hex') FROM generate_series(128, 255) n";
    private static final String PAIRS =
            "SELECT decode(to_hex(n), 'hex') FROM generate_series(32768, 65535) n";
    private static final String EUC_TRIPLES =
            "SELECT '\\x8f' || code FROM (" + PAIRS + ") p (code)";

    /// The basic plane, and the beginning and end of the others.
    private static final String GB18030_QUADRUPLES =
            """
            SELECT decode(to_hex(a) || to_hex(b) || to_hex(c) || to_hex(d), 'hex')
            FROM unnest('{129,130,131,132,144,227}'::int[]) a, generate_series(48, 57) b,
                 generate_series(129, 254) c, generate_series(48, 57) d
            """;

    /// Up to this character if a code has one byte. No such encoding has a later one.
    private static final int SINGLE_BYTE_CHARACTER_MAX = 0x2600;

    private static final int CHARACTER_MAX = 0x10100;

    @Test
    void everyCodeMapsAsInPostgresql() throws IOException, InterruptedException, SQLException {
        List<String> differences = new ArrayList<>();
        try (PostgresServer server = PostgresServer.start();
                Connection connection =
                        DriverManager.getConnection(
                                "jdbc:postgresql://127.0.0.1:"
                                        + server.listen()
                                        + "/postgres?user=quorate");
                Statement statement = connection.createStatement()) {
            statement.execute(CONVERTED);
            for (CharacterEncoding encoding : CharacterEncoding.values()) {
                if (encoding.isSupported() && !encoding.isUtf8()) {
                    compare(
                            statement,
                            codesOf(encoding),
                            encoding,
                            CharacterEncoding.UTF8,
                            differences);
                    compare(
                            statement,
                            charactersFor(encoding),
                            CharacterEncoding.UTF8,
                            encoding,
                            differences);
                }
            }
        }
        assertThat(differences).isEmpty();
    }

    private static String codesOf(CharacterEncoding encoding) {
        return encoding.characterBytesMax() == 1
                ? BYTES
                : switch (encoding) {
                    case EUC_JP -> String.join(" UNION ALL ", BYTES, PAIRS, EUC_TRIPLES);
                    case GB18030 -> String.join(" UNION ALL ", BYTES, PAIRS, GB18030_QUADRUPLES);
                    default -> String.join(" UNION ALL ", BYTES, PAIRS);
                };
    }

    private static String charactersFor(CharacterEncoding encoding) {
        return "SELECT convert_to(chr(n), 'UTF8') FROM generate_series(1, %d) n WHERE n NOT BETWEEN 55296 AND 57343"
                .formatted(
                        encoding.characterBytesMax() == 1
                                ? SINGLE_BYTE_CHARACTER_MAX
                                : CHARACTER_MAX);
    }

    private static void compare(
            Statement statement,
            String codes,
            CharacterEncoding from,
            CharacterEncoding to,
            List<String> differences)
            throws SQLException {
        try (ResultSet rows =
                statement.executeQuery(
                        "SELECT code, converted(code, '%s', '%s') FROM (%s) c (code)"
                                .formatted(from, to, codes))) {
            while (rows.next()) {
                String code = HexFormat.of().formatHex(rows.getBytes(1));
                String expected = rows.getString(2);
                // PostgreSQL reads seven codes of BIG5 as U+FFFD, and so loses them. They are
                // refused.
                if ((from == CharacterEncoding.BIG5 && expected.equals("efbfbd"))
                        || (to == CharacterEncoding.BIG5 && code.equals("efbfbd"))) {
                    expected = "22P05";
                }
                String actual = converted(ByteSlice.wrap(rows.getBytes(1)), from, to);
                if (!actual.equals(expected)) {
                    differences.add(
                            "%s in %s to %s: %s, not %s"
                                    .formatted(code, from, to, actual, expected));
                }
            }
        }
    }

    private static String converted(ByteSlice code, CharacterEncoding from, CharacterEncoding to) {
        try {
            return HexFormat.of().formatHex(to.encode(from.decode(code)).toByteArray());
        } catch (QuorateException refused) {
            return refused.sqlState();
        }
    }
}
