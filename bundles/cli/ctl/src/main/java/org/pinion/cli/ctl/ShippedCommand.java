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
package org.pinion.cli.ctl;

import java.util.List;
import java.util.Optional;
import org.pinion.client.ApiException;
import org.pinion.client.catalogue.Command;
import org.pinion.client.catalogue.CommandRun;
import org.pinion.client.catalogue.ContributedCommand;
import org.pinion.common.features.FeatureCatalog;
import org.pinion.common.features.FeatureEndpoints;

/** A command of this distribution, run at a peer that may be one of IPFS Cluster, or lack its feature. */
record ShippedCommand(ContributedCommand declared) {
    private static final String WITHOUT_INVITATIONS =
            " Without invitations, start a new peer with the cluster secret and --bootstrap.";

    Command<CommandRun> toCommand() {
        Command<CommandRun> command = declared.toCommand();
        return command.withAction(call -> {
            try {
                command.action().run(call);
            } catch (ApiException e) {
                if (e.isUnknownRoute() || e.isAbsentFeature() || e.code() == 405) {
                    requireDeclared(call);
                }
                throw e;
            }
        });
    }

    /** Fails with the reason if the peer declares no command for the same route. */
    private void requireDeclared(CommandRun call) {
        List<ContributedCommand> all = ContributedCommand.fetch(call.client());
        if (all.stream().noneMatch(other -> route(other).equals(route(declared)))) {
            throw new CtlException(CtlException.NO_SUCH_TOPIC, whyMissing(all));
        }
    }

    private static String route(ContributedCommand command) {
        return command.method() + " " + command.path().replaceAll("\\{[^}]*}", "{}");
    }

    private String whyMissing(List<ContributedCommand> ofPeer) {
        String subject = "The command '" + declared.form().words() + "'";
        Optional<String> feature = FeatureEndpoints.ofPath(declared.path());
        // A Pinion peer always lists some commands, so an empty list says nothing about features.
        if (feature.isPresent()
                && !ofPeer.isEmpty()
                && ofPeer.stream()
                        .noneMatch(
                                other -> FeatureEndpoints.ofPath(other.path()).equals(feature))) {
            return FeatureCatalog.needs(subject, feature.get());
        }
        return subject + " is not available: the peer is still starting, or it runs "
                + (ofPeer.isEmpty() ? "IPFS Cluster" : "another release")
                + ". Try again, or name another peer with --host."
                + (declared.path().startsWith("/invitations") ? WITHOUT_INVITATIONS : "");
    }
}
