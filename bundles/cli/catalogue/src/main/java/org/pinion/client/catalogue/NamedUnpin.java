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
package org.pinion.client.catalogue;

import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.pinion.client.ApiException;
import org.pinion.client.VersionCalls;
import org.pinion.ipld.dag.path.IpfsPath;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.json.model.CommandResult;
import org.pinion.json.model.content.ResolvedContent;
import org.pinion.json.model.names.PinVersion;
import org.pinion.spi.Pin;

/** {@code pin rm NAME}. An unpin of the CID would end all its names, so content that has versions loses only the name that was given. */
final class NamedUnpin {
    private static final int NOT_FOUND = 404;

    private NamedUnpin() {}

    /** Returns the removed pin; empty if it stays for its other owners. */
    static Optional<Pin> unpin(CommandRun call, ResolvedContent content) {
        Cid cid = content.pinName().isEmpty()
                ? null
                : IpfsPath.parse(content.path()).bareCid().orElse(null);
        List<PinVersion> versions = cid == null ? List.of() : versionsOf(call, cid);
        if (cid == null || versions.isEmpty()) {
            return Optional.of(call.client().unpin(content.path()));
        }
        Pin pin = call.client().allocation(cid);
        String message = release(call.client().versions(), content.pinName(), cid, versions)
                .message();
        if (ApiException.emptyOn(NOT_FOUND, () -> call.client().allocation(cid)).isPresent()) {
            call.note(message + ", which stays pinned for its other owners");
            return Optional.empty();
        }
        return Optional.of(pin);
    }

    private static List<PinVersion> versionsOf(CommandRun call, Cid cid) {
        try {
            return call.client().versions().list(cid);
        } catch (ApiException e) {
            if (!ReplaceFlags.isUnsupported(e)) {
                throw e;
            }
            return List.of();
        }
    }

    /** The caller's own name comes first, as it did when the name was resolved. */
    private static CommandResult release(VersionCalls calls, String given, Cid cid, List<PinVersion> versions) {
        List<PinVersion> named = versions.stream()
                .filter(version -> given.matches(Pattern.quote(version.name()) + "(@v[0-9]+)?"))
                .toList();
        try {
            return calls.remove(named.isEmpty() ? given : named.get(0).name(), cid);
        } catch (ApiException e) {
            if (e.code() != NOT_FOUND || named.size() != 1) {
                throw e;
            }
            return calls.remove(named.get(0));
        }
    }
}
