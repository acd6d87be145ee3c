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

import static java.util.Map.entry;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Arranges the first words of the shipped commands by task, for the help. Any thread. */
public final class Topics {
    /**
     * A section of the help.
     *
     * @param title what its commands are about
     * @param words the first words of its commands, in order
     */
    public record Task(String title, List<String> words) {
        /** Copies the list. */
        public Task {
            words = List.copyOf(words);
        }

        /** The word after {@code help} that shows this section. */
        public String topic() {
            return title.toLowerCase(Locale.ROOT);
        }
    }

    private static final List<Task> TASKS = List.of(
            task("Sign-in", "login logout contexts whoami console"),
            task("Cluster", "overview id peers invitations remote config plugins secrets follower-template version"),
            task("Content", "add ls cat get share pin status versions trash import denylist"),
            task("Bucket", "s3 buckets access-keys"),
            task("Publishing", "publish names follows"),
            task("User", "users tokens quotas requests audit"),
            task("Monitoring", "health usage jobs guards webhooks"),
            task("Replication", "failures recover sync repair rebalance placement explain"),
            task("Storage", "disks scrub gc ipfs state records"));

    private static final Task DAILY = task(
            "Daily", "add ls get share pin status trash publish s3 buckets overview peers users remote login config");

    private static final Map<String, String> GROUPS = Map.ofEntries(
            entry("access-keys", "Manages the keys of S3 clients"),
            entry("audit", "Searches the log of who did what"),
            entry("buckets", "Manages buckets, and takes snapshots of them"),
            entry("config", "Shows and changes the settings of the cluster and its peers"),
            entry("contexts", "Switches between the clusters that you are signed in to"),
            entry("denylist", "Blocks content"),
            entry("disks", "Manages the disks of one peer"),
            entry("failures", "Handles the pins that have failed"),
            entry("follows", "Manages subscriptions, which keep an IPNS name or DNSLink pinned"),
            entry("gc", "Watches garbage collection, and ends the leases of uploads"),
            entry("guards", "Manages the checks that can refuse pins and reads"),
            entry("health", "Shows the health of the cluster"),
            entry("import", "Takes over the pins of a Kubo node or a pinning service"),
            entry("invitations", "Manages the invitations that \"peers invite\" has created"),
            entry("ipfs", "Maintains the IPFS nodes of the peers"),
            entry("jobs", "Watches and pauses background jobs"),
            entry("names", "Manages sites, with their versions and keys"),
            entry("peers", "Adds, lists and removes peers"),
            entry("pin", "Pins, unpins and lists items of the shared pin set"),
            entry("placement", "Checks that copies follow their placement rules"),
            entry("plugins", "Installs bundles and KAR files on all peers"),
            entry("quotas", "Limits what each user stores"),
            entry("rebalance", "Moves copies to emptier peers"),
            entry("records", "Inspects the replicated tables"),
            entry("remote", "Opens and closes the cluster for clients on other machines"),
            entry("repair", "Watches and pauses the replacement of lost copies"),
            entry("requests", "Manages what each user has pinned"),
            entry("s3", "Switches the S3 API on"),
            entry("scrub", "Verifies the stored blocks"),
            entry("secrets", "Rotates the cluster secret, and gets the recovery secret"),
            entry("share", "Creates, lists and revokes links to files and folders"),
            entry("state", "Exports, imports and compacts the pin set"),
            entry("tokens", "Manages the tokens with which users and programs sign in"),
            entry("trash", "Restores what was unpinned"),
            entry("usage", "Shows what takes up space"),
            entry("users", "Manages users"),
            entry("versions", "Manages the versions of named pins and sites"),
            entry("webhooks", "Sends events to other services"));

    private Topics() {}

    private static Task task(String title, String words) {
        return new Task(title, List.of(words.split(" ", -1)));
    }

    /** The tasks, in the order of the help. */
    public static List<Task> tasks() {
        return TASKS;
    }

    /** The first words of the commands for the daily work, in the order of the first help screen. */
    public static List<String> daily() {
        return DAILY.words();
    }

    /** What the commands of a shipped group are for; null for any other word. */
    public static @Nullable String summary(String group) {
        return GROUPS.get(group);
    }
}
