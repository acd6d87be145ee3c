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
import java.nio.charset.StandardCharsets;
import org.pinion.common.site.UrlText;
import org.pinion.ipld.dag.StepwiseTask;
import org.pinion.ipld.dag.unixfs.DirectoryEntry;
import org.pinion.ipld.dag.unixfs.DirectoryIterator;
import org.pinion.ipld.dag.unixfs.UnixFsReader;
import org.pinion.ipld.multiformats.Cid;

/** The page that shows a directory without an {@code index.html}. */
final class ListingPage {
    private final Mount mount;
    private final GatewayPath path;

    ListingPage(Mount mount, GatewayPath path) {
        this.mount = mount;
        this.path = path;
    }

    /** Begins the page, and returns the task that writes it row by row. */
    StepwiseTask open(Cid cid, UnixFsReader reader, OutputStream out) throws IOException {
        if (mount.isLink()) {
            String title = "Index of " + mount.label()
                    + path.text().substring(mount.root().length());
            begin(out, title, escaped(title));
        } else {
            begin(out, "Index of " + path.text(), "Index of " + breadcrumbs());
        }
        text(out, "<p>" + cid + "</p>\n<table>\n");
        String here = mount.isLink() ? "./" : (mount.isIsolated() ? "" : rootUrl()) + UrlText.path(path.names()) + "/";
        if (!path.names().isEmpty()) {
            text(out, "<tr><td>" + link(here + "..", "..") + "</td><td></td><td></td></tr>\n");
        }
        DirectoryIterator entries = reader.entries(cid);
        return () -> {
            DirectoryEntry entry = entries.next();
            if (entry == null) {
                text(out, "</table>\n");
                end(out);
                return false;
            }
            String name = UrlText.encode(entry.name());
            text(
                    out,
                    "<tr><td>" + link(here + name, entry.name()) + "</td><td>" + entry.cumulativeBytes() + "</td><td>"
                            + cidLink(mount, entry.cid(), "?filename=" + name) + "</td></tr>\n");
            return true;
        };
    }

    private String rootUrl() {
        return path.parsed().namespace().prefix() + UrlText.encode(path.parsed().rootText());
    }

    private String breadcrumbs() {
        boolean isSite = !mount.site().isEmpty();
        String url = isSite ? "//" + mount.site() : mount.links() + rootUrl();
        StringBuilder html = new StringBuilder(path.parsed().namespace().prefix())
                .append(link(isSite ? url + "/" : url, path.parsed().rootText()));
        for (int i = 1; i <= path.names().size(); i++) {
            html.append('/')
                    .append(link(
                            url + UrlText.path(path.names().subList(0, i)),
                            path.names().get(i - 1)));
        }
        return html.toString();
    }

    private static String link(String url, String label) {
        return "<a href=\"" + escaped(url) + "\">" + escaped(label) + "</a>";
    }

    /** A link to a CID. A site's own domain serves no other CID, so there it leads to the CID inspector, as in Kubo. A share link gets only the text. */
    static String cidLink(Mount mount, Cid cid, String query) {
        if (mount.isLink()) {
            return cid.toString();
        }
        String attributes = mount.links() == null
                ? "https://cid.ipfs.tech/#" + cid + "\" target=\"_blank\" rel=\"noreferrer noopener"
                : mount.links() + "/ipfs/" + cid + query;
        return "<a class=\"ipfs-hash\" translate=\"no\" href=\"" + attributes + "\">" + cid + "</a>";
    }

    /** Begins a generated page of the gateway. */
    static void begin(OutputStream out, String title, String headingHtml) throws IOException {
        text(
                out,
                "<!DOCTYPE html>\n<html lang=\"en\">\n<head><meta charset=\"utf-8\"><title>" + escaped(title)
                        + "</title>\n"
                        + "<style>body{font-family:sans-serif;margin:2em;overflow-wrap:anywhere}"
                        + "td{padding:.1em 1em .1em 0}dt{font-weight:bold}</style></head>\n"
                        + "<body><h1>" + headingHtml + "</h1>\n");
    }

    static void end(OutputStream out) throws IOException {
        text(out, "</body>\n</html>\n");
    }

    static void text(OutputStream out, String text) throws IOException {
        out.write(text.getBytes(StandardCharsets.UTF_8));
    }

    static String escaped(String text) {
        return text.replace("&", "&amp;")
                .replace("<", "&lt;")
                .replace(">", "&gt;")
                .replace("\"", "&quot;")
                .replace("'", "&#39;");
    }
}
