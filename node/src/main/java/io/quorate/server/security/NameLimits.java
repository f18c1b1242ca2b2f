package io.quorate.server.security;

import java.security.cert.CertificateEncodingException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.ASN1String;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x500.style.BCStyle;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.NameConstraintValidatorException;
import org.bouncycastle.asn1.x509.NameConstraints;
import org.bouncycastle.asn1.x509.PKIXNameConstraintValidator;
import org.bouncycastle.cert.X509CertificateHolder;
import org.bouncycastle.cert.jcajce.JcaX509CertificateHolder;
import org.jspecify.annotations.Nullable;

/// Checks the name constraints of an authority (RFC 5280, section 4.2.1.10).
///
/// Java's own check takes every common name for a host name. As in OpenSSL, this one does so only
/// if the name has a dot, so an authority that is limited to a domain can still certify a role.
final class NameLimits {
    private static final Pattern HOST_NAME = Pattern.compile("[\\w-]++(?:\\.[\\w-]++)++");

    private NameLimits() {}

    /// Returns the violation of the authority's constraints; null if there is none.
    ///
    /// @param between the authorities between it and the peer
    static @Nullable String violationOf(
            X509Certificate authority, X509Certificate peer, List<X509Certificate> between)
            throws CertificateEncodingException {
        try {
            Extension extension =
                    new JcaX509CertificateHolder(authority).getExtension(Extension.nameConstraints);
            if (extension == null) {
                return null;
            }
            PKIXNameConstraintValidator validator =
                    validatorOf(NameConstraints.getInstance(extension.getParsedValue()));
            List<GeneralName> names = namesOf(new JcaX509CertificateHolder(peer), true);
            for (X509Certificate each : between) {
                names.addAll(namesOf(new JcaX509CertificateHolder(each), false));
            }
            for (GeneralName name : names) {
                validator.checkPermitted(name);
                validator.checkExcluded(name);
            }
            return null;
        } catch (NameConstraintValidatorException | IllegalArgumentException violated) {
            return String.valueOf(violated.getMessage());
        }
    }

    private static PKIXNameConstraintValidator validatorOf(NameConstraints constraints) {
        PKIXNameConstraintValidator validator = new PKIXNameConstraintValidator();
        if (constraints.getPermittedSubtrees() != null) {
            validator.intersectPermittedSubtree(constraints.getPermittedSubtrees());
        }
        if (constraints.getExcludedSubtrees() != null) {
            Stream.of(constraints.getExcludedSubtrees()).forEach(validator::addExcludedSubtree);
        }
        return validator;
    }

    private static List<GeneralName> namesOf(X509CertificateHolder certificate, boolean isPeer) {
        GeneralNames alternatives =
                GeneralNames.fromExtensions(
                        certificate.getExtensions(), Extension.subjectAlternativeName);
        List<GeneralName> names =
                new ArrayList<>(
                        alternatives == null ? List.of() : List.of(alternatives.getNames()));
        X500Name subject = certificate.getSubject();
        if (isPeer && names.stream().noneMatch(name -> name.getTagNo() == GeneralName.dNSName)) {
            valuesOf(subject, BCStyle.CN)
                    .filter(HOST_NAME.asMatchPredicate())
                    .forEach(host -> names.add(new GeneralName(GeneralName.dNSName, host)));
        }
        valuesOf(subject, BCStyle.EmailAddress)
                .forEach(address -> names.add(new GeneralName(GeneralName.rfc822Name, address)));
        if (subject.size() > 0) {
            names.add(new GeneralName(subject));
        }
        return names;
    }

    /// Returns the values of one attribute of a name, in their order.
    private static Stream<String> valuesOf(X500Name name, ASN1ObjectIdentifier attribute) {
        return Stream.of(name.getRDNs())
                .flatMap(part -> Stream.of(part.getTypesAndValues()))
                .filter(each -> each.getType().equals(attribute))
                .map(each -> each.getValue() instanceof ASN1String text ? text.getString() : "");
    }
}
