package io.quorate.tests.clients.copy;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.quorate.tests.clients.ClusterExtension;
import io.quorate.tests.clients.Rows;
import io.quorate.tests.clients.TestCluster;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.Charset;
import java.sql.Connection;
import java.sql.SQLException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.postgresql.PGConnection;
import org.postgresql.copy.CopyManager;
import org.postgresql.util.PSQLException;
import org.postgresql.util.ServerErrorMessage;

/// COPY of files as other programs save them, and the errors that explain those it rejects.
@ExtendWith(ClusterExtension.class)
class CopyFilesTest {
    private static final Charset WINDOWS = Charset.forName("windows-1252");

    private final Connection connection;
    private final CopyManager copies;

    CopyFilesTest(TestCluster cluster) throws SQLException {
        connection = cluster.connect();
        copies = connection.unwrap(PGConnection.class).getCopyAPI();
    }

    @BeforeEach
    void createTable() throws SQLException {
        Rows.execute(connection, "CREATE TEMPORARY TABLE item (id int, name text)");
    }

    @AfterEach
    void close() throws SQLException {
        connection.close();
    }

    @Test
    void singleByteEncodingsGoInAndOut() throws SQLException, IOException {
        load("FORMAT csv, ENCODING 'windows-1252'", "1,5 € für\r\n".getBytes(WINDOWS));
        load("ENCODING 'LATIN1'", "2\tcafé\n".getBytes(ISO_8859_1));
        assertThat(Rows.query(connection, "TABLE item ORDER BY id"))
                .containsExactly("1|5 € für", "2|café");

        ByteArrayOutputStream out = new ByteArrayOutputStream();
        copies.copyOut("COPY (TABLE item ORDER BY id) TO STDOUT (ENCODING 'WIN1252')", out);
        assertThat(out.toString(WINDOWS)).isEqualTo("1\t5 € für\n2\tcafé\n");
        assertThatThrownBy(() -> copies.copyOut("COPY item TO STDOUT (ENCODING 'LATIN1')", out))
                .hasMessageContaining("0xe2 0x82 0xac in encoding \"UTF8\" has no equivalent");
        assertThat(refusal("ENCODING 'WIN1252'", "3\t\u0081\n".getBytes(ISO_8859_1)).getSQLState())
                .isEqualTo("22P05");
    }

    @Test
    void anErrorNamesLineColumnAndValue() {
        assertThat(csvRefusal("1,\"two\nlines\"\nx,b\n").getWhere())
                .isEqualTo("COPY item, line 3, column id: \"x\"");
        assertThat(csvRefusal("1,a\n2,b,c\n").getWhere()).isEqualTo("COPY item, line 2: \"2,b,c\"");
        assertThat(csvRefusal("1,a\n2,\"b").getWhere()).isEqualTo("COPY item, line 2: \"2,\"b\"");
        assertThat(csvRefusal("9".repeat(500) + ",a").getWhere())
                .endsWith(": \"" + "9".repeat(100) + "...\"");
        assertThat(csvRefusal("1,a\n2,b\r3,c\n").getMessage())
                .isEqualTo("unquoted carriage return found in data");
    }

    @Test
    void anErrorHintsAtItsLikelyCause() throws SQLException {
        assertThat(csvRefusal("1;a\n").getHint()).contains("(DELIMITER ';')");
        assertThat(csvRefusal("1\ta\n").getHint()).contains("(DELIMITER E'\\t')");
        assertThat(refusal("FORMAT text", "1,a\n".getBytes(UTF_8)).getHint())
                .contains("(FORMAT csv, DELIMITER ',')");
        assertThat(csvRefusal("id,name\n1,a\n").getHint()).contains("Skip it with HEADER");
        assertThat(csvRefusal("\ufeff1,a\n").getHint()).contains("byte order mark");
        assertThat(refusal("FORMAT csv, HEADER match", "\ufeffid,name\n".getBytes(UTF_8)).getHint())
                .contains("byte order mark");
        assertThat(refusal("FORMAT csv", "1,a\n".getBytes(UTF_16)).getHint()).contains("UTF-16");
        ServerErrorMessage encoding = refusal("FORMAT csv", "1,a\n2,é\n".getBytes(WINDOWS));
        assertThat(encoding.getHint()).contains("ENCODING 'WIN1252'");
        assertThat(encoding.getWhere()).isEqualTo("COPY item, line 2");
        assertThat(Rows.query(connection, "TABLE item")).isEmpty();
    }

    @Test
    void aByteOrderMarkThatIsStoredCausesAWarning() throws SQLException, IOException {
        copies.copyIn(
                "COPY item (name) FROM STDIN",
                new ByteArrayInputStream("\ufeffa\n".getBytes(UTF_8)));
        assertThat(connection.getWarnings().getMessage()).contains("byte order mark");
    }

    private void load(String options, byte[] data) throws SQLException, IOException {
        copies.copyIn("COPY item FROM STDIN (" + options + ")", new ByteArrayInputStream(data));
    }

    private ServerErrorMessage csvRefusal(String data) {
        return refusal("FORMAT csv", data.getBytes(UTF_8));
    }

    private ServerErrorMessage refusal(String options, byte[] data) {
        return assertThrows(PSQLException.class, () -> load(options, data)).getServerErrorMessage();
    }
}
