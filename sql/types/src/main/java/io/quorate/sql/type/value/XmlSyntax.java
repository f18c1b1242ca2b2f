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
        StatementMemory.need(BYTES_PER_CHARACTER * text.length());
        Matcher declaration = DECLARATION.matcher(text);
        String body = declaration.lookingAt() ? text.substring(declaration.end()) : text;
        // Content may have text and several elements at its top level.
        String document = hasDocumentType(body) ? body : "<content>" + body + "</content>";
        try {
            newParser(text.length())
                    .parse(new InputSource(new StringReader(document)), new CancellableHandler());
        } catch (SAXException | IOException malformed) {
            throw new QuorateException(ErrorCode.INVALID_XML_CONTENT, "invalid XML content")
                    .withDetail(String.valueOf(malformed.getMessage()));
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
