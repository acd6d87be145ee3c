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
package org.pinion.api.gateway;

import java.io.IOException;
import java.io.OutputStream;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.dag.BlockCodec;
import org.pinion.ipld.multiformats.Cid;

/** The page that shows a dag-json or dag-cbor block to a browser, with its links clickable. */
final class DagPage {
    private final Mount mount;

    DagPage(Mount mount) {
        this.mount = mount;
    }

    void write(String path, Cid cid, BlockCodec codec, byte[] data, OutputStream out) throws IOException {
        ListingPage.begin(out, path, ListingPage.escaped(path));
        ListingPage.text(
                out,
                "<p>" + cid + " is a " + codec.name() + " block of " + data.length
                        + " bytes. <a href=\"?download=true\">Download</a></p>\n");
        try {
            value(codec.decode(data), out);
        } catch (IllegalArgumentException malformed) {
            ListingPage.text(
                    out, "<p>It cannot be decoded: " + ListingPage.escaped(String.valueOf(malformed.getMessage())));
        }
        ListingPage.end(out);
    }

    /** The codecs limit how deeply values nest, and with it this recursion. */
    private void value(@Nullable Object value, OutputStream out) throws IOException {
        if (value instanceof Map<?, ?> map) {
            ListingPage.text(out, "<dl>");
            for (Map.Entry<?, ?> field : map.entrySet()) {
                ListingPage.text(out, "<dt>" + ListingPage.escaped(String.valueOf(field.getKey())) + "<dd>");
                value(field.getValue(), out);
            }
            ListingPage.text(out, "</dl>\n");
        } else if (value instanceof List<?> list) {
            ListingPage.text(out, "<ol start=\"0\">");
            for (Object item : list) {
                ListingPage.text(out, "<li>");
                value(item, out);
            }
            ListingPage.text(out, "</ol>\n");
        } else if (value instanceof Cid link) {
            ListingPage.text(out, ListingPage.cidLink(mount, link, ""));
        } else if (value instanceof byte[] bytes) {
            ListingPage.text(out, "<code>" + HexFormat.of().formatHex(bytes) + "</code>");
        } else {
            ListingPage.text(out, ListingPage.escaped(String.valueOf(value)));
        }
    }
}
