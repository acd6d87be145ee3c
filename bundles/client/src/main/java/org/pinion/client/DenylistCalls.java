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
package org.pinion.client;

import java.util.List;
import org.pinion.json.model.CommandResult;
import org.pinion.json.model.denylist.DenylistCheck;
import org.pinion.json.model.denylist.DenylistRule;
import org.pinion.json.model.denylist.DenylistStatus;
import org.pinion.spi.flow.Cursor;

/**
 * Blocks content on all peers. A rule is a CID, a URL, the name of a pin or a site, or a line of a denylist such as
 * {@code /ipfs/CID/path*}. See {@link ClusterTopics} for threads and errors.
 */
public final class DenylistCalls {
    private final DocumentCalls calls;

    DenylistCalls(DocumentCalls calls) {
        this.calls = calls;
    }

    /** Blocks content without unpinning or deleting it. The reason is kept with the rules, and may be empty. */
    public CommandResult add(List<String> rules, String reason) {
        DocumentRequest request = calls.request("POST", "/denylist").with("rule", rules);
        return (reason.isEmpty() ? request : request.with("reason", reason)).one(CommandResult.class);
    }

    /** Removes rules of the cluster. */
    public CommandResult remove(List<String> rules) {
        return calls.request("DELETE", "/denylist").with("rule", rules).one(CommandResult.class);
    }

    /** The rules of the cluster. */
    public Cursor<DenylistRule> list() {
        return calls.request("GET", "/denylist").cursor(DenylistRule.class);
    }

    /** Whether the contacted peer blocks a CID, path, URL or name, and by which rule. */
    public DenylistCheck check(String target) {
        return calls.request("GET", "/denylist/check").with("path", target).one(DenylistCheck.class);
    }

    /** The denylists of the contacted peer, with their mistakes. */
    public List<DenylistStatus> status() {
        return calls.request("GET", "/denylist/status").list(DenylistStatus.class);
    }
}
