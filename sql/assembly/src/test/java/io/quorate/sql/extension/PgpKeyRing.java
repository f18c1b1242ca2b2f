package io.quorate.sql.extension;

import io.quorate.sql.compare.Chance;
import java.io.IOException;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import org.bouncycastle.bcpg.HashAlgorithmTags;
import org.bouncycastle.bcpg.PublicKeyAlgorithmTags;
import org.bouncycastle.bcpg.SymmetricKeyAlgorithmTags;
import org.bouncycastle.crypto.agreement.DHStandardGroups;
import org.bouncycastle.crypto.generators.ElGamalKeyPairGenerator;
import org.bouncycastle.crypto.generators.RSAKeyPairGenerator;
import org.bouncycastle.crypto.params.DHParameters;
import org.bouncycastle.crypto.params.ElGamalKeyGenerationParameters;
import org.bouncycastle.crypto.params.ElGamalParameters;
import org.bouncycastle.crypto.params.RSAKeyGenerationParameters;
import org.bouncycastle.openpgp.PGPException;
import org.bouncycastle.openpgp.PGPKeyPair;
import org.bouncycastle.openpgp.PGPKeyRingGenerator;
import org.bouncycastle.openpgp.PGPSignature;
import org.bouncycastle.openpgp.operator.bc.BcPBESecretKeyEncryptorBuilder;
import org.bouncycastle.openpgp.operator.bc.BcPGPContentSignerBuilder;
import org.bouncycastle.openpgp.operator.bc.BcPGPDigestCalculatorProvider;
import org.bouncycastle.openpgp.operator.bc.BcPGPKeyPair;

/// A generated key with one encryption subkey, as GnuPG would export it.
///
/// @param publicKey a `bytea` literal, as is `secretKey`
/// @param password empty if the secret key has none
record PgpKeyRing(String publicKey, String secretKey, String password, String subkeyId) {
    /// @param isLarge whether the subkey has 2,048 bits instead of 1,024
    static PgpKeyRing generate(Chance chance, boolean isRsa, boolean isLarge)
            throws GeneralSecurityException, IOException, PGPException {
        // This algorithm repeats its output if it is seeded before its first use.
        SecureRandom random = SecureRandom.getInstance("SHA1PRNG");
        random.setSeed(chance.below(Integer.MAX_VALUE) + 1L);
        PGPKeyPair subkey = isRsa ? rsa(random, isLarge ? 2_048 : 1_024) : elGamal(random, isLarge);
        String password = chance.oneOf("", "secret", "pâß 日本");
        int cipher =
                chance.oneOf(
                        List.of(
                                SymmetricKeyAlgorithmTags.AES_128,
                                SymmetricKeyAlgorithmTags.AES_256,
                                SymmetricKeyAlgorithmTags.CAST5,
                                SymmetricKeyAlgorithmTags.TRIPLE_DES));
        PGPKeyRingGenerator ring =
                new PGPKeyRingGenerator(
                        PGPSignature.POSITIVE_CERTIFICATION,
                        rsa(random, 512),
                        "test",
                        new BcPGPDigestCalculatorProvider().get(HashAlgorithmTags.SHA1),
                        null,
                        null,
                        new BcPGPContentSignerBuilder(PublicKeyAlgorithmTags.RSA_GENERAL, HashAlgorithmTags.SHA256),
                        password.isEmpty()
                                ? null
                                : new BcPBESecretKeyEncryptorBuilder(cipher)
                                        .setSecureRandom(random)
                                        .build(password.toCharArray()));
        ring.addSubKey(subkey);
        return new PgpKeyRing(
                CipherInputs.literal(ring.generatePublicKeyRing().getEncoded()),
                CipherInputs.literal(ring.generateSecretKeyRing().getEncoded()),
                password,
                "%016X".formatted(subkey.getKeyID()));
    }

    private static PGPKeyPair rsa(SecureRandom random, int bits) throws PGPException {
        RSAKeyPairGenerator generator = new RSAKeyPairGenerator();
        generator.init(new RSAKeyGenerationParameters(BigInteger.valueOf(65_537), random, bits, 20));
        return new BcPGPKeyPair(4, PublicKeyAlgorithmTags.RSA_GENERAL, generator.generateKeyPair(), created());
    }

    private static PGPKeyPair elGamal(SecureRandom random, boolean isLarge) throws PGPException {
        DHParameters group = isLarge ? DHStandardGroups.rfc3526_2048 : DHStandardGroups.rfc2409_1024;
        ElGamalKeyPairGenerator generator = new ElGamalKeyPairGenerator();
        generator.init(new ElGamalKeyGenerationParameters(random, new ElGamalParameters(group.getP(), group.getG())));
        return new BcPGPKeyPair(4, PublicKeyAlgorithmTags.ELGAMAL_ENCRYPT, generator.generateKeyPair(), created());
    }

    private static Date created() {
        return Date.from(Instant.EPOCH);
    }
}
