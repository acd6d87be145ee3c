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
import org.pinion.client.catalogue.ClientRun;
import org.pinion.client.catalogue.Command;
import org.pinion.client.catalogue.ContributedCommand;
import org.pinion.common.features.FeatureCatalog;
import org.pinion.common.features.FeatureEndpoints;
import org.pinion.spi.endpoint.Parameter;

/** A command of this distribution, run at a peer that may be of another release or lack its feature. */
record ShippedCommand(ContributedCommand declared) {
    private static final String WITHOUT_INVITATIONS =
            " Without invitations, start a new peer with the cluster secret and --bootstrap.";

    Command<ClientRun> toCommand() {
        Command<ClientRun> command = declared.toCommand(this::requireParameters);
        return command.withAction(call -> {
            try {
                command.action().run(call);
            } catch (ApiException e) {
                if (e.isUnknownRoute() || e.isAbsentFeature() || e.code() == 405) {
                    peersDeclaration(call);
                }
                throw e;
            }
        });
    }

    /** A peer ignores the parameters that it does not know, which would turn a dry run into a real one. */
    private void requireParameters(ClientRun call, List<String> optional) {
        if (optional.isEmpty()) {
            return;
        }
        List<String> known = peersDeclaration(call).parameters().stream()
                .map(Parameter::name)
                .toList();
        for (String name : optional) {
            if (!known.contains(name)) {
                String shown = declared.form().arguments().contains(name) ? "<" + name + ">" : "--" + name;
                throw call.failed(
                        "running " + declared.form().words(),
                        "the peer runs another release and would ignore " + shown
                                + ", so nothing was done; upgrade the peer, or use the ipfs-cluster-ctl of its release");
            }
        }
    }

    /** Requests the peer's declaration of the same route, and fails with the reason if it has none. */
    private ContributedCommand peersDeclaration(ClientRun call) {
        List<ContributedCommand> all = ContributedCommand.fetch(call.client());
        return all.stream()
                .filter(other -> route(other).equals(route(declared)))
                .findFirst()
                .orElseThrow(() -> new CtlException(CtlException.NO_SUCH_TOPIC, whyMissing(all)));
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
                + (ofPeer.isEmpty() ? "IPFS Cluster or " : "")
                + "an earlier release of Pinion. Upgrade it, or name another peer with --host."
                + (declared.path().startsWith("/invitations") ? WITHOUT_INVITATIONS : "");
    }
}
