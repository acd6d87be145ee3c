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
package org.pinion.cli.follow;

import java.io.IOException;
import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.Callable;
import org.pinion.cli.launcher.CommandFailed;
import org.pinion.cli.launcher.FolderInUse;
import org.pinion.client.ApiException;
import org.pinion.client.ClusterClient;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.GlobalPinInfo;
import org.pinion.spi.PeerPinStatus;
import org.pinion.spi.flow.Cursor;
import picocli.CommandLine.Command;
import picocli.CommandLine.ParentCommand;

/** Lists what the cluster pins, and what this peer does with it. */
@Command(
        name = "list",
        header = "Lists the pins of the cluster, with their status on this peer",
        description = "If the peer is not running, its stored pins are listed as offline.")
final class ListCommand implements Callable<Integer> {
    private static final String ROW = "%-20s %s %s%n";
    private static final Duration PATIENCE = Duration.ofMinutes(1);
    private static final long RETRY_MILLIS = 250;

    @ParentCommand
    @SuppressWarnings("NullAway.Init")
    private ClusterCommand parent;

    @Override
    public Integer call() throws IOException {
        if (parent.isMissing()) {
            return 1;
        }
        long start = System.nanoTime();
        // A peer that is starting or stopping holds the store, but its API does not serve.
        for (int attempt = 0; ; attempt++) {
            try {
                if (!listOnline()) {
                    StoredPins.forEach(parent, "listing pins", (cid, name) -> print("offline", cid, name));
                }
                return 0;
            } catch (FolderInUse | NotReady e) {
                if (System.nanoTime() - start >= PATIENCE.toNanos()) {
                    throw new CommandFailed(
                            "listing pins: the peer is running, but its API is not ready; look into its log and try again",
                            e);
                }
                if (attempt == 0) {
                    parent.surroundings.err().println("The peer is starting or stopping; waiting for it...");
                }
                Pause.of(RETRY_MILLIS, "the peer");
            }
        }
    }

    /** Returns false if the API cannot be reached. */
    private boolean listOnline() throws NotReady {
        boolean printed = false;
        try (ClusterClient client = new ClusterClient(parent.cluster.api(parent.surroundings.environment()));
                Cursor<GlobalPinInfo> pins = client.statusAll("", true)) {
            for (GlobalPinInfo pin = pins.next(); pin != null; pin = pins.next()) {
                for (PeerPinStatus status : pin.peers().values()) {
                    String error = status.error().isEmpty() ? "" : " (" + status.error() + ")";
                    print(
                            status.status().toString().toLowerCase(Locale.ROOT),
                            pin.cid().toString(),
                            pin.name() + error);
                    printed = true;
                }
            }
            return true;
        } catch (ApiException e) {
            if (printed) {
                throw new CommandFailed("listing pins: the list is incomplete: " + e.getMessage(), e);
            }
            if (e.code() == ErrorCode.UNAVAILABLE.httpStatus()) {
                throw new NotReady(e);
            }
            if (e.code() != 0) {
                throw new CommandFailed(
                        "listing pins: The Peer API seems to be running but returned with code " + e.code() + ": "
                                + e.getMessage(),
                        e);
            }
            return false;
        }
    }

    /** The API listens, but a component that the list needs has not started. */
    private static final class NotReady extends Exception {
        private static final long serialVersionUID = 1L;

        NotReady(ApiException cause) {
            super(cause);
        }
    }

    private void print(String status, String cid, String name) {
        parent.surroundings.out().printf(ROW, status, cid, name);
    }
}
