/*
 * Licensed under the Apache License, Version 2.0 (the "License");
 * you may not use this file except in compliance with the License.
 * You may obtain a copy of the License at
 *
 *     http://www.apache.org/licenses/LICENSE-2.0
 *
 * Unless required by applicable law or agreed to in writing, software
 * distributed under the License is distributed on an "AS IS" BASIS,
 * WITHOUT WARRANTIES OR CONDITIONS OF ANY KIND, either express or implied.
 * See the License for the specific language governing permissions and
 * limitations under the License.
 */
package org.pinion.libp2p.host.portmap;

import java.io.IOException;
import java.io.StringReader;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import javax.xml.stream.XMLInputFactory;
import javax.xml.stream.XMLStreamConstants;
import javax.xml.stream.XMLStreamException;
import javax.xml.stream.XMLStreamReader;

/** The XML of routers. It names no document types and fetches nothing. */
final class UpnpText {
    private static final XMLInputFactory XML = XMLInputFactory.newDefaultFactory();

    static {
        XML.setProperty(XMLInputFactory.SUPPORT_DTD, false);
        XML.setProperty(XMLInputFactory.IS_SUPPORTING_EXTERNAL_ENTITIES, false);
        XML.setProperty(XMLInputFactory.IS_COALESCING, true);
    }

    private UpnpText() {}

    /** Where a service of a kind takes calls, by the kind, in the order of the description. */
    static Map<String, String> services(String description) throws IOException {
        Map<String, String> services = new LinkedHashMap<>();
        String[] type = {""};
        read(description, (name, text) -> {
            if (name.equals("servicetype")) {
                type[0] = text;
            } else if (name.equals("controlurl")) {
                services.putIfAbsent(type[0], text);
            }
        });
        return services;
    }

    /** The text of the first element of a name, in whatever name space and letter case. */
    static Optional<String> value(String xml, String element) throws IOException {
        String[] found = new String[1];
        read(xml, (name, text) -> {
            if (found[0] == null && name.equals(element.toLowerCase(Locale.ROOT))) {
                found[0] = text;
            }
        });
        return Optional.ofNullable(found[0]);
    }

    /** Passes the lower-case name and the text of each element to {@code leaves}. */
    private static void read(String xml, BiConsumer<String, String> leaves) throws IOException {
        try {
            XMLStreamReader reader =
                    XML.createXMLStreamReader(new StringReader(xml.substring(Math.max(0, xml.indexOf('<')))));
            String text = "";
            while (reader.hasNext()) {
                switch (reader.next()) {
                    case XMLStreamConstants.START_ELEMENT -> text = "";
                    case XMLStreamConstants.CHARACTERS -> text = reader.getText();
                    case XMLStreamConstants.END_ELEMENT ->
                        leaves.accept(reader.getLocalName().toLowerCase(Locale.ROOT), text.strip());
                    default -> {}
                }
            }
        } catch (XMLStreamException e) {
            throw new IOException("the router's answer is no XML: " + e.getMessage(), e);
        }
    }
}
