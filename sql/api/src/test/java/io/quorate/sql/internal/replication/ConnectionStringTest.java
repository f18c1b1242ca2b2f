package io.quorate.sql.internal.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.common.error.QuorateException;
import java.util.List;
import org.junit.jupiter.api.Test;

class ConnectionStringTest {
    @Test
    void bothFormsGiveTheSameOptions() {
        ConnectionString pairs =
                ConnectionString.parse(
                        " host = a,::1 port=1, dbname='my \\'db' user=u password=p\\ @+ sslmode=require");
        assertThat(
                        ConnectionString.parse(
                                "postgresql://u:p%20%40+@a:1,[::1]/my%20'db?sslmode=require"))
                .isEqualTo(pairs);
        assertThat(pairs.options()).containsEntry("password", "p @+");
        assertThat(pairs.addresses()).containsExactly("a:1", "[::1]:5432");
        assertThat(pairs)
                .hasToString("host=a,::1 port=1, dbname='my \\'db' user=u sslmode=require");
    }

    @Test
    void olderSpellingsAndAtSignsInParametersAreRead() {
        assertThat(ConnectionString.parse("postgres://h/d?user=u@srv&ssl=true"))
                .isEqualTo(ConnectionString.parse("host=h dbname=d user=u@srv requiressl=1"))
                .hasToString("host=h dbname=d user=u@srv sslmode=require");
    }

    @Test
    void optionsOfLibpqAreAcceptedOrNamed() {
        String text =
                "host=db hostaddr=127.0.0.1 keepalives=0 keepalives_idle=30 gssencmode=disable";
        ConnectionString parsed = ConnectionString.parse(text);
        assertThat(parsed.addresses()).containsExactly("127.0.0.1:5432");
        assertThat(DriverOptions.properties(parsed)).containsEntry("tcpKeepAlive", "false");
        assertThatThrownBy(() -> ConnectionString.parse(text + " sslkeylogfile=f"))
                .hasMessageContaining("\"sslkeylogfile\"");
        assertThatThrownBy(() -> ConnectionString.parse(text + " gssencmode=require"))
                .hasMessageContaining("\"gssencmode\"");
    }

    @Test
    void badInputIsRefusedWithoutQuotingIt() {
        for (String text :
                List.of(
                        "host=h password=a secret",
                        "host=h password=a secret=b",
                        "host=h password='secret",
                        "host=h user= password=secret",
                        "host=h dbname=postgres://u:secret@h",
                        "postgres://u:1/secret@h",
                        "postgres://u:a@secret@h",
                        "postgres://u:secret%@h",
                        "postgres://u:secret",
                        "host=h socketFactory=secret",
                        "host=h/d?secret",
                        "host=/secret",
                        "host=h port=99999",
                        "host=a,b,c port=1,2",
                        "")) {
            assertThatThrownBy(() -> ConnectionString.parse(text).addresses())
                    .as(text)
                    .isInstanceOf(QuorateException.class)
                    .hasMessageNotContaining("secret");
        }
    }
}
