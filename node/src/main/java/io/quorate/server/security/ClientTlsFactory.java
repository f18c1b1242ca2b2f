package io.quorate.server.security;

import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.pgwire.internal.ClientSecurity;
import java.io.Console;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Objects;
import java.util.Properties;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509ExtendedKeyManager;
import javax.security.auth.callback.Callback;
import javax.security.auth.callback.CallbackHandler;
import javax.security.auth.callback.PasswordCallback;
import javax.security.auth.callback.UnsupportedCallbackException;
import org.jspecify.annotations.Nullable;
import org.postgresql.jdbc.SslMode;
import org.postgresql.ssl.LibPQFactory;
import org.postgresql.ssl.NonValidatingFactory;
import org.postgresql.util.ObjectFactory;
import org.postgresql.util.PSQLException;
import org.postgresql.util.PSQLState;

/// The JDBC driver's TLS, with a client key in any form that libpq reads. The driver creates one
/// for each connection.
public final class ClientTlsFactory extends LibPQFactory {
    /// The driver's property with which a connection asks to log in with a node's key.
    public static final String NODE_KEY = "quorateNodeKey";

    private final ClientKey key;
    private final boolean isNodeKey;

    /// Called by the driver, with the result of [#addIfNeeded].
    public ClientTlsFactory(Properties properties)
            throws PSQLException, IOException, GeneralSecurityException {
        super(properties);
        key = new ClientKey(properties);
        isNodeKey = Boolean.parseBoolean(properties.getProperty(NODE_KEY));
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(new KeyManager[] {key}, trustOf(properties), null);
        factory = context.getSocketFactory();
    }

    /// Names this factory in the driver's properties of a connection that has a client certificate.
    /// The driver itself reads a PKCS#12 file.
    public static void addIfNeeded(Properties properties) {
        String key = properties.getProperty("sslkey", "");
        if (key.matches("(?is).*\\.(p12|pfx)")) {
            requirePrivateIfPresent(Path.of(key));
        } else if (properties.containsKey("sslcert") || Files.exists(inHome("postgresql.crt"))) {
            properties.setProperty("sslfactory", ClientTlsFactory.class.getName());
        }
    }

    private static void requirePrivateIfPresent(Path file) {
        try {
            if (Files.exists(file)) {
                SecretFiles.requirePrivate(file);
            }
        } catch (IOException open) {
            throw new QuorateException(
                    ErrorCode.CONNECTION_FAILURE,
                    "could not load the client certificate: " + open.getMessage());
        }
    }

    /// The driver still verifies the server's certificate against the real host.
    @Override
    public Socket createSocket(Socket plain, String host, int port, boolean closesPlain)
            throws IOException {
        SSLSocket socket = (SSLSocket) super.createSocket(plain, host, port, closesPlain);
        if (isNodeKey) {
            SSLParameters parameters = socket.getSSLParameters();
            parameters.setServerNames(List.of(new SNIHostName(ClientSecurity.NODE_KEY_HOST)));
            socket.setSSLParameters(parameters);
        }
        return socket;
    }

    /// The driver calls this after the handshake.
    @Override
    public void throwKeyManagerException() throws PSQLException {
        IOException failure = key.failure;
        if (failure != null) {
            throw new PSQLException(
                    "could not load the client certificate: " + failure.getMessage(),
                    PSQLState.CONNECTION_FAILURE,
                    failure);
        }
    }

    private static TrustManager[] trustOf(Properties properties) throws PSQLException, IOException {
        if (!SslMode.of(properties).verifyCertificate()) {
            return new TrustManager[] {new NonValidatingFactory.NonValidatingTM()};
        }
        Path roots = fileOf(properties, "sslrootcert", "root.crt");
        return new TrustManager[] {new AuthorityTrust(PemFiles.certificates(roots))};
    }

    private static Path fileOf(Properties properties, String option, String defaultName) {
        String named = properties.getProperty(option);
        return named == null ? inHome(defaultName) : Path.of(named);
    }

    private static Path inHome(String name) {
        return Path.of(System.getProperty("user.home"), ".postgresql", name);
    }

    /// Reads the certificate and its key when a server asks for one of their issuer.
    static final class ClientKey extends X509ExtendedKeyManager {
        private static final String ALIAS = "client";
        private static final String PROMPT = "Enter SSL password: ";

        private final Path certificateFile;
        private final Path keyFile;
        private final boolean isKeyNamed;
        private final Properties properties;

        private List<X509Certificate> chain = List.of();
        private @Nullable PrivateKey key;
        private @Nullable IOException failure;

        ClientKey(Properties properties) {
            certificateFile = fileOf(properties, "sslcert", "postgresql.crt");
            // The second name is the driver's default.
            String defaultKey =
                    Files.exists(inHome("postgresql.pk8")) ? "postgresql.pk8" : "postgresql.key";
            keyFile = fileOf(properties, "sslkey", defaultKey);
            isKeyNamed = properties.containsKey("sslkey");
            this.properties = properties;
        }

        @Override
        public @Nullable String chooseClientAlias(
                String[] keyTypes, Principal @Nullable [] issuers, @Nullable Socket socket) {
            if (failure != null
                    || !Files.exists(certificateFile)
                    || !(isKeyNamed || Files.exists(keyFile))) {
                return null;
            }
            try {
                chain = PemFiles.certificates(certificateFile);
                if (!List.of(keyTypes).contains(chain.getFirst().getPublicKey().getAlgorithm())
                        || !isIssuedByAny(issuers)) {
                    return null;
                }
                if (key == null) {
                    key = PemFiles.key(keyFile, chain.getFirst(), password());
                }
                return ALIAS;
            } catch (IOException unreadable) {
                failure = unreadable;
                return null;
            }
        }

        /// Returns the key's password, or the empty string. As the driver does, it asks the class in
        /// `sslpasswordcallback`, or else the terminal, if `sslpassword` is not given.
        private String password() throws IOException {
            String given = properties.getProperty("sslpassword");
            if (given != null || !PemFiles.isEncrypted(keyFile, chain.getFirst())) {
                return Objects.requireNonNullElse(given, "");
            }
            String handler = properties.getProperty("sslpasswordcallback");
            char[] typed = handler == null ? askTerminal() : ask(handler);
            return typed == null ? "" : new String(typed);
        }

        /// Returns null if a stream is redirected, since Java 25 then has no console.
        @SuppressWarnings("SystemConsoleNull")
        private static char @Nullable [] askTerminal() {
            Console terminal = System.console();
            return terminal == null ? null : terminal.readPassword(PROMPT);
        }

        private char @Nullable [] ask(String handler) throws IOException {
            PasswordCallback question = new PasswordCallback(PROMPT, false);
            try {
                ObjectFactory.instantiate(CallbackHandler.class, handler, properties, false, null)
                        .handle(new Callback[] {question});
            } catch (ReflectiveOperationException
                    | PSQLException
                    | UnsupportedCallbackException
                    | ClassCastException unusable) {
                throw new IOException("sslpasswordcallback cannot be used: " + unusable, unusable);
            }
            return question.getPassword();
        }

        /// A server refuses a certificate of another authority even where it needs none.
        private boolean isIssuedByAny(Principal @Nullable [] issuers) {
            return issuers == null
                    || issuers.length == 0
                    || chain.stream()
                            .map(X509Certificate::getIssuerX500Principal)
                            .anyMatch(List.of(issuers)::contains);
        }

        @Override
        public X509Certificate[] getCertificateChain(String alias) {
            return chain.toArray(X509Certificate[]::new);
        }

        @Override
        public @Nullable PrivateKey getPrivateKey(String alias) {
            return key;
        }

        @Override
        public String[] getClientAliases(String keyType, Principal @Nullable [] issuers) {
            return new String[] {ALIAS};
        }

        @Override
        public String[] getServerAliases(String keyType, Principal @Nullable [] issuers) {
            return new String[0];
        }

        @Override
        public @Nullable String chooseServerAlias(
                String keyType, Principal @Nullable [] issuers, @Nullable Socket socket) {
            return null;
        }
    }
}
