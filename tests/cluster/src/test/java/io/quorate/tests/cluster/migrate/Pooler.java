package io.quorate.tests.cluster.migrate;

import io.quorate.testing.Prerequisite;
import io.quorate.tests.cluster.Subprocess;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;

/// A PgBouncer on a free loopback port. Its one user may also use its console.
final class Pooler implements AutoCloseable {
    private final Path home;
    private final String user;
    private final String password;
    private final int port;
    private final Subprocess process;

    /// @param databases the lines of the section `[databases]`
    Pooler(Path home, String user, String password, String databases) throws IOException {
        this.home = home;
        this.user = user;
        this.password = password;
        try (ServerSocket free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            port = free.getLocalPort();
        }
        Files.writeString(home.resolve("users"), "\"%s\" \"%s\"\n".formatted(user, password));
        configure(databases);
        ProcessBuilder builder =
                new ProcessBuilder(Prerequisite.PGBOUNCER.require().toString(), "pooler.ini");
        if (System.getProperty("user.name").equals("root")) {
            builder.command().add(1, "--user=nobody");
        }
        process = new Subprocess(builder.directory(home.toFile()));
        process.awaitOutput("process up");
    }

    int port() {
        return port;
    }

    /// Lets the open transactions end, and holds up the next ones.
    void pause() throws IOException {
        command("PAUSE");
    }

    /// Sends the waiting and later transactions to other servers.
    void resume(String databases) throws IOException {
        configure(databases);
        command("RELOAD");
        command("RESUME");
    }

    private void command(String text) throws IOException {
        Subprocess.run(
                Prerequisite.postgres(18).require().resolve("psql").toString(),
                "--no-psqlrc",
                "--command=" + text,
                "postgresql://%s:%s@127.0.0.1:%d/pgbouncer"
                        .formatted(user, SourceServer.encoded(password), port));
    }

    private void configure(String databases) throws IOException {
        Files.writeString(
                home.resolve("pooler.ini"),
                """
                [databases]
                %s
                [pgbouncer]
                listen_addr = 127.0.0.1
                listen_port = %d
                unix_socket_dir =
                auth_type = scram-sha-256
                auth_file = users
                admin_users = %s
                server_tls_sslmode = prefer
                """
                        .formatted(databases, port, user));
    }

    @Override
    public void close() throws IOException {
        process.close();
    }
}
