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
package org.pinion.api.s3;

import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Locale;

/** Builds a response in XML. For one thread. */
final class XmlWriter {
    static final String DECLARATION = "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n";

    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern(
                    "uuuu-MM-dd'T'HH:mm:ss.SSS'Z'", Locale.ROOT)
            .withZone(ZoneOffset.UTC);

    private final StringBuilder text = new StringBuilder();
    private final Deque<String> open = new ArrayDeque<>();

    private XmlWriter(String root, String attributes) {
        text.append('<').append(root).append(attributes).append('>');
        open.push(root);
    }

    static XmlWriter of(String root) {
        return new XmlWriter(root, " xmlns=\"http://s3.amazonaws.com/doc/2006-03-01/\"");
    }

    static XmlWriter withoutNamespace(String root) {
        return new XmlWriter(root, "");
    }

    /** A document with the elements of a request. */
    static XmlWriter copyOf(XmlElement document) {
        return of(document.name()).addChildren(document);
    }

    private XmlWriter addChildren(XmlElement parent) {
        for (XmlElement child : parent.children()) {
            if (child.children().isEmpty()) {
                add(child.name(), child.text());
            } else {
                begin(child.name()).addChildren(child).end();
            }
        }
        return this;
    }

    XmlWriter begin(String element) {
        return begin(element, "");
    }

    /** {@code attributes} are written as they are. */
    XmlWriter begin(String element, String attributes) {
        text.append('<').append(element).append(attributes).append('>');
        open.push(element);
        return this;
    }

    XmlWriter end() {
        text.append("</").append(open.pop()).append('>');
        return this;
    }

    /** Control characters become references, as in S3. XML 1.0 forbids most of them, so clients ask for encoded keys instead. */
    XmlWriter add(String element, Object value) {
        begin(element);
        String plain = value instanceof Instant time ? TIME.format(time) : value.toString();
        for (int i = 0; i < plain.length(); i++) {
            char c = plain.charAt(i);
            switch (c) {
                case '&' -> text.append("&amp;");
                case '<' -> text.append("&lt;");
                case '>' -> text.append("&gt;");
                case '"' -> text.append("&quot;");
                default -> {
                    if (c < ' ') {
                        text.append("&#").append((int) c).append(';');
                    } else {
                        text.append(c);
                    }
                }
            }
        }
        return end();
    }

    XmlWriter addUnlessEmpty(String element, String value) {
        return value.isEmpty() ? this : add(element, value);
    }

    /** Adds an owner or an initiator. */
    XmlWriter addUser(String element, String user) {
        return begin(element)
                .add("ID", nameOf(user))
                .add("DisplayName", nameOf(user))
                .end();
    }

    /** The ID under which clients know a user. */
    static String nameOf(String user) {
        return user.isEmpty() ? "operator" : user;
    }

    /** Closes all elements, and returns the document without its declaration. */
    String finish() {
        while (!open.isEmpty()) {
            end();
        }
        return text.toString();
    }
}
