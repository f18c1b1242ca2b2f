package io.quorate.sql.function.crypto;

import org.bouncycastle.crypto.Digest;
import org.bouncycastle.crypto.digests.Blake2bDigest;
import org.bouncycastle.crypto.digests.Blake2sDigest;
import org.bouncycastle.crypto.digests.MD5Digest;
import org.bouncycastle.crypto.digests.RIPEMD160Digest;
import org.bouncycastle.crypto.digests.SHA1Digest;
import org.bouncycastle.crypto.digests.SHA224Digest;
import org.bouncycastle.crypto.digests.SHA256Digest;
import org.bouncycastle.crypto.digests.SHA384Digest;
import org.bouncycastle.crypto.digests.SHA3Digest;
import org.bouncycastle.crypto.digests.SHA512Digest;
import org.bouncycastle.crypto.digests.SHA512tDigest;
import org.bouncycastle.crypto.digests.SM3Digest;
import org.bouncycastle.crypto.macs.HMac;
import org.bouncycastle.crypto.params.KeyParameter;
import org.bouncycastle.util.Strings;
import org.jspecify.annotations.Nullable;

/// The digest algorithms, by OpenSSL's names.
final class Digests {
    private Digests() {}

    /// Throws 22023 for an unknown name.
    static Digest named(String written) {
        String name = Strings.toLowerCase(written);
        Digest digest = find(name);
        if (digest == null) {
            throw CryptoFailure.cannotUse(name, "No such hash algorithm");
        }
        return digest;
    }

    /// @param name in lower case
    static @Nullable Digest find(String name) {
        return switch (name) {
            case "md5" -> new MD5Digest();
            case "sha1", "sha-1" -> new SHA1Digest();
            case "sha224", "sha-224", "sha2-224" -> new SHA224Digest();
            case "sha256", "sha-256", "sha2-256" -> new SHA256Digest();
            case "sha384", "sha-384", "sha2-384" -> new SHA384Digest();
            case "sha512", "sha-512", "sha2-512" -> new SHA512Digest();
            case "sha512-224", "sha-512/224", "sha2-512/224" -> new SHA512tDigest(224);
            case "sha512-256", "sha-512/256", "sha2-512/256" -> new SHA512tDigest(256);
            case "sha3-224" -> new SHA3Digest(224);
            case "sha3-256" -> new SHA3Digest(256);
            case "sha3-384" -> new SHA3Digest(384);
            case "sha3-512" -> new SHA3Digest(512);
            case "ripemd160", "ripemd-160", "ripemd", "rmd160" -> new RIPEMD160Digest();
            case "blake2b512", "blake2b-512" -> new Blake2bDigest(512);
            case "blake2s256", "blake2s-256" -> new Blake2sDigest(256);
            case "sm3" -> new SM3Digest();
            default -> null;
        };
    }

    /// Adds the parts to the digest, returns its value and resets it.
    static byte[] finish(Digest digest, byte[]... parts) {
        for (byte[] part : parts) {
            update(digest, part);
        }
        byte[] hash = new byte[digest.getDigestSize()];
        digest.doFinal(hash, 0);
        return hash;
    }

    static void update(Digest digest, byte[] data) {
        Chunks.forEach(data.length, (offset, length) -> digest.update(data, offset, length));
    }

    static byte[] hmac(Digest digest, byte[] key, byte[] data) {
        HMac mac = new HMac(digest);
        mac.init(new KeyParameter(key));
        Chunks.forEach(data.length, (offset, length) -> mac.update(data, offset, length));
        byte[] hash = new byte[mac.getMacSize()];
        mac.doFinal(hash, 0);
        return hash;
    }
}
