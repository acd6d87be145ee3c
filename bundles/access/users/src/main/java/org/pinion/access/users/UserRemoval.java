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
package org.pinion.access.users;

import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.pinion.common.Confirmation;
import org.pinion.json.model.users.KeptContent;
import org.pinion.json.model.users.RemovedUser;
import org.pinion.spi.ClusterException;
import org.pinion.spi.endpoint.ApiSchema;
import org.pinion.spi.endpoint.EndpointCall;
import org.pinion.spi.endpoint.Parameter;
import org.pinion.spi.endpoint.internal.HttpStatusException;
import org.pinion.spi.owner.OwnerMarks;

/**
 * Removes a user after naming all that they keep, and gives that to another user on request. Any thread; blocks.
 *
 * @param created the result of {@link Creations#endingWith} for the user
 */
record UserRemoval(UserStore store, UserContent content, String created, InstantSource clock) {
    static final Parameter HAND_OVER = Parameter.query(
            "hand-over",
            ApiSchema.USER,
            "Gives all that the user keeps to this user first; if anything stays, the user is not removed");

    RemovedUser remove(EndpointCall call, Account account) {
        String heir = call.text(HAND_OVER.name());
        return heir.isEmpty() ? removeOnly(call, account) : handOverAndRemove(call, account, heir);
    }

    /** Asks once, about the content and about the credentials. */
    private void confirm(EndpointCall call, Account account, String aboutContent) {
        String warning = aboutContent
                + (created.isEmpty() ? "" : "\nWhat " + account.user() + " has created ends too:" + created);
        if (!warning.isEmpty()) {
            Confirmation.require(call, warning.strip());
        }
    }

    private RemovedUser removeOnly(EndpointCall call, Account account) {
        String user = account.user();
        List<KeptContent> kept;
        try {
            kept = content.of(user);
        } catch (ClusterException e) {
            // A revocation must not depend on the features that keep content.
            confirm(call, account, "");
            return new RemovedUser(
                    revoke(account),
                    "Their content stays, but it could not be listed: " + e.getMessage() + ". \"users claims " + user
                            + "\" lists it later.",
                    null);
        }
        if (kept.isEmpty()) {
            confirm(call, account, "");
            return new RemovedUser(revoke(account), null, kept);
        }
        String listing = user + " keeps:" + lines(kept) + "\n";
        confirm(
                call,
                account,
                listing + "Removing " + user
                        + " ends their share links, and leaves the rest under their name. --hand-over USER gives it to somebody else.");
        return new RemovedUser(listing + revoke(account), advice(user, kept), kept);
    }

    private RemovedUser handOverAndRemove(EndpointCall call, Account account, String heir) {
        String user = account.user();
        checkHeir(user, heir);
        confirm(call, account, "");
        List<KeptContent> kept = content.of(user);
        List<String> stayed = content.handOver(user, heir);
        if (!stayed.isEmpty()) {
            throw new HttpStatusException(
                    409,
                    user + " was not removed, because this could not be given to " + heir + ":"
                            + UserContent.indented(stayed) + "\nEverything else belongs to " + heir
                            + " now. Resolve these and repeat the command, or leave out --hand-over to leave them under the name "
                            + user + ".");
        }
        List<KeptContent> given = kept.stream()
                .filter(line -> !line.kind().equals(OwnerMarks.LINK))
                .toList();
        String listing =
                (given.isEmpty() ? user + " kept nothing" : heir + " now has what " + user + " kept:" + lines(given))
                        + (given.size() < kept.size() ? "\nthe share links of " + user + " have ended" : "");
        return new RemovedUser(listing + "\n" + revoke(account), handOverLateWrites(user, heir), kept);
    }

    /** The user's tokens were valid during the handover. Returns a hint if something stays. */
    private @Nullable String handOverLateWrites(String user, String heir) {
        List<String> stayed;
        try {
            stayed = content.handOver(user, heir);
        } catch (ClusterException e) {
            stayed = List.of(String.valueOf(e.getMessage()));
        }
        return stayed.isEmpty()
                ? null
                : "What " + user + " wrote meanwhile stays under their name, where \"users claims " + user
                        + "\" lists it:" + UserContent.indented(stayed);
    }

    private void checkHeir(String user, String heir) {
        if (heir.equals(user)) {
            throw new IllegalArgumentException(
                    "--hand-over needs another user than " + user + ", who is being removed");
        }
        UserEndpoints.require(store, heir);
    }

    private String revoke(Account account) {
        return store.remove(account, clock.instant())
                        .message("user " + account.user() + " was removed, and their tokens are revoked")
                + (created.isEmpty() ? "" : "\nWhat they had created has ended too:" + created);
    }

    private static String lines(List<KeptContent> kept) {
        return UserContent.indented(kept.stream().map(KeptContent::message).toList());
    }

    /** Each command that releases content is named with all that it releases. */
    private static String advice(String user, List<KeptContent> kept) {
        Set<String> kinds = kept.stream().map(KeptContent::kind).collect(Collectors.toSet());
        List<String> lines = new ArrayList<>(List.of(
                "Their content stays" + (kinds.contains("link") ? ", but their share links have ended" : "")
                        + ". \"users claims " + user + "\" lists it again.",
                "To give it to somebody else, run \"users add --reuse-name " + user
                        + "\" and then \"users rm --hand-over USER " + user + "\"."));
        if (kinds.contains("request") || kinds.contains("version")) {
            lines.add("\"requests rm " + user + "\" unpins all their pins, and all versions of their named pins.");
        }
        if (kinds.contains("name")) {
            lines.add("\"names rm NAME\" takes a site offline, and releases all its versions.");
        }
        return String.join("\n", lines);
    }
}
