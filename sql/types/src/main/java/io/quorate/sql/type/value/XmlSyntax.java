package io.quorate.sql.type.value;

import io.quorate.common.env.Cancellation;
import io.quorate.common.error.ErrorCode;
import io.quorate.common.error.QuorateException;
import io.quorate.common.memory.StatementMemory;
import java.io.IOException;
import java.io.StringReader;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.xml.XMLConstants;
import javax.xml.parsers.ParserConfigurationException;
import javax.xml.parsers.SAXParser;
import javax.xml.parsers.SAXParserFactory;
import org.jspecify.annotations.Nullable;
import org.xml.sax.Attributes;
import org.xml.sax.InputSource;
import org.xml.sax.SAXException;
import org.xml.sax.XMLReader;
import org.xml.sax.helpers.DefaultHandler;

/// Checks that text is well-formed XML content. External entities and DTDs may be declared, and are never read.
final class XmlSyntax {
    static final Pattern DECLARATION =
            Pattern.compile(
                    "<\\?xml\\s++version\\s*+=\\s*+(['\"])(?<version>[\\w.]*+)\\1"
                            + "(?:\\s++encoding\\s*+=\\s*+(['\"])[\\w.-]*+\\3)?"
                            + "(?:\\s++standalone\\s*+=\\s*+(['\"])(?<standalone>yes|no)\\4)?\\s*+\\?>");

    /// What may precede a document type declaration.
    private static final Pattern PROLOG_ITEM =
            Pattern.compile("\\s++|<!--.*?-->|<\\?.*?\\?>", Pattern.DOTALL);

    /// The characters beyond Latin-1 that the fifth edition of XML 1.0 allows in names. Those of `inner` cannot begin one.
    private static final Pattern NAME_CHARACTER =
            Pattern.compile(
                    "(?<inner>[\\x{300}-\\x{36F}\\x{203F}\\x{2040}])"
                            + "|[\\x{100}-\\x{2FF}\\x{370}-\\x{37D}\\x{37F}-\\x{1FFF}\\x{200C}\\x{200D}\\x{2070}-\\x{218F}"
                            + "\\x{2C00}-\\x{2FEF}\\x{3001}-\\x{D7FF}\\x{F900}-\\x{FDCF}\\x{FDF0}-\\x{FFFD}\\x{10000}-\\x{EFFFF}]");

    private static final int DEPTH_MAX = 1_000;
    private static final int ATTRIBUTES_MAX = 10_000;
    private static final int NAME_CHARACTERS_MAX = 50_000;
    private static final int EXPANSIONS_MAX = 10_000;
    private static final int EXPANDED_CHARACTERS_MAX = 1_000_000;

    /// Covers the parser's buffers, and its table of names if they all differ.
    private static final long BYTES_PER_CHARACTER = 16;

    private XmlSyntax() {}

    /// Throws INVALID_XML_CONTENT.
    static void check(String text) {
        String error = errorIn(text);
        if (error != null && errorIn(withOlderNames(text)) != null) {
            throw new QuorateException(ErrorCode.INVALID_XML_CONTENT, "invalid XML content")
                    .withDetail(error);
        }
    }

    /// Escapes name characters for the JDK's parser, which knows only those of the fourth edition. Distinct names stay distinct.
    private static String withOlderNames(String text) {
        return NAME_CHARACTER
                .matcher(text)
                .replaceAll(match -> {
                    Cancellation.step();
                    String mark = match.group("inner") == null ? "\u0100" : "\u0300";
                    return mark
                            + Integer.toString(match.group().codePointAt(0), Character.MAX_RADIX)
                            + "_";
                });
    }

    private static @Nullable String errorIn(String text) {
        StatementMemory.need(BYTES_PER_CHARACTER * text.length());
        Matcher declaration = DECLARATION.matcher(text);
        String body = declaration.lookingAt() ? text.substring(declaration.end()) : text;
        // Content may have text and several elements at its top level.
        String document = hasDocumentType(body) ? body : "<content>" + body + "</content>";
        try {
            newParser(text.length())
                    .parse(new InputSource(new StringReader(document)), new CancellableHandler());
            return null;
        } catch (SAXException | IOException malformed) {
            return String.valueOf(malformed.getMessage());
        }
    }

    private static boolean hasDocumentType(String body) {
        Matcher item = PROLOG_ITEM.matcher(body);
        int start = 0;
        while (item.region(start, body.length()).lookingAt()) {
            Cancellation.step();
            start = item.end();
        }
        return body.startsWith("<!DOCTYPE", start);
    }

    /// Sets every limit, so that all nodes accept the same values whatever their JDK's defaults.
    private static SAXParser newParser(int characters) {
        try {
            SAXParserFactory factory = SAXParserFactory.newDefaultInstance();
            SAXParser parser = factory.newSAXParser();
            XMLReader reader = parser.getXMLReader();
            reader.setFeature("http://xml.org/sax/features/external-general-entities", false);
            reader.setFeature("http://xml.org/sax/features/external-parameter-entities", false);
            reader.setFeature(
                    "http://apache.org/xml/features/nonvalidating/load-external-dtd", false);
            parser.setProperty(XMLConstants.ACCESS_EXTERNAL_DTD, "");
            parser.setProperty("jdk.xml.maxElementDepth", DEPTH_MAX);
            parser.setProperty("jdk.xml.elementAttributeLimit", ATTRIBUTES_MAX);
            parser.setProperty("jdk.xml.maxXMLNameLimit", NAME_CHARACTERS_MAX);
            parser.setProperty("jdk.xml.entityExpansionLimit", EXPANSIONS_MAX);
            // These also count predefined entities such as &amp;.
            for (String limit :
                    List.of(
                            "totalEntitySizeLimit",
                            "maxGeneralEntitySizeLimit",
                            "maxParameterEntitySizeLimit",
                            "entityReplacementLimit")) {
                parser.setProperty("jdk.xml." + limit, characters + EXPANDED_CHARACTERS_MAX);
            }
            return parser;
        } catch (ParserConfigurationException | SAXException unsupported) {
            throw new IllegalStateException("the JDK's XML parser lacks a setting", unsupported);
        }
    }

    private static final class CancellableHandler extends DefaultHandler {
        @Override
        public void startElement(String uri, String localName, String name, Attributes attributes) {
            Cancellation.step();
        }

        @Override
        public void characters(char[] text, int start, int length) {
            Cancellation.step();
        }
    }
}
