package io.quorate.sql.function.crypto;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.common.bytes.ByteSlice;
import io.quorate.common.env.Cancellation;
import io.quorate.common.env.Env;
import io.quorate.common.env.MachineEnv;
import io.quorate.common.env.Network;
import io.quorate.common.env.NodeId;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.function.Supplier;
import org.bouncycastle.bcpg.CompressionAlgorithmTags;
import org.bouncycastle.bcpg.HashAlgorithmTags;
import org.bouncycastle.bcpg.S2K;
import org.junit.jupiter.api.Test;

/// The steps of encryption whose work a small input can make large notice a cancel.
final class PgpCancelTest {
    @Test
    void keyDerivationCanBeCancelled() {
        S2K longest = S2K.saltedAndIteratedS2K(HashAlgorithmTags.SHA1, new byte[8], 255);
        assertCancelled(() -> StringToKey.derive(longest, new byte[1], PgpCipher.AES_256));
    }

    @Test
    void decompressionCanBeCancelled() {
        byte[] body = PgpCompression.compress(new byte[1 << 20], CompressionAlgorithmTags.ZIP, 1);
        assertCancelled(() -> PgpCompression.decompress(new PacketReader(ByteSlice.wrap(body))));
    }

    private static void assertCancelled(Supplier<?> work) {
        Network unused =
                (Network)
                        Proxy.newProxyInstance(
                                Network.class.getClassLoader(),
                                new Class<?>[] {Network.class},
                                (_, method, _) -> {
                                    throw new UnsupportedOperationException(method.getName());
                                });
        Env env =
                MachineEnv.of(
                        new NodeId(1),
                        Path.of("no-files-are-kept"),
                        unused,
                        (_, reason, cause) -> {
                            throw new AssertionError(reason, cause);
                        });
        Cancellation cancellation = new Cancellation();
        cancellation.cancel("cancelled");
        assertThatThrownBy(() -> cancellation.call(env, work)).hasMessage("cancelled");
    }
}
