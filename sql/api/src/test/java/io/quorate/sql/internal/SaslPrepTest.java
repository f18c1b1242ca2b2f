package io.quorate.sql.internal;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.sql.api.ScramVerifier;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.Map;
import javax.crypto.Mac;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;
import javax.crypto.spec.SecretKeySpec;
import org.junit.jupiter.api.Test;

class SaslPrepTest {
    /// Passwords, and the verifiers that PostgreSQL 15 made of them.
    private static final Map<String, String> VERIFIERS =
            Map.of(
                    "\u200b1",
                    "SCRAM-SHA-256$4096:McAnEgx+sIOnKP1aYmkxLg==$MkiwhPBoqCm2dGo55M58X/Pg+93PprBX1TMie131SWw=:DAgYJadHLU3CJ4m9H5LMAKcKY+1xkayyQnX7f34CQeI=",
                    "\u1d2cx",
                    "SCRAM-SHA-256$4096:i1KHb8vQ/q36o7MJkBxx8w==$lbxAL0mF8QXbfJd3LpTFE6jzB51e/UyurWg30tKIcwQ=:ma04/q+O+z8p8oGmuMMneDrIqC8Zr7FUj5/kFjaF3f4=",
                    "\u00adp\u00e4ss \u2171",
                    "SCRAM-SHA-256$4096:Zzbs7eRE8HHjLcjhcoZ1jw==$zuDcYHQjLegrzdLCm6Etpjx2yn+pZe1C/8FYuC9Oa2k=:YPrM1Pz/UFJdKlk4dP08riNosaRDeX5PHQ1noGicz+w=",
                    "\u00ad",
                    "SCRAM-SHA-256$4096:KyNI2fSMwpzhTLsclVlVuQ==$H+y9Cb6LaASA1LI0EzchPNBydfE37hCN6izd0ZGv5Uc=:zJ1sZkCJRnjJ6Os1XtqgAXUrJZH+v99ZP4Q6eBW6OGE=",
                    "\u0627\u00a01",
                    "SCRAM-SHA-256$4096:1pSfww5/Wt+x5fCcegqaAA==$IH1hxsirPlwiETiV+vfTj3CiCTN/WJf0vREglUxKUmA=:M1jMmA8xb1Rt+NzZkDlVmtzjZ5LJ9D5ClN1U/+otIUE=",
                    "\u0627\u00a0\u0628",
                    "SCRAM-SHA-256$4096:6N6+OFZ5VbMZ61ZfxucV9Q==$qWx3dWo8uP4eTs2xaWBQkxKmngwexjpPPxbx871BLl4=:g/UYiADonUfZ2CxaGedwxFuCCL2A+abeTKADSFNfphg=",
                    "a\u0340",
                    "SCRAM-SHA-256$4096:SZV1scSELA2GkRuSBZToXg==$gQJoJcsZ6TsfMSufnpMKeMFIbSIkoJ3JPzKSpid8e0s=:Bj9wB5T2P81Q5YxD9WmTHBnN5nhgEubPGRdgivPw158=",
                    "\u2100\u0007",
                    "SCRAM-SHA-256$4096:zywJ2QrK6umMoi38G7XjMQ==$BcxRzyQl8kfevbd9Vs3ECInMqkfDDdgayOciy2K1Rww=:/xS1gcEDJHKgUekUQJJJE+Av1ZoMi7oFs5LjL6WIamk=");

    @Test
    void passwordsArePreparedAsByPostgres() throws GeneralSecurityException {
        for (var each : VERIFIERS.entrySet()) {
            ScramVerifier verifier = ScramVerifier.parse(each.getValue());
            assertThat(serverKey(SaslPrep.asPostgres(each.getKey()), verifier))
                    .as(each.getKey())
                    .isEqualTo(verifier.serverKey().toByteArray());
            assertThat(verifier.matches(each.getKey())).isTrue();
        }
    }

    private static byte[] serverKey(String prepared, ScramVerifier like)
            throws GeneralSecurityException {
        PBEKeySpec key =
                new PBEKeySpec(
                        prepared.toCharArray(), like.salt().toByteArray(), like.iterations(), 256);
        byte[] salted =
                SecretKeyFactory.getInstance("PBKDF2WithHmacSHA256")
                        .generateSecret(key)
                        .getEncoded();
        Mac mac = Mac.getInstance("HmacSHA256");
        mac.init(new SecretKeySpec(salted, "HmacSHA256"));
        return mac.doFinal("Server Key".getBytes(StandardCharsets.UTF_8));
    }
}
